import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { directoryFor } from '../../test/checks.ts';
import { mayHoldSqliteLock } from './locks.ts';

const showsLocks = existsSync('/proc/locks');

test.for([
  ['wal', 'SELECT * FROM orders', false],
  ['wal', 'BEGIN; SELECT * FROM orders', false],
  ['wal', 'BEGIN IMMEDIATE', true],
  ['delete', 'SELECT * FROM orders', false],
  ['delete', 'BEGIN; SELECT * FROM orders', true],
  ['delete', 'BEGIN IMMEDIATE', true],
] as const)('with journal_mode=%s, "%s" blocks writers: %s', ([mode, sql, isBlocking], context) => {
  const path = join(directoryFor(context), 'shop.db');
  using db = new DatabaseSync(path);
  db.exec(`PRAGMA journal_mode = ${mode}; CREATE TABLE orders (id TEXT); ${sql}`);
  expect(mayHoldSqliteLock([process.pid], path)).toBe(isBlocking || !showsLocks);
  expect(mayHoldSqliteLock([], path)).toBe(!showsLocks);
});

test('a lock directory beside the database blocks writers', (context) => {
  const path = join(directoryFor(context), 'shop.db');
  new DatabaseSync(path).close();
  mkdirSync(`${path}.lock`);
  expect(mayHoldSqliteLock([], path)).toBe(true);
});
