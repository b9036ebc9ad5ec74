import { statSync } from 'node:fs';
import { join } from 'node:path';
import { removeScratch, scratchDirectory } from '@mqlab/bench/scratch-directory.ts';
import { expect, onTestFinished, test } from 'vitest';
import { openSqlite } from './sqlite-file.ts';

test('a new file is empty, and no commit makes its log longer', () => {
  const folder = scratchDirectory('sqlite');
  const database = openSqlite(join(folder, 'new.db'), 'NORMAL');
  onTestFinished(() => {
    database.close();
    removeScratch(folder);
  });
  const logBytes = (): number => statSync(join(folder, 'new.db-wal')).size;
  expect(database.prepare('SELECT name FROM sqlite_schema').all()).toEqual([]);
  const before = logBytes();
  database.exec('CREATE TABLE ids (id INTEGER)');
  for (let id = 0; id < 1500; id++) database.exec(`INSERT INTO ids VALUES (${id})`);
  expect(logBytes()).toBe(before);
});
