/**
 * SQLite as a server has it that has run for a while: the write-ahead log has its full length, and commits overwrite it.
 *
 * Why: while that file grows, every flush must write its length too. A way to consume that writes more pages gets past that sooner, and would seem the cheaper one.
 */
import { DatabaseSync } from 'node:sqlite';

/** `FULL` flushes each commit, `NORMAL` each checkpoint. */
export function openSqlite(path: string, synchronous: 'FULL' | 'NORMAL'): DatabaseSync {
  const database = new DatabaseSync(path);
  if (path === ':memory:') return database;
  database.exec(`PRAGMA journal_mode=WAL; PRAGMA synchronous=${synchronous}`);
  const setting = (name: string): number => Number(database.prepare(`PRAGMA ${name}`).get()![name]);
  const logBytes = setting('wal_autocheckpoint') * setting('page_size');
  // VACUUM: a list of free pages would be one more page in the commits to come.
  database.exec(`
    CREATE TABLE filler AS SELECT zeroblob(${logBytes});
    DROP TABLE filler;
    VACUUM;
    PRAGMA wal_checkpoint(RESTART)`);
  return database;
}
