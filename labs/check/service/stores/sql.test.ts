import { expect, test } from 'vitest';
import { describe, parseStatement } from '../protocols/sql.ts';
import { DIALECT as MYSQL } from './mysql/dialect.ts';
import { DIALECT as POSTGRESQL } from './postgresql/dialect.ts';

test.for([
  ['SELECT 1', 'session', ''],
  ['SET search_path = shop', 'session', ''],
  ['select typname from pg_catalog.pg_type', 'session', 'pg_catalog.pg_type'],
  ['/* app */ BEGIN', 'begin', ''],
  ["SELECT count(*) FROM Shop.Orders WHERE note = '; delete from x'", 'read', 'shop.orders'],
  ['SELECT * FROM outbox FOR UPDATE SKIP LOCKED', 'read', 'outbox'],
  ['SELECT credit($1)', 'unknown', ''],
  ['CALL credit(1)', 'unknown', ''],
  ['DO $$ BEGIN commit; END $$', 'unknown', ''],
  ['WITH new AS (INSERT INTO inbox VALUES ($1) RETURNING 1) UPDATE "Accounts" SET n = 1', 'write', 'inbox Accounts'],
  ['INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET n = t.n + 1', 'write', 't'],
  ['WITH gone AS (DELETE FROM outbox RETURNING *) SELECT * FROM gone', 'delete', 'outbox'],
  ['BEGIN; UPDATE t SET n = 1; COMMIT', 'commit', 't'],
])('parseStatement() classifies %s as "%s", and finds its tables', ([sql, role, targets]) => {
  const statement = parseStatement(sql!, POSTGRESQL);
  expect([statement.role, statement.targets.join(' ')]).toEqual([role, targets]);
});

test('parseStatement() normalizes SQL to the same shape, whatever the literal values and the length of value lists', () => {
  const shapeOf = (sql: string): string => parseStatement(sql, MYSQL).shape;
  expect(shapeOf("insert into t1 values ('it\\'s', -1, now()), (\"b\", NULL, now())")).toBe(
    'insert into t1 values (?, ?, now())',
  );
  expect(shapeOf('delete from t where id in (1, 2, 3)')).toBe(shapeOf('delete from t where id in (?)'));
});

test('the displayed SQL shortens a long column list but keeps the values, and hides the values if a column is a password', () => {
  const labelOf = (sql: string): string =>
    describe([[parseStatement(sql, POSTGRESQL), [{ text: 'x1', isNumber: false }]]]).label;
  expect(labelOf(`insert into t (${'a_column, '.repeat(20)}id) values ($1)`)).toBe("insert into t (…) values ('x1')");
  expect(labelOf("insert into users (name, password_hash) values ('ann', $1)")).toBe(
    'insert into users (name, password_hash) values (?, ?)',
  );
});
