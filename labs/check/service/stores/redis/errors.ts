/**
 * Redis's transient errors. The server gets an unknown command, which keeps the order of replies and makes a later EXEC
 * abort. For a failing EXEC it gets DISCARD. The reply is replaced. A script runs as a read-only call, so it fails
 * where a real one would: at its first write.
 */
import { namedError } from '../../phrases/faults.en.ts';
import { type ListedError, type Request, WORK, WRITES } from '../../protocols/protocol.ts';
import { asReadOnly, SCRIPT, withReason } from './scripts.ts';

export type Command = Pick<Request, 'role' | 'shape'>;

interface RedisError extends ListedError {
  readonly message: string;
  /** @param command For a script whose source is known, each of its commands. */
  rejects(command: Command): boolean;
  /** It rejects the writes of a script, and not the script itself. */
  readonly isAtWrite?: true;
}

/** These need no memory, so they lack the `denyoom` flag. */
const ALLOWED_WHEN_FULL =
  /^(P?EXPIRE(AT)?|PERSIST|RENAME(NX)?|GETEX|S?MOVE|X(AUTO)?CLAIM|XREADGROUP|MIGRATE|SWAPDB|B?[LZ]MPOP)\b/;
/** These neither read nor write keys. */
const WITHOUT_DATA = /^(S?PUBLISH|PUBSUB|WAIT(AOF)?|ROLE|FUNCTION|SLOWLOG|LASTSAVE)\b/;
const usesData = ({ role, shape }: Command): boolean => WORK.includes(role) && !WITHOUT_DATA.test(shape);
const mayWrite = (command: Command): boolean => usesData(command) && command.role !== 'read';

export const REDIS_ERRORS: readonly RedisError[] = [
  {
    ...namedError('oom', 'OOM'),
    roles: ['write', 'unknown', 'commit'],
    isAtWrite: true,
    message: "OOM command not allowed when used memory > 'maxmemory'.",
    rejects: (command) => mayWrite(command) && command.role !== 'delete' && !ALLOWED_WHEN_FULL.test(command.shape),
  },
  {
    ...namedError('read-only', 'READONLY'),
    roles: [...WRITES, 'unknown', 'commit'],
    isAtWrite: true,
    message: "READONLY You can't write against a read only replica.",
    rejects: mayWrite,
  },
  {
    ...namedError('loading', 'LOADING'),
    roles: [...WORK, 'commit'],
    message: 'LOADING Redis is loading the dataset in memory',
    rejects: usesData,
  },
];

export interface Failure {
  readonly substitute: Buffer;
  /** What the client gets for the server's reply to the substitute. */
  reply(actual: Buffer): Buffer;
}

/**
 * The commands of a pipeline that fail under the condition. The others run, as they would on a real server.
 *
 * @param transactionOf For an EXEC or a queued command: all commands that are queued in its transaction.
 * @param commandsOf For a script: its commands, if they are known.
 */
export function failuresOf(
  requests: readonly Request[],
  error: RedisError,
  transactionOf: (request: Request) => readonly Request[] | undefined,
  commandsOf: (request: Request) => readonly Command[] | undefined,
): Map<Request, Failure> {
  const failures = new Map<Request, Failure>();
  const rejects = (request: Request): boolean =>
    ((error.isAtWrite && commandsOf(request)) || [request]).some(error.rejects);
  const withError = (actual: Buffer): Buffer => withReason(actual, error.message);
  const runs = (request: Request): boolean => failures.get(request)?.reply === withError;
  for (const request of requests) {
    const queued = transactionOf(request);
    // Queuing any command needs memory.
    const lacksMemory = error.name === 'oom' && queued !== undefined && WORK.includes(request.role);
    // The error of a queued script is a part of the reply to EXEC.
    const isAnswered = queued === undefined || (requests.includes(queued.at(-1)!) && queued.at(-1)!.role === 'commit');
    if (error.isAtWrite && SCRIPT.test(request.shape) && rejects(request) && !lacksMemory && isAnswered)
      failures.set(request, { substitute: asReadOnly(request.bytes), reply: withError });
    else if (rejects(request) || lacksMemory) failures.set(request, failure('MQLAB-INJECTED-ERROR', error.message));
    else if (request.role === 'commit' && queued?.some(runs))
      failures.set(request, { substitute: request.bytes, reply: withError });
    else if (request.role === 'commit' && queued?.some(rejects) && !queued.some((each) => failures.has(each)))
      failures.set(request, failure('DISCARD', `EXECABORT Transaction discarded because of: ${error.message}`));
  }
  return failures;
}

function failure(command: string, message: string): Failure {
  return {
    substitute: Buffer.from(`*1\r\n$${command.length}\r\n${command}\r\n`),
    reply: () => Buffer.from(`-${message}\r\n`),
  };
}
