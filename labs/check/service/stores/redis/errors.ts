/**
 * Redis's transient errors. The server gets an unknown command, which keeps the order of replies and makes a later EXEC
 * abort. For a failing EXEC it gets DISCARD. The reply is replaced.
 */
import { namedError } from '../../phrases/faults.en.ts';
import { type ListedError, type Request, WORK, WRITES } from '../../protocols/protocol.ts';

interface RedisError extends ListedError {
  readonly message: string;
  rejects(command: Request): boolean;
}

/** These need no memory, so they lack the `denyoom` flag. */
const ALLOWED_WHEN_FULL = /^(P?EXPIRE(AT)?|PERSIST|RENAME(NX)?|GETEX|SMOVE)\b/;
const usesData = ({ role, shape }: Request): boolean => WORK.includes(role) && !/^S?PUBLISH\b/.test(shape);
const mayWrite = (command: Request): boolean => usesData(command) && command.role !== 'read';

export const REDIS_ERRORS: readonly RedisError[] = [
  {
    ...namedError('oom', 'OOM'),
    roles: ['write', 'commit'],
    message: "OOM command not allowed when used memory > 'maxmemory'.",
    rejects: (command) => mayWrite(command) && command.role !== 'delete' && !ALLOWED_WHEN_FULL.test(command.shape),
  },
  {
    ...namedError('read-only', 'READONLY'),
    roles: [...WRITES, 'commit'],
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
  readonly reply: Buffer;
}

/**
 * The commands of a pipeline that fail under the condition. The others run, as they would on a real server.
 *
 * @param transactionOf For an EXEC or a queued command: all commands that are queued in its transaction.
 */
export function failuresOf(
  requests: readonly Request[],
  error: RedisError,
  transactionOf: (request: Request) => readonly Request[] | undefined,
): Map<Request, Failure> {
  const failures = new Map<Request, Failure>();
  for (const request of requests) {
    const queued = transactionOf(request);
    // Queuing any command needs memory.
    const lacksMemory = error.name === 'oom' && queued !== undefined && WORK.includes(request.role);
    if (error.rejects(request) || lacksMemory) failures.set(request, failure('MQLAB-INJECTED-ERROR', error.message));
    else if (request.role === 'commit' && queued?.some(error.rejects) && !queued.some((each) => failures.has(each)))
      failures.set(request, failure('DISCARD', `EXECABORT Transaction discarded because of: ${error.message}`));
  }
  return failures;
}

function failure(command: string, message: string): Failure {
  return {
    substitute: Buffer.from(`*1\r\n$${command.length}\r\n${command}\r\n`),
    reply: Buffer.from(`-${message}\r\n`),
  };
}
