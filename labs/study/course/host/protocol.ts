/** The lines that mqlab and a learner's program exchange. `labs/docs/course.md` is their specification. */
import { ProgramFailure } from './failure.ts';

export type Request =
  | {
      readonly type: 'produce';
      readonly partition: number;
      readonly records: readonly string[];
      readonly producer?: string;
      readonly sequence?: number;
    }
  | { readonly type: 'fetch'; readonly partition: number; readonly offset: number; readonly max: number }
  | { readonly type: 'route'; readonly key: string; readonly partitions: number }
  | { readonly type: 'join'; readonly group: string }
  | {
      readonly type: 'commit';
      readonly group: string;
      readonly generation: number;
      readonly partition: number;
      readonly offset: number;
    }
  | { readonly type: 'committed'; readonly group: string; readonly partition: number };

export type RequestOf<Type extends Request['type']> = Extract<Request, { type: Type }>;

export interface Role {
  readonly leader: string;
  readonly followers: readonly string[];
  readonly epoch: number;
}

/** An event that has no reply. */
export type Notice =
  | { readonly type: 'recover'; readonly node: string; readonly retention: number }
  | { readonly type: 'timer'; readonly name: string }
  | { readonly type: 'message'; readonly from: string; readonly body: unknown }
  | ({ readonly type: 'role' } & Role);

const isInteger = (value: unknown): value is number => Number.isSafeInteger(value);
const isText = (value: unknown): value is string => typeof value === 'string';

const KINDS = {
  integer: isInteger,
  count: (value: unknown): value is number => isInteger(value) && value >= 0,
  delay: (value: unknown): value is number => typeof value === 'number' && value >= 0 && value < 2 ** 31,
  text: isText,
  texts: (value: unknown): value is readonly string[] => Array.isArray(value) && value.every(isText),
  file: (value: unknown): value is string => isText(value) && /^[\w-][\w.-]{0,99}$/.test(value),
  base64: (value: unknown): value is string =>
    isText(value) && value.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(value),
  json: (value: unknown): value is unknown => value !== undefined,
};
type Shape = Readonly<Record<string, keyof typeof KINDS>>;
type Fields<Of extends Shape> = {
  readonly [Name in keyof Of]: (typeof KINDS)[Of[Name]] extends (value: unknown) => value is infer T ? T : never;
};

const COMMANDS = {
  done: { id: 'count' },
  reply: { id: 'count' },
  timer: { name: 'text', ms: 'delay' },
  send: { to: 'text', body: 'json' },
  append: { file: 'file', data: 'base64' },
  read: { file: 'file', position: 'count', length: 'count' },
  fsync: { file: 'file' },
  truncate: { file: 'file', size: 'count' },
  rename: { file: 'file', to: 'file' },
  delete: { file: 'file' },
  list: {},
} as const satisfies Record<string, Shape>;

const REPLIES = {
  produce: { offset: 'count' },
  fetch: { records: 'texts', start: 'count', end: 'count' },
  route: { partition: 'integer' },
  join: { generation: 'count' },
  commit: {},
  committed: { offset: 'integer' },
} as const satisfies Record<Request['type'], Shape>;

export type Command = {
  [Type in keyof typeof COMMANDS]: { readonly type: Type } & Fields<(typeof COMMANDS)[Type]>;
}[keyof typeof COMMANDS];
export type DiskCommand = Exclude<Command, { type: 'done' | 'reply' | 'timer' | 'send' }>;

export type Success<Type extends Request['type']> = Fields<(typeof REPLIES)[Type]> & { readonly error?: undefined };
export type Reply<Type extends Request['type']> = Success<Type> | { readonly error: string };

/** @throws ProgramFailure */
export function parseCommand(line: string): Command {
  let parsed: Record<string, unknown> | null = null;
  try {
    parsed = JSON.parse(line);
  } catch {
    // Reported below, like any other line that is not a command.
  }
  if (!isText(parsed?.type)) throw new ProgramFailure({ kind: 'not-protocol', line });
  const { type } = parsed;
  if (!Object.hasOwn(COMMANDS, type))
    throw new ProgramFailure({ kind: 'unknown-command', line, allowed: Object.keys(COMMANDS) });
  requireFields(parsed, COMMANDS[type as Command['type']]);
  return parsed as Command;
}

/** @throws ProgramFailure */
export function parseReply(type: Request['type'], command: Readonly<Record<string, unknown>>): Reply<typeof type> {
  if (command.error) {
    requireFields(command, { error: 'text' });
    return { error: command.error as string };
  }
  // Go encodes an empty slice as null.
  const fields: Record<string, unknown> = command.records === null ? { ...command, records: [] } : command;
  requireFields(fields, REPLIES[type]);
  return Object.fromEntries(Object.keys(REPLIES[type]).map((name) => [name, fields[name]]));
}

function requireFields(fields: Readonly<Record<string, unknown>>, shape: Shape): void {
  for (const field in shape) {
    const expected = shape[field]!;
    if (!KINDS[expected](fields[field]))
      throw new ProgramFailure({ kind: 'bad-field', line: JSON.stringify(fields), field, expected });
  }
}
