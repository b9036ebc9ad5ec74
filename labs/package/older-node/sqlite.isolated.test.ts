// One contract, for `node:sqlite` and for its substitute. It covers the part that `modules.d.ts` declares.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { importsOf, isTest, sourceFiles } from '@mqlab/core/test/architecture/source-files.ts';
import { describe, expect, onTestFinished, test } from 'vitest';
import { WasmDatabase } from './sqlite.ts';

const Substitute = WasmDatabase as unknown as typeof DatabaseSync;
const IDS = 'CREATE TABLE ids (id INTEGER PRIMARY KEY); INSERT INTO ids VALUES (1), (2)';

function newPath(): string {
  const directory = scratchDirectory('sqlite');
  onTestFinished(() => removeScratch(directory));
  return join(directory, 'test.db');
}

function open(Database: typeof DatabaseSync, sql: string, path = ':memory:'): DatabaseSync {
  const database = new Database(path);
  onTestFinished(() => database.close());
  database.exec(sql);
  return database;
}

function filesBeside(path: string): [string, string][] {
  return readdirSync(dirname(path)).map((name) => [name, readFileSync(join(dirname(path), name), 'hex')]);
}

describe.each([
  ['node:sqlite', DatabaseSync],
  ['the substitute', Substitute],
])('%s', (_, Database) => {
  test.for([null, 0, -7, 2 ** 53 - 1, 1.5, '', '订单 😀', new Uint8Array(), Uint8Array.of(0, 255)])(
    'returns the bound value %o',
    (value) => {
      expect(open(Database, '').prepare('SELECT ? AS value').get(value)).toEqual({ value });
    },
  );

  test('binds by position and by name, and forgets the values of the last call', () => {
    const database = open(Database, '');
    const named = database.prepare('SELECT $2 AS b, $1 AS a');
    expect(named.all({ $1: 'x', $2: 5n })).toEqual([{ a: 'x', b: 5 }]);
    expect(named.all({ $1: 'y' })).toEqual([{ a: 'y', b: null }]);
    expect(() => named.all({ $3: 1 })).toThrow(/\$3/);
    expect(() => database.prepare('SELECT ?').all(1, 2)).toThrow(/out of range/);
  });

  test('get returns the first row or undefined, and run returns the changes', () => {
    const database = open(Database, IDS);
    const above = database.prepare('SELECT id FROM ids WHERE id > ?');
    expect([above.get(0), above.get(2), above.all(2)]).toEqual([{ id: 1 }, undefined, []]);
    expect(database.prepare('INSERT INTO ids VALUES (?), (?)').run(3, 4)).toEqual({ changes: 2, lastInsertRowid: 4 });
    expect(database.prepare('INSERT INTO ids VALUES (1) ON CONFLICT DO NOTHING').run().changes).toBe(0);
  });

  test.for([
    ['/* a comment */ SELECT id, 1 AS one FROM ids', ['id', 'one']],
    ['DELETE FROM ids RETURNING id', ['id']],
    ['WITH more AS (SELECT 3) INSERT INTO ids SELECT * FROM more', []],
    ["DELETE FROM ids WHERE id = 'returning'", []],
  ] as const)('knows the columns of %s', ([sql, names]) => {
    const columns = open(Database, IDS).prepare(sql).columns();
    expect(columns.map(({ name }) => name)).toEqual(names);
  });

  test('a statement that has failed can run again, and does not keep the database from closing', () => {
    const insert = open(Database, IDS).prepare('INSERT INTO ids VALUES (?)');
    expect(() => insert.run(1)).toThrow('UNIQUE constraint failed: ids.id');
    expect(insert.run(3).changes).toBe(1);
    expect(() => insert.run(3)).toThrow('UNIQUE constraint failed: ids.id');
  });

  test.for(['get', 'all', 'run'] as const)('%s leaves no statement running', (method) => {
    const database = open(Database, IDS);
    database.prepare('SELECT id FROM ids')[method]();
    database.exec('DROP TABLE ids; VACUUM');
  });

  test('enforces foreign keys, and rejects a string in double quotes', () => {
    const database = open(Database, `${IDS}; CREATE TABLE children (parent REFERENCES ids)`);
    expect(() => database.exec('INSERT INTO children VALUES (9)')).toThrow('FOREIGN KEY constraint failed');
    expect(() => database.prepare('SELECT "text" FROM ids')).toThrow('no such column');
  });

  test.for(['delete', 'wal'])('in journal mode %s, close keeps what is committed, in one file', (mode) => {
    const path = newPath();
    const database = new Database(path);
    expect(database.prepare(`PRAGMA journal_mode = ${mode}`).get()).toEqual({ journal_mode: mode });
    database.exec(`${IDS}; BEGIN; DELETE FROM ids`);
    if (mode === 'wal') expect(statSync(`${path}-wal`).size).toBeGreaterThan(0);
    const select = database.prepare('SELECT id FROM ids');
    database.close();
    expect(() => select.all()).toThrow();
    expect(readdirSync(dirname(path))).toEqual(['test.db']);
    expect(open(Database, '', path).prepare('SELECT id FROM ids').all()).toEqual([{ id: 1 }, { id: 2 }]);
  });

  test('two connections can read one file, as overlapping reads of a copy do', () => {
    const path = newPath();
    for (const database of [open(Database, IDS, path), open(Database, '', path)])
      expect(database.prepare('SELECT id FROM ids').all()).toHaveLength(2);
  });

  test('reads the ordinary tables of a file that has virtual tables', () => {
    const path = newPath();
    open(
      DatabaseSync,
      `${IDS}; CREATE VIRTUAL TABLE a USING fts4(b); CREATE VIRTUAL TABLE c USING rtree(d, e, f)`,
      path,
    );
    expect(open(Database, '', path).prepare('SELECT id FROM ids').all()).toHaveLength(2);
  });
});

describe('the limits of the substitute', () => {
  test.for([
    ['a write-ahead log', `PRAGMA journal_mode = WAL; ${IDS}`, /in use/],
    ['a rollback journal', `${IDS}; BEGIN; DELETE FROM ids`, /in use/],
    ['text in UTF-16', `PRAGMA encoding = 'UTF-16le'; ${IDS}`, /UTF-16 needs Node.js 22.16/],
  ] as const)('it rejects a database with %s, and changes no file', ([, sql, reason]) => {
    const path = newPath();
    open(DatabaseSync, sql, path);
    const before = filesBeside(path);
    expect(() => new Substitute(path)).toThrow(reason);
    expect(filesBeside(path)).toEqual(before);
  });

  // Add a module only if no other process has its file open.
  test('only modules that open a private file or a SqliteCopy import node:sqlite', () => {
    const importers = sourceFiles()
      .filter(({ path }) => !isTest(path) && !path.startsWith('labs/package/older-node/'))
      .filter((file) =>
        importsOf({ ...file, text: file.text.replaceAll(/^import type .*/gm, '') }).includes('node:sqlite'),
      );
    expect(importers.map(({ path }) => path).sort()).toEqual([
      'labs/catalog/expiry/figures/cost.ts',
      'labs/check/service/stores/sqlite/reader.ts',
      'labs/kit/stores/sqlite-file.ts',
      'labs/study/exercises/rows.ts',
    ]);
  });
});
