/**
 * Encodes a plan as a token that is safe in a URL and on a command line:
 *
 *     play1.acks=1.consumers=2.300:send:ann:3.40:kill:1.2000
 *     format . non-default settings . delay in ms : command … . ms until the end
 *
 * A token has only letters, digits and `.:=-_`. Any other byte of a key is written as `_` and two hex digits. Parsing
 * and encoding a token returns the same token.
 */
import {
  type Action,
  COMMANDS_MAX,
  CONSUMERS,
  type Command,
  checkCommand,
  PLAN_DEFAULT,
  type Plan,
  PlanError,
  type PlannedCommand,
  SEND_COUNT_MAX,
  SETTING_NAMES,
  SETTINGS_DEFAULT,
  STREAM_MS_MAX,
  settingText,
  TIME_MS_MAX,
  withSetting,
} from './plan.ts';

const FORMAT = 'play1';
const CHARACTERS_MAX = 16 * 1024;
const SEED_MAX = 0xffff_ffff;

export function planToken({ seed, settings, consumers, commands, untilMs }: Plan): string {
  const parts = [FORMAT];
  if (seed !== PLAN_DEFAULT.seed) parts.push(`seed=${seed}`);
  if (consumers !== PLAN_DEFAULT.consumers) parts.push(`consumers=${consumers}`);
  for (const name of SETTING_NAMES) {
    if (settings[name] !== SETTINGS_DEFAULT[name]) parts.push(`${name}=${settingText(settings, name)}`);
  }
  let last = 0;
  for (const { atMs, command } of commands) {
    parts.push([atMs - last, ...wordsOf(command)].join(':'));
    last = atMs;
  }
  if (untilMs > last) parts.push(String(untilMs - last));
  return parts.join('.');
}

export function parsePlan(token: string): Plan {
  if (token.length > CHARACTERS_MAX)
    throw new PlanError(`invalid playground token: longer than ${CHARACTERS_MAX} characters`);
  const [format, ...parts] = token.trim().split('.');
  if (format !== FORMAT) throw new PlanError(`invalid playground token: it must start with ${FORMAT}`);
  let { seed, settings, consumers } = PLAN_DEFAULT;
  const commands: PlannedCommand[] = [];
  let atMs = 0;
  for (const part of parts) {
    const [name = '', value] = part.split(/=(.*)/);
    if (value === undefined) {
      const [wait = '', ...words] = part.split(':');
      atMs += wholeOf(wait, 'delay', 0, TIME_MS_MAX);
      if (atMs > TIME_MS_MAX) throw new PlanError(`the session is longer than ${TIME_MS_MAX} ms`);
      if (words.length > 0) commands.push({ atMs, command: commandOf(words) });
    } else if (name === 'seed') seed = wholeOf(value, name, 0, SEED_MAX);
    else if (name === 'consumers') consumers = wholeOf(value, name, 0, CONSUMERS.length);
    else settings = withSetting(settings, name, value);
  }
  if (commands.length > COMMANDS_MAX) throw new PlanError(`the session has more than ${COMMANDS_MAX} commands`);
  return { seed, settings, consumers, commands, untilMs: atMs };
}

function wordsOf(command: Command): string[] {
  switch (command.do) {
    case 'send':
      return ['send', command.key === null ? '' : escaped(command.key), String(command.count)];
    case 'stream':
      return ['stream', String(command.everyMs)];
    case 'set':
      return ['set', command.name, command.value];
    default:
      return [command.do, command.who];
  }
}

function commandOf([name = '', ...given]: readonly string[]): Command {
  const command = ((): Command => {
    switch (name) {
      case 'send':
        return {
          do: name,
          key: given[0] ? unescaped(given[0]) : null,
          count: wholeOf(given[1] ?? '', 'count', 1, SEND_COUNT_MAX),
        };
      case 'stream':
        return { do: name, everyMs: wholeOf(given[0] ?? '', 'stream interval', 0, STREAM_MS_MAX) };
      case 'set':
        return { do: name, name: given[0] as keyof typeof SETTINGS_DEFAULT, value: given[1] ?? '' };
      default:
        return { do: name as Action, who: given[0] ?? '' };
    }
  })();
  checkCommand(command);
  if (given.length >= wordsOf(command).length) throw new PlanError(`the command "${name}" has too many arguments`);
  return command;
}

function wholeOf(text: string, name: string, min: number, max: number): number {
  if (!/^\d{1,15}$/.test(text) || +text < min || +text > max)
    throw new PlanError(`${name} "${text}": expected an integer from ${min} to ${max}`);
  return +text;
}

function escaped(text: string): string {
  return text.replace(/[^A-Za-z0-9-]+/g, (other) =>
    [...new TextEncoder().encode(other)].map((byte) => `_${byte.toString(16).padStart(2, '0')}`).join(''),
  );
}

function unescaped(text: string): string {
  try {
    if (/^[\w-]*$/.test(text)) return decodeURIComponent(text.replaceAll('_', '%'));
  } catch {
    // The bytes are incomplete.
  }
  throw new PlanError(`the key "${text}" is not correctly escaped`);
}
