/** The logical databases in which a command may change an existing key. Any command that is not a known read may. */
import type { Request } from '../../protocols/protocol.ts';
import type { Lens } from '../collection.ts';
import { ANY_DATABASE, type Reach } from '../existing/reach.ts';
import { argumentsOf } from './decoder.ts';
import { commandsOfCall, SCRIPT } from './scripts.ts';

const CROSSES_DATABASES = /^(FLUSHALL|SWAPDB|SELECT|COPY)$/;

export function mayWrite({ role, shape }: Request): boolean {
  return /write|delete|unknown/.test(role) && !/^(S?PUBLISH|[PS]?SUBSCRIBE|WAIT)\b/.test(shape);
}

/** Undefined if the command may write keys that it does not name. */
export function keysWrittenBy({ role, shape, targets }: Request): readonly string[] | undefined {
  return role === 'unknown' || shape.startsWith('FLUSH') ? undefined : targets;
}

export function reachOf(request: Request, lens: Lens): Reach[] {
  if (!mayWrite(request) || keysWrittenBy(request)?.every((key) => lens.find(key).length > 0)) return [];
  return databasesOf(request).map((database) => ({ database }));
}

function databasesOf(request: Request): (string | undefined)[] {
  const [name = '', ...args] = argumentsOf(request);
  const command = name.toUpperCase();
  if (command === 'SWAPDB') return args;
  if (command === 'COPY') return [/\bdb (\d+)/i.exec(args.slice(2).join(' '))?.[1] ?? request.database];
  const commands = SCRIPT.test(command) ? commandsOfCall(command, args[0]) : [command];
  return [(commands?.some((each) => CROSSES_DATABASES.test(each)) ?? true) ? ANY_DATABASE : request.database];
}
