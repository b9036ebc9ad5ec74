/**
 * PostgreSQL's transient errors. The server gets a substitute that fails in the place of the statement, so it aborts
 * the transaction and skips the rest of the pipeline. Its ErrorResponse quotes a marker, and is replaced.
 */

import { namedError } from '../../phrases/faults.en.ts';
import { canFail, type ListedError, WORK, WRITES } from '../../protocols/protocol.ts';
import { type Statement, splitStatements } from '../../protocols/sql.ts';
import { DIALECT } from './dialect.ts';

type Target = Pick<Statement, 'role' | 'shape' | 'targets'>;

interface PostgresError extends ListedError {
  /** By their type codes in an ErrorResponse. */
  fields(statement: Target): Readonly<Record<string, string>>;
}

export const POSTGRES_ERRORS: readonly PostgresError[] = [
  {
    ...namedError('statement-timeout', '57014'),
    roles: WORK,
    fields: () => ({ C: '57014', M: 'canceling statement due to statement timeout', R: 'ProcessInterrupts' }),
  },
  {
    ...namedError('deadlock', '40P01'),
    roles: [...WRITES, 'unknown'],
    rolesInTransaction: ['read'],
    fields: () => ({ C: '40P01', M: 'deadlock detected', H: 'See server log for query details.', R: 'DeadLockReport' }),
  },
  {
    ...namedError('serialization-failure', '40001'),
    roles: [...WRITES, 'unknown', 'commit'],
    rolesInTransaction: ['read'],
    fields: ({ role }) => ({
      C: '40001',
      M: `could not serialize access due to ${role === 'commit' ? 'read/write dependencies among transactions' : 'concurrent update'}`,
      R: role === 'commit' ? 'PreCommit_CheckForSerializationFailure' : 'ExecUpdate',
    }),
  },
  {
    ...namedError('read-only', '25006'),
    roles: [...WRITES, 'unknown'],
    fields: (statement) => ({
      C: '25006',
      M: `cannot execute ${writeOf(statement)} in a read-only transaction`,
      R: 'PreventCommandIfReadOnly',
    }),
  },
  {
    ...namedError('no-table', '42P01'),
    roles: ['write'],
    isMissing: true,
    fields: ({ targets: [table = ''] }) => ({
      C: '42P01',
      M: `relation "${table}" does not exist`,
      R: 'parserOpenTable',
    }),
  },
];

export const MARKER = 'mqlab_injected_error';
const EXECUTE_MISSING_PORTAL = message('E', `${MARKER}\0\0\0\0\0`);
/** It has its own names, because the client may still use the unnamed statement. */
const ROLLBACK = [
  message('P', 'mqlab_rollback\0ROLLBACK\0\0\0'),
  message('B', 'mqlab_rollback\0mqlab_rollback\0\0\0\0\0\0\0'),
  message('E', 'mqlab_rollback\0\0\0\0\0'),
  message('C', 'Smqlab_rollback\0'),
];

export interface Failure {
  readonly substitute: Buffer;
  readonly response: Buffer;
  readonly isAtCommit: boolean;
  /** The server completes this many of the client's steps, and then `hiddenSteps` that the client has not sent. */
  stepsBefore: number;
  hiddenSteps: number;
}

/**
 * Fails the first statement of a request that can have the error. Returns null if there is none.
 *
 * @param executed The statement of each Execute message. A Sync without any commits what was flushed before.
 */
export function failureOf(request: Buffer, executed: readonly Statement[], error: PostgresError): Failure | null {
  const messages = messagesOf(request);
  const isTarget = ({ role, shape }: Statement): boolean =>
    canFail(error, { role }, true) && !/^commit prepared/i.test(shape);
  let executions = 0;
  for (const [at, bytes] of messages.entries()) {
    const type = String.fromCharCode(bytes[0]!);
    const failure = (target: Target, parts: Buffer[], hiddenSteps: number): Failure => ({
      substitute: Buffer.concat([...messages.slice(0, at), ...parts, ...messages.slice(at + 1)]),
      response: errorResponse(error.fields(target)),
      isAtCommit: target.role === 'commit',
      stepsBefore: at,
      hiddenSteps,
    });
    if ('dcfF'.includes(type)) return null;
    if (type === 'S' && executed.length === 0)
      return failure({ role: 'commit', shape: '', targets: [] }, [EXECUTE_MISSING_PORTAL, bytes], 0);
    if (type === 'E') {
      const statement = executed[executions++]!;
      const hidden = statement.role === 'commit' ? ROLLBACK : [];
      if (isTarget(statement)) return failure(asBytes(statement), [...hidden, EXECUTE_MISSING_PORTAL], hidden.length);
    } else if (type === 'Q') {
      const statements = splitStatements(bytes.toString('latin1', 5, bytes.length - 1), DIALECT);
      const index = statements.findIndex(isTarget);
      if (index === -1) return null;
      const hidden = statements[index]!.role === 'commit' ? ['ROLLBACK'] : [];
      const sql = [...statements.slice(0, index).map((each) => each.sql), ...hidden, `SELECT '${MARKER}'::int`];
      const query = message('Q', `${sql.join(';')}\0`);
      return { ...failure(statements[index]!, [query], hidden.length), stepsBefore: at + index };
    }
  }
  return null;
}

/** `message` writes one byte per character. */
function asBytes(target: Target): Target {
  return { ...target, targets: target.targets.map((name) => Buffer.from(name).toString('latin1')) };
}

/** The server names the statement inside a routine, which the proxy cannot see. */
function writeOf({ role, shape }: Pick<Statement, 'role' | 'shape'>): string {
  if (role === 'unknown') return 'INSERT';
  return /\b(insert|update|delete|merge)\b|^(?!with)\w+/i.exec(shape)?.[0].toUpperCase() ?? 'SELECT';
}

function errorResponse(fields: Readonly<Record<string, string>>): Buffer {
  const entries = Object.entries({ S: 'ERROR', V: 'ERROR', ...fields, F: 'postgres.c', L: '1' });
  return message('E', `${entries.map(([type, value]) => `${type}${value}\0`).join('')}\0`);
}

function messagesOf(bytes: Buffer): Buffer[] {
  const messages: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += messages.at(-1)!.length)
    messages.push(bytes.subarray(at, at + 1 + bytes.readInt32BE(at + 1)));
  return messages;
}

function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`, 'latin1');
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
}
