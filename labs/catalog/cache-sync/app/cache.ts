/** Ways to read and change a product that is stored in a database and copied to a cache. */

/** Every change increments the version, also a delete. */
export interface Row {
  readonly version: number;
  readonly isDeleted: boolean;
}

/** The product's cache entry. Each call is atomic. */
interface Cache {
  get(): Promise<Row | null>;
  set(row: Row): Promise<void>;
  /** A script that writes the row, unless the entry has the same or a higher version. */
  setIfNewer(row: Row): Promise<void>;
  delete(): Promise<void>;
}

export type Change = 'update' | 'delete';

export interface Stores {
  readonly cache: Cache;
  readonly database: {
    select(): Promise<Row>;
    commit(change: Change): Promise<Row>;
  };
  readonly sleep: (ms: number) => Promise<void>;
}

// #excerpt cache-aside
export async function fill({ cache, database }: Stores): Promise<void> {
  await cache.set(await database.select()); // after a miss
}

export async function commitThenDelete({ cache, database }: Stores, change: Change): Promise<void> {
  await database.commit(change);
  await cache.delete();
}
// #end

export async function commitThenSet({ cache, database }: Stores, change: Change): Promise<void> {
  await cache.set(await database.commit(change));
}

export const SECOND_DELETE_MS = 200;

export async function deleteTwice({ cache, database, sleep }: Stores, change: Change): Promise<void> {
  await cache.delete();
  await database.commit(change);
  await sleep(SECOND_DELETE_MS);
  await cache.delete();
}

export async function commitOnly({ database }: Stores, change: Change): Promise<void> {
  await database.commit(change);
}

export async function deleteOnEvent({ cache }: Stores): Promise<void> {
  await cache.delete();
}

// #excerpt versions
export async function fillIfNewer({ cache, database }: Stores): Promise<void> {
  await cache.setIfNewer(await database.select()); // one Lua script
}

export async function applyEvent({ cache }: Stores, row: Row): Promise<void> {
  await cache.setIfNewer(row); // a deleted row becomes a tombstone
}
// #end

export async function applyWithoutTombstone({ cache }: Stores, row: Row): Promise<void> {
  await (row.isDeleted ? cache.delete() : cache.setIfNewer(row));
}
