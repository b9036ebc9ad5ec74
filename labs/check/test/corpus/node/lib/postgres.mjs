import pg from 'pg';
import { exit } from './common.mjs';

/** Connects to PostgreSQL and runs the migration. The process exits if the connection fails. */
export async function connect(migration = '') {
  const database = new pg.Client({ connectionString: process.env.DATABASE_URL }).on('error', exit);
  await database.connect();
  await database.query(migration);
  return database;
}
