/**
 * Stores the result and the offset in a database. At startup, the consumer reads its position from there and not from
 * the group.
 *
 * Partitions are assigned manually, so only the offset check in the update fences a second consumer.
 */
import { Exit } from '../../../kit/application/members.ts';
import { type Application, POLL_MS, SOURCE, type Sql } from './application.ts';

export const TABLES = [
  'CREATE TABLE results (departure TEXT NOT NULL, text TEXT NOT NULL)',
  'CREATE TABLE positions (partition INTEGER PRIMARY KEY, next INTEGER NOT NULL)',
  'INSERT INTO positions VALUES (0, 0)',
];
export const INSERT_RESULT = 'INSERT INTO results (departure, text) VALUES ($1, $2)';
export const SELECT_POSITION = 'SELECT next FROM positions WHERE partition = 0';
/** Not `next = $2`, because transaction markers and compaction leave gaps in the offsets. */
export const MOVE_IF_NOT_PAST = 'UPDATE positions SET next = $1 WHERE partition = 0 AND next <= $2';
export const MOVE_IF_EQUAL = 'UPDATE positions SET next = $1 WHERE partition = 0 AND next = $2';
export const MOVE = 'UPDATE positions SET next = $1 WHERE partition = 0';

async function seekToStored({ consumer, database }: Application): Promise<void> {
  const { rows } = await database.query(SELECT_POSITION);
  await consumer.seek({ topic: SOURCE, partition: 0, offset: Number(rows[0]?.next ?? 0) });
}

// #excerpt offset-in-database
export async function offsetInDatabase(application: Application): Promise<never> {
  const { consumer, database } = application;
  await seekToStored(application);
  for (;;) {
    for (const { offset, key, value } of await consumer.poll(POLL_MS)) {
      await database.transaction(async (sql: Sql) => {
        const moved = await sql.query(MOVE_IF_NOT_PAST, offset + 1, offset);
        // Another consumer has advanced the offset, so this one has been replaced.
        if (moved.changes === 0) throw new Exit('replaced');
        await sql.query(INSERT_RESULT, key ?? '', value);
      });
    }
  }
}
// #end

/** The same, but it assumes that offsets have no gaps. */
// #excerpt offset-equal
export async function offsetEqual(application: Application): Promise<never> {
  const { consumer, database } = application;
  await seekToStored(application);
  for (;;) {
    for (const { offset, key, value } of await consumer.poll(POLL_MS)) {
      await database.transaction(async (sql: Sql) => {
        const moved = await sql.query(MOVE_IF_EQUAL, offset + 1, offset);
        if (moved.changes === 0) throw new Exit('replaced');
        await sql.query(INSERT_RESULT, key ?? '', value);
      });
    }
  }
}
// #end

/** The same without the offset check. */
// #excerpt offset-overwritten
export async function offsetOverwritten(application: Application): Promise<never> {
  const { consumer, database } = application;
  await seekToStored(application);
  for (;;) {
    for (const { offset, key, value } of await consumer.poll(POLL_MS)) {
      await database.transaction(async (sql: Sql) => {
        await sql.query(MOVE, offset + 1);
        await sql.query(INSERT_RESULT, key ?? '', value);
      });
    }
  }
}
// #end

/** The same database, with two transactions. */
// #excerpt offset-apart
export async function offsetApart(application: Application): Promise<never> {
  const { consumer, database } = application;
  await seekToStored(application);
  for (;;) {
    for (const { offset, key, value } of await consumer.poll(POLL_MS)) {
      await database.transaction((sql: Sql) => sql.query(INSERT_RESULT, key ?? '', value));
      await database.transaction((sql: Sql) => sql.query(MOVE, offset + 1));
    }
  }
}
// #end
