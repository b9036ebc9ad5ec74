/** ClickHouse's transient errors. The statuses are those of `exceptionCodeToHTTPStatus.cpp` in its source. */
import { namedError } from '../../phrases/faults.en.ts';
import { type ListedError, WORK } from '../../protocols/protocol.ts';

export interface ClickhouseError extends ListedError {
  readonly code: number;
  readonly symbol: string;
  readonly status: number;
  readonly message: string;
}

export const ERRORS: readonly ClickhouseError[] = [
  {
    ...namedError('oom', '241'),
    roles: WORK,
    code: 241,
    symbol: 'MEMORY_LIMIT_EXCEEDED',
    status: 500,
    message:
      'Memory limit (total) exceeded: would use 7.21 GiB (attempt to allocate chunk of 4194304 bytes), maximum: 7.20 GiB',
  },
  {
    ...namedError('too-many-parts', '252'),
    roles: ['write'],
    code: 252,
    symbol: 'TOO_MANY_PARTS',
    status: 500,
    message: 'Too many parts (3000). Merges are processing significantly slower than inserts',
  },
  {
    // An INSERT is not rolled back, for example when a materialized view or the wait for an async insert times out.
    ...namedError('insert-timeout', '159'),
    roles: ['write'],
    isAfterWork: true,
    code: 159,
    symbol: 'TIMEOUT_EXCEEDED',
    status: 408,
    message: 'Timeout exceeded: elapsed 30.001 seconds, maximum: 30',
  },
  {
    ...namedError('no-table', '60'),
    roles: ['write'],
    isMissing: true,
    code: 60,
    symbol: 'UNKNOWN_TABLE',
    status: 404,
    message: 'Table {table} does not exist',
  },
];
