import { statSync } from 'node:fs';
import { join } from 'node:path';
import { removeScratch, scratchDirectory } from '@mqlab/bench/scratch-directory.ts';
import { expect, onTestFinished, test } from 'vitest';
import { WasmDatabase } from './sqlite.ts';

test('the WebAssembly SQLite uses a write-ahead log, and get() leaves no statement running', () => {
  const directory = scratchDirectory('sqlite');
  const database = new WasmDatabase(join(directory, 'test.db'));
  onTestFinished(() => {
    database.close();
    removeScratch(directory);
  });
  expect(database.prepare('PRAGMA journal_mode=WAL').get()).toEqual({ journal_mode: 'wal' });
  database.exec('CREATE TABLE ids (id INTEGER); INSERT INTO ids VALUES (1), (2)');
  expect(statSync(join(directory, 'test.db-wal')).size).toBeGreaterThan(0);
  expect(database.prepare('SELECT id FROM ids WHERE id > ?').get(0)).toEqual({ id: 1 });
  expect(database.prepare('SELECT id FROM ids WHERE id > ?').get(2)).toBeUndefined();
  database.exec('DROP TABLE ids; VACUUM; PRAGMA wal_checkpoint(RESTART)');
});
