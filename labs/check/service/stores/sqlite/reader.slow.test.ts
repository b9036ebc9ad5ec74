import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { toNumber } from '../decimal.ts';
import { gaugeOf } from '../gauge.ts';
import { State } from '../state.ts';
import { learnFrom, newLens } from '../test/lens.ts';

async function open() {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-stores-'));
  const state = await State.open([{ name: 'sqlite', text: 'shop.db', isFile: true, env: {} }], directory, newLens());
  onTestFinished(async () => {
    await state.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const snapshot = (isThorough = false) => state.snapshot(isThorough);
  const table = async (name: string) => (await snapshot()).collections.find((each) => each.name === name);
  return { directory, path: join(directory, 'shop.db'), snapshot, table };
}

test.for(['wal', 'delete'])(
  'duplicate updates, inserts and upserts are detected in a 25,000-row SQLite database in journal mode %s',
  async (mode) => {
    const { path, snapshot } = await open();
    using db = new DatabaseSync(path);
    db.exec(`PRAGMA journal_mode = ${mode}; PRAGMA synchronous = off;
    CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER);
    CREATE TABLE totals (id TEXT PRIMARY KEY, total INTEGER, big INTEGER) WITHOUT ROWID;
    CREATE TABLE payments (id INTEGER PRIMARY KEY, ref TEXT);
    WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 25000) INSERT INTO accounts SELECT i, 9 FROM n;
    INSERT INTO payments SELECT id, 'old' FROM accounts`);
    const learned = await learnFrom({
      snapshot,
      handle: (id, n) =>
        db.exec(`UPDATE accounts SET balance = balance + 5 WHERE id = ${n * 999}; INSERT INTO payments (ref) VALUES ('${id}');
        INSERT INTO totals VALUES ('${id}', 5, 4611686018427387904 + ${n}) ON CONFLICT DO UPDATE SET total = total + 5`),
    });
    expect(await learned.deviations()).toEqual({});
    expect(await learned.deviations(learned.twice)).toEqual({ 'accounts.balance': 2, payments: 2, 'totals.total': 2 });
  },
);

test.for(['wal', 'delete', 'truncate', 'persist'])(
  'snapshots never show a partial transaction of a concurrent writer process in journal mode %s',
  async (mode) => {
    const { path, table } = await open();
    // The small cache spills uncommitted pages, and the log restarts often.
    const writer = spawn(process.execPath, [
      '-e',
      `const db = new (require('node:sqlite').DatabaseSync)(process.argv[1]);
    db.exec(\`PRAGMA journal_mode = ${mode}; PRAGMA synchronous = off; PRAGMA cache_size = 2; PRAGMA wal_autocheckpoint = 60;
      CREATE TABLE t AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 40)
      SELECT 0 AS balance, hex(zeroblob(900)) AS padding FROM n\`);
    console.log('ready');
    setInterval(() => db.exec('UPDATE t SET balance = balance + 1'), 1);`,
      path,
    ]);
    const exited = once(writer, 'exit');
    onTestFinished(() => void writer.kill('SIGKILL'));
    await once(writer.stdout, 'data');
    const seen: number[] = [];
    while (new Set(seen).size < 40)
      seen.push(toNumber(gaugeOf(({ cells }) => cells.get('balance')!.value!)((await table('t'))!)) / 40);
    writer.kill('SIGKILL');
    await exited;
    expect(seen).toEqual(seen.map(Math.round).sort((a, b) => a - b));
  },
);

test.for(['wal', 'delete'])(
  'a snapshot in journal mode %s excludes uncommitted rows, and creates no file next to the database',
  async (mode) => {
    const { directory, path, table } = await open();
    using db = new DatabaseSync(path);
    db.exec(`PRAGMA journal_mode = ${mode}; PRAGMA cache_size = 2; CREATE TABLE t (x); INSERT INTO t VALUES (1); BEGIN;
    WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 99) INSERT INTO t SELECT zeroblob(3000) FROM n`);
    const files = readdirSync(directory);
    expect((await table('t'))!.entries.length).toBe(1);
    expect(readdirSync(directory)).toEqual(files);
    db.exec('COMMIT');
    expect((await table('t'))!.entries.length).toBe(100);
  },
);

test('a missing database file gives an empty snapshot, and a file that is not SQLite gives an error', async () => {
  const { path, snapshot } = await open();
  expect(await snapshot()).toEqual({ collections: [], usages: [] });
  writeFileSync(path, 'id,amount\n');
  await expect(snapshot()).rejects.toThrow(/^Cannot read sqlite \(.*shop\.db\): the file is not a SQLite database/);
});

test('an id after a NUL in a text is read', async () => {
  const { path, table } = await open();
  using db = new DatabaseSync(path);
  db.exec("CREATE TABLE notes (body TEXT); INSERT INTO notes VALUES ('a' || char(0) || 'order-1')");
  expect(JSON.stringify((await table('notes'))!.entries)).toContain('order-1');
});
