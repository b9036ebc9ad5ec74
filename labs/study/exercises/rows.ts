import { DatabaseSync } from 'node:sqlite';
import { CheckSetupError } from '../../check/service/result.ts';
import type { SqliteCopy } from '../../check/service/stores/sqlite/copy.ts';

/** The last result for each copy. A check polls far more often than the service writes. */
const LATEST = new WeakMap<SqliteCopy, { readonly key: string; readonly rows: readonly unknown[] }>();

/**
 * Reads a table in a copy of the database, so that the service never waits for a lock.
 *
 * @throws CheckSetupError if a column is missing.
 */
export async function rowsIn<Column extends string>(
  copy: SqliteCopy,
  table: string,
  columns: readonly Column[],
): Promise<readonly Record<Column, string>[]> {
  await copy.refresh();
  const key = `${copy.generation} ${table} ${columns}`;
  if (LATEST.get(copy)?.key !== key) LATEST.set(copy, { key, rows: select(copy, table, columns) });
  return LATEST.get(copy)!.rows as readonly Record<Column, string>[];
}

function select(copy: SqliteCopy, table: string, columns: readonly string[]): unknown[] {
  if (copy.pages.length === 0) return [];
  const database = new DatabaseSync(copy.path);
  try {
    if (database.prepare('SELECT 1 FROM sqlite_master WHERE name = ?').all(table).length === 0) return [];
    const texts = columns.map((column) => `coalesce(CAST(${column} AS TEXT), 'null') AS ${column}`);
    return database.prepare(`SELECT ${texts.join()} FROM ${table}`).all();
  } catch (error) {
    throw new CheckSetupError(`SELECT ${columns.join(', ')} FROM ${table}: ${(error as Error).message}`);
  } finally {
    database.close();
  }
}

/** The names of the service's ordinary tables. */
export async function tablesIn(copy: SqliteCopy): Promise<string[]> {
  await copy.refresh();
  const database = new DatabaseSync(copy.path);
  try {
    const isOrdinary = "type = 'table' AND name NOT LIKE 'sqlite%' AND sql NOT LIKE 'CREATE VIRTUAL%'";
    const rows = database.prepare(`SELECT name FROM sqlite_master WHERE ${isOrdinary}`).all();
    return rows.map(({ name }) => String(name));
  } finally {
    database.close();
  }
}
