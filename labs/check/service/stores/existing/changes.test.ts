import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, type TestContext, test } from 'vitest';
import { directoryFor } from '../../test/checks.ts';
import { State } from '../state.ts';
import { newLens } from '../test/lens.ts';
import { Census } from './census.ts';
import { Changes } from './changes.ts';

/** Each statement is a round of a check. */
async function after(context: TestContext, { rows = 5 }, ...statements: string[]) {
  const path = join(directoryFor(context), 'shop.db');
  const db = new DatabaseSync(path);
  context.onTestFinished(() => db.close());
  db.exec(`CREATE TABLE accounts (id text PRIMARY KEY, balance int, note text);
    WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rows})
    INSERT INTO accounts SELECT 'c' || (100000 + i), 100, 'x' FROM n`);
  const [changes, census] = [new Changes(), new Census()];
  for (const sql of statements) {
    const state = await State.open([{ name: 'DB', text: path, env: {} }], '.', newLens());
    await state.survey(state.first, census);
    db.exec(sql);
    changes.compare(state.first, await state.snapshot(true));
    await state.close();
  }
  return { rows: changes.rows, census };
}

const EDITS = `UPDATE accounts SET balance = 5 WHERE id < 'c100003'; DELETE FROM accounts WHERE id = 'c100003';
  INSERT INTO accounts VALUES ('new', 1, '')`;

test.for([5, 21_000])(
  'the changed and deleted rows among %d are counted, and new ones are not',
  async (size, context) => {
    const { rows, census } = await after(context, { rows: size }, EDITS);
    expect(rows).toMatchObject([
      { name: 'accounts', changed: 2, deleted: 1, columns: ['balance'], isLowerBound: false },
    ]);
    expect([census.isComplete, census.mayContain('c100005'), census.mayContain('c200000')]).toEqual([
      true,
      true,
      false,
    ]);
  },
);

test('a table that is too large to copy is never reported as unchanged', async (context) => {
  const { rows, census } = await after(context, { rows: 101_000 }, EDITS);
  expect([rows[0]?.isLowerBound, census.isComplete]).toEqual([true, false]);
});

test.for([
  [5, { deleted: 5 }],
  [21_000, { isLowerBound: true }],
] as const)('a dropped table of %d rows is reported', async ([rows, expected], context) => {
  expect((await after(context, { rows }, 'DROP TABLE accounts')).rows).toMatchObject([expected]);
});

test('a migration that adds an empty column changes no row', async (context) => {
  expect((await after(context, {}, 'ALTER TABLE accounts ADD tier text')).rows).toEqual([]);
});

test('a later round counts no row twice, and none that an earlier round has added', async (context) => {
  const { rows } = await after(context, {}, EDITS, "UPDATE accounts SET balance = 6 WHERE id IN ('c100001', 'new')");
  expect(rows).toMatchObject([{ changed: 2, deleted: 1 }]);
});
