/** MySQL's transient errors. The server raises them itself, with a SIGNAL statement in the place of the real one. */

import { namedError } from '../../phrases/faults.en.ts';
import { canFail, type ListedError, WORK, WRITES } from '../../protocols/protocol.ts';
import { splitStatements } from '../../protocols/sql.ts';
import { DIALECT } from './dialect.ts';

export interface MysqlError extends ListedError {
  readonly code: number;
  readonly state: string;
  readonly message: string;
}

export const ER_LOCK_DEADLOCK = 1213;

export const MYSQL_ERRORS: readonly MysqlError[] = [
  {
    ...namedError('lock-wait-timeout', '1205'),
    roles: WORK,
    code: 1205,
    state: 'HY000',
    message: 'Lock wait timeout exceeded; try restarting transaction',
  },
  {
    ...namedError('deadlock', '1213'),
    roles: [...WRITES, 'unknown'],
    rolesInTransaction: ['read'],
    code: ER_LOCK_DEADLOCK,
    state: '40001',
    message: 'Deadlock found when trying to get lock; try restarting transaction',
  },
  {
    ...namedError('read-only', '1290'),
    roles: [...WRITES, 'unknown'],
    code: 1290,
    state: 'HY000',
    message: 'The MySQL server is running with the --read-only option so it cannot execute this statement',
  },
  {
    ...namedError('no-table', '1146'),
    roles: ['write'],
    isMissing: true,
    code: 1146,
    state: '42S02',
    message: "Table '{table}' doesn't exist",
  },
];

/** Runs the statements of `sql` up to the first that can have the error, and then raises it. */
export function failingQuery(error: MysqlError, sql = ''): string {
  const statements = splitStatements(sql, DIALECT);
  const index = statements.findIndex((each) => canFail(error, each, true));
  const signal = `SIGNAL SQLSTATE '${error.state}' SET MYSQL_ERRNO = ${error.code}, MESSAGE_TEXT = '${error.message.replaceAll("'", "''")}'`;
  return [...statements.slice(0, Math.max(0, index)).map((each) => each.sql), signal].join(';');
}
