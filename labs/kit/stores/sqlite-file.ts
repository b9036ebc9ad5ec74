/**
 * Opens SQLite in its steady state, with the write-ahead log at full length.
 *
 * While that file grows, every fsync also writes its length. A strategy that writes more pages would leave that phase
 * sooner and appear cheaper.
 */
import { DatabaseSync } from 'node:sqlite';

/** `FULL` fsyncs each commit, and `NORMAL` each checkpoint. */
export function openSqlite(path: string, synchronous: 'FULL' | 'NORMAL'): DatabaseSync {
  const database = new DatabaseSync(path);
  if (path === ':memory:') return database;
  database.exec(`PRAGMA journal_mode=WAL; PRAGMA synchronous=${synchronous}`);
  const setting = (name: string): number => Number(database.prepare(`PRAGMA ${name}`).get()![name]);
  const logBytes = setting('wal_autocheckpoint') * setting('page_size');
  // Without VACUUM, the free list would add a page to later commits.
  database.exec(`
    CREATE TABLE filler AS SELECT zeroblob(${logBytes});
    DROP TABLE filler;
    VACUUM;
    PRAGMA wal_checkpoint(RESTART)`);
  return database;
}
