/**
 * The plan of a session: its initial settings, and each command with its time.
 *
 * The same plan produces a byte-identical history in every runtime. Times are whole simulated milliseconds in
 * non-decreasing order.
 */
import type { PlaySettings } from './snapshot.ts';

export const BROKERS = [1, 2, 3] as const;
/** A dedicated controller, so that leader election still works when two of the three brokers are down. */
export const CONTROLLER = 101;
export const CONSUMERS = ['c1', 'c2', 'c3'] as const;
export const PRODUCER = 'producer';

export const SETTINGS_DEFAULT: PlaySettings = {
  acks: 'all',
  idempotence: true,
  minInSync: 2,
  unclean: false,
  partitions: 1,
  commit: 'after',
  unique: false,
  failing: 'again',
};

const PARTITIONS_MAX = 4;
export const SEND_COUNT_MAX = 20;
export const STREAM_MS_MAX = 60_000;
export const KEY_CHARACTERS_MAX = 40;
export const COMMANDS_MAX = 400;
/** Thirty minutes of simulated time. */
export const TIME_MS_MAX = 1_800_000;

/** The actions, each with the processes that it applies to. */
const ACTIONS = {
  kill: 'all',
  start: 'all',
  pause: 'all',
  resume: 'all',
  /** Disconnects a node from the other nodes, or an application from the brokers. */
  cut: 'all',
  join: 'all',
  'power-off': 'nodes',
  'fill-disk': 'nodes',
  'free-disk': 'nodes',
  /** Drops the next Produce response and closes its connection. */
  'lose-answer': 'producer',
} as const;
export type Action = keyof typeof ACTIONS;

export type Command =
  | { readonly do: Action; readonly who: string }
  /** If `key` is null, the customers take turns. */
  | { readonly do: 'send'; readonly key: string | null; readonly count: number }
  /** Sends one order every `everyMs`. 0 stops sending. */
  | { readonly do: 'stream'; readonly everyMs: number }
  | { readonly do: 'set'; readonly name: keyof PlaySettings; readonly value: string };

export interface PlannedCommand {
  readonly atMs: number;
  readonly command: Command;
}

export interface Plan {
  readonly seed: number;
  readonly settings: PlaySettings;
  /** The initial number of consumers. */
  readonly consumers: number;
  readonly commands: readonly PlannedCommand[];
  /** The time up to which the session has run. */
  readonly untilMs: number;
}

export const PLAN_DEFAULT: Plan = { seed: 1, settings: SETTINGS_DEFAULT, consumers: 1, commands: [], untilMs: 0 };

export class PlanError extends Error {
  constructor(reason: string) {
    super(reason);
    this.name = 'PlanError';
  }
}

const BOOLEANS = ['on', 'off'] as const;
export const SETTING_VALUES: Readonly<Record<keyof PlaySettings, readonly string[]>> = {
  acks: ['all', '1', '0'],
  idempotence: BOOLEANS,
  minInSync: BROKERS.map(String),
  unclean: BOOLEANS,
  partitions: Array.from({ length: PARTITIONS_MAX }, (_, at) => String(at + 1)),
  commit: ['after', 'before'],
  unique: BOOLEANS,
  failing: ['again', 'aside'],
};
export const SETTING_NAMES = Object.keys(SETTING_VALUES) as readonly (keyof PlaySettings)[];

/** Returns the settings with one of them changed. `value` is in token syntax. */
export function withSetting(settings: PlaySettings, name: string, value: string): PlaySettings {
  const allowed = Object.hasOwn(SETTING_VALUES, name) ? SETTING_VALUES[name as keyof PlaySettings] : undefined;
  if (allowed === undefined) throw new PlanError(`unknown setting "${name}"; allowed: ${SETTING_NAMES.join(', ')}`);
  if (!allowed.includes(value)) throw new PlanError(`invalid setting ${name}=${value}; allowed: ${allowed.join(', ')}`);
  const typed = allowed === BOOLEANS ? value === 'on' : name === 'minInSync' || name === 'partitions' ? +value : value;
  return { ...settings, [name]: typed };
}

/** Formats a setting in token syntax. */
export function settingText(settings: PlaySettings, name: keyof PlaySettings): string {
  const value = settings[name];
  return typeof value === 'boolean' ? (value ? 'on' : 'off') : String(value);
}

/** @throws PlanError if the command is invalid. */
export function checkCommand(command: Command): void {
  const whole = (name: string, value: number, min: number, max: number): void => {
    if (!Number.isInteger(value) || value < min || value > max)
      throw new PlanError(`${name} ${value}: expected an integer from ${min} to ${max}`);
  };
  switch (command.do) {
    case 'send':
      whole('count', command.count, 1, SEND_COUNT_MAX);
      if (command.key !== null && [...command.key].length > KEY_CHARACTERS_MAX)
        throw new PlanError(`the key is longer than ${KEY_CHARACTERS_MAX} characters`);
      return;
    case 'stream':
      if (command.everyMs !== 0) whole('stream interval', command.everyMs, 5, STREAM_MS_MAX);
      return;
    case 'set':
      withSetting(SETTINGS_DEFAULT, command.name, command.value);
      return;
    default: {
      const whom = Object.hasOwn(ACTIONS, command.do) ? ACTIONS[command.do] : undefined;
      if (whom === undefined)
        throw new PlanError(
          `unknown command "${command.do}"; allowed: ${[...Object.keys(ACTIONS), 'send', 'stream', 'set'].join(', ')}`,
        );
      const nodes = [...BROKERS, CONTROLLER].map(String);
      const allowed = whom === 'nodes' ? nodes : whom === 'producer' ? [PRODUCER] : [...nodes, PRODUCER, ...CONSUMERS];
      if (!allowed.includes(command.who))
        throw new PlanError(`cannot ${command.do} ${command.who}; allowed: ${allowed.join(', ')}`);
    }
  }
}
