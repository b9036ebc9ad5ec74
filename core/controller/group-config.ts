import { brokerConfigDefinition } from '../config/broker-config-lookup.ts';
import { type ConfigDefinition, parseConfig } from '../config/config-definition.ts';
import { javaDurationMs } from '../support/java-duration.ts';

/**
 * The definitions of group configs (KIP-848, KIP-932, KIP-1071), with the broker settings that provide their defaults
 * and bounds.
 *
 * Invariant: values in the metadata image were validated here before they were written. The broker's bounds may have
 * changed since, so readers clamp the values.
 */
export interface GroupConfigDefinition extends ConfigDefinition {
  readonly defaultValue: string;
  readonly brokerSynonym: string | null;
  /** The names of the broker settings that bound the value. */
  readonly lowest: string | null;
  readonly highest: string | null;
}

/** Defines a config from the broker setting `group.NAME`. */
function inherited(name: string): GroupConfigDefinition {
  const brokerSynonym = `group.${name}`;
  const { type, defaultValue, min } = brokerConfigDefinition(brokerSynonym)!;
  return { name, type, defaultValue: defaultValue!, min, brokerSynonym, lowest: null, highest: null };
}

/** Like `inherited`, with the bounds from the broker's `min` and `max` settings. */
function bounded(name: string): GroupConfigDefinition {
  const [kind, ...rest] = name.split('.') as [string, ...string[]];
  const bound = (which: string): string => `group.${kind}.${which}.${rest.join('.')}`;
  return { ...inherited(name), lowest: bound('min'), highest: bound('max') };
}

const NO_SYNONYM = { brokerSynonym: null, lowest: null, highest: null };

// biome-ignore format: a table, one setting a line
const DEFINITIONS: readonly GroupConfigDefinition[] = [
  bounded('consumer.session.timeout.ms'),
  bounded('consumer.heartbeat.interval.ms'),
  bounded('consumer.assignment.interval.ms'),
  bounded('share.session.timeout.ms'),
  bounded('share.heartbeat.interval.ms'),
  bounded('share.record.lock.duration.ms'),
  bounded('share.delivery.count.limit'),
  bounded('share.partition.max.record.locks'),
  { name: 'share.auto.offset.reset', type: 'string', defaultValue: 'latest', ...NO_SYNONYM },
  { name: 'share.isolation.level', type: 'string', defaultValue: 'read_uncommitted', oneOf: ['read_committed', 'read_uncommitted'], ...NO_SYNONYM },
  { name: 'share.renew.acknowledge.enable', type: 'boolean', defaultValue: 'true', ...NO_SYNONYM },
  bounded('share.assignment.interval.ms'),
  bounded('streams.session.timeout.ms'),
  bounded('streams.heartbeat.interval.ms'),
  { ...inherited('streams.num.standby.replicas'), highest: 'group.streams.max.standby.replicas' },
  inherited('streams.initial.rebalance.delay.ms'),
  bounded('streams.assignment.interval.ms'),
];

export const GROUP_CONFIGS: ReadonlyMap<string, GroupConfigDefinition> = new Map(
  DEFINITIONS.map((each) => [each.name, each]),
);

export const AUTO_OFFSET_RESET = 'share.auto.offset.reset';
const BY_DURATION = 'by_duration:';

/** Validates a group's configs together, and returns the error or null. `brokerValue` looks up a broker setting. */
export function checkGroupConfigs(
  configs: ReadonlyMap<string, string>,
  brokerValue: (name: string) => string,
): string | null {
  for (const [name, text] of configs) {
    const definition = GROUP_CONFIGS.get(name);
    if (definition === undefined) return `Unknown group config name: ${name}`;
    const parsed = parseConfig(definition, text);
    if (!parsed.ok) return parsed.message;
    if (name === AUTO_OFFSET_RESET && autoOffsetResetOf(text) === null) {
      return `Invalid value ${text} for configuration ${name}: earliest, latest, or by_duration: and a duration like PT1H`;
    }
  }
  for (const definition of GROUP_CONFIGS.values()) {
    const text = configs.get(definition.name);
    if (text === undefined) continue;
    const { name, lowest, highest } = definition;
    if (lowest !== null && Number(text) < Number(brokerValue(lowest)))
      return `${name} must be greater than or equal to ${lowest}`;
    if (highest !== null && Number(text) > Number(brokerValue(highest)))
      return `${name} must be less than or equal to ${highest}`;
  }
  for (const kind of ['consumer', 'share', 'streams']) {
    const [session, heartbeat] = [`${kind}.session.timeout.ms`, `${kind}.heartbeat.interval.ms`];
    const set = (name: string): number => Number(configs.get(name) ?? brokerValue(`group.${name}`));
    if (set(session) <= set(heartbeat)) return `${session} must be greater than ${heartbeat}`;
  }
  return null;
}

/** Clamps a group's value to the broker's current bounds. */
export function boundedGroupValue(
  definition: GroupConfigDefinition,
  value: number,
  brokerValue: (name: string) => string,
): number {
  const { lowest, highest } = definition;
  const atLeast = lowest === null ? value : Math.max(value, Number(brokerValue(lowest)));
  return highest === null ? atLeast : Math.min(atLeast, Number(brokerValue(highest)));
}

/** Returns `earliest`, `latest`, a duration in milliseconds, or null if the text is invalid. */
export function autoOffsetResetOf(text: string): 'earliest' | 'latest' | number | null {
  const value = text.trim();
  if (value === 'earliest' || value === 'latest') return value;
  return value.startsWith(BY_DURATION) ? javaDurationMs(value.slice(BY_DURATION.length)) : null;
}
