import { statSync } from 'node:fs';
import { join } from 'node:path';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { expect, onTestFinished, test } from 'vitest';
import { openSqlite } from './sqlite-file.ts';

test('a new SQLite file is empty, and commits do not grow its write-ahead log', () => {
  const directory = scratchDirectory('sqlite');
  const database = openSqlite(join(directory, 'new.db'), 'NORMAL');
  onTestFinished(() => {
    database.close();
    removeScratch(directory);
  });
  const logBytes = (): number => statSync(join(directory, 'new.db-wal')).size;
  expect(database.prepare('SELECT name FROM sqlite_schema').all()).toEqual([]);
  const before = logBytes();
  database.exec('CREATE TABLE ids (id INTEGER)');
  for (let id = 0; id < 1500; id++) database.exec(`INSERT INTO ids VALUES (${id})`);
  expect(logBytes()).toBe(before);
});
