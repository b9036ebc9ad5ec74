/**
 * Reads the tables of a database repeatedly, at a cost that depends on what changed. A small table is read again when
 * its checksum changes, and a large one has a `Mirror`.
 */
import { assemble, type Collection, type Entry, EntryCache, entryOf, type Row, type Schema } from './collection.ts';
import type { Census } from './existing/census.ts';
import { type LargeTable, Mirror } from './mirror.ts';
import { LARGE_ROWS, type Scope, TableError } from './store.ts';
import { isWritten, unqualified } from './wire.ts';

/** A table within one consistent read. */
export interface Table extends Pick<Collection, 'name' | 'aliases'> {
  readonly schema: Schema;
  /** Changes when a column is dropped and added again, if the checksum would not show that. */
  readonly layout?: string;
  /** A checksum of the content, or null if there are more rows than `limit`. */
  checksum(limit: number): Promise<string | null>;
  rows(): Promise<Row[]>;
  /** For a store that can say which rows have changed, so that the others are not read again. */
  readonly versioned?: {
    /** One for each row. It changes whenever the row does. */
    versions(): Promise<string[]>;
    /** In the order of the versions. */
    rowsOf(versions: readonly string[]): Promise<Row[]>;
  };
  large(): Promise<LargeTable>;
}

export type UnreadTable = Pick<Collection, 'name' | 'aliases' | 'problem' | 'mayBeWritten' | 'isView'>;

export const NO_SELECT = 'the user lacks the SELECT privilege on it';
/** A table that was small in the warm-up is read whole up to this size. */
const GROWN_ROWS_MAX = 1_000_000;
/** The proxies get no turn while these are parsed. */
const ROWS_PER_QUERY = 2000;
/** So many large tables of up to this size are copied before the service has written to them. */
const EARLY = { copiesMax: 8, rowsMax: 100_000 };

export class Tables {
  readonly #store: string;
  #readers = new Map<string, TableReader>();

  constructor(store: string) {
    this.#store = store;
  }

  /** Whether a read may find something new, although nothing has been written since the last one. */
  get isDue(): boolean {
    return [...this.#readers.values()].some(({ mirror }) => mirror?.isDue);
  }

  /** Adds the rows of the large tables, which `read` does not list. */
  survey(census: Census): void {
    for (const { mirror } of this.#readers.values()) mirror?.survey(census);
  }

  async read(tables: readonly (Table | UnreadTable)[], scope: Scope): Promise<Collection[]> {
    const written = new Set(scope.targets.filter(isWritten).map(({ name }) => unqualified(name)));
    const readers = new Map<string, TableReader>();
    const collections: Collection[] = [];
    let mirrors = 0;
    for (const table of tables) {
      const { name, aliases = [] } = table;
      if (!('rows' in table)) {
        collections.push({ ...assemble(this.#store, name, {}, []), ...table });
        continue;
      }
      const reader = this.#readers.get(name) ?? new TableReader(this.#store, mirrors < EARLY.copiesMax);
      readers.set(name, reader);
      const isNamed = [name, ...aliases].some((each) => written.has(unqualified(each)));
      const collection = await reader.read(table, scope, isNamed).catch((error: unknown) => {
        throw new TableError(name, error);
      });
      if (reader.mirror !== undefined) mirrors++;
      collections.push(Object.assign(collection, { aliases }));
    }
    this.#readers = readers;
    return collections;
  }
}

class TableReader {
  mirror: Mirror | undefined;
  readonly #store: string;
  readonly #cache = new EntryCache();
  #collection: Collection | undefined;
  #checksum = '';
  #definition = '';
  #byVersion = new Map<string, Entry>();
  readonly #mayCopyEarly: boolean;

  constructor(store: string, mayCopyEarly: boolean) {
    this.#mayCopyEarly = mayCopyEarly;
    this.#store = store;
  }

  async read(table: Table, scope: Scope, isNamed: boolean): Promise<Collection> {
    const { name, schema } = table;
    const definition = JSON.stringify([schema, table.layout], (_, value) => value ?? null);
    if (definition !== this.#definition || this.mirror?.isOutgrown) {
      [this.mirror, this.#checksum, this.#definition] = [undefined, '', definition];
      this.#byVersion.clear();
    }
    const wasSmall = scope.phase === 'measuring' && this.#collection !== undefined;
    const checksum = this.mirror ? null : await table.checksum(wasSmall ? GROWN_ROWS_MAX : LARGE_ROWS);
    if (checksum === null) {
      if (wasSmall && this.mirror === undefined) throw new Error(`it has grown beyond ${GROWN_ROWS_MAX} rows`);
      this.#collection = undefined;
      const isCopiedEarly =
        this.#mayCopyEarly && scope.phase === 'start' && (await table.checksum(EARLY.rowsMax)) !== null;
      this.mirror ??= new Mirror(this.#store, name, schema, isCopiedEarly);
      const collection = await this.mirror.read(await table.large(), scope, isNamed);
      return this.mirror.isOutgrown ? this.read(table, scope, isNamed) : collection;
    }
    if (checksum !== this.#checksum) {
      const entries = await this.#entriesOf(table, scope);
      this.#collection = assemble(this.#store, name, schema, entries);
      this.#checksum = checksum;
    }
    return this.#collection!;
  }

  async #entriesOf({ versioned, rows, schema }: Table, { lens }: Scope): Promise<Entry[]> {
    if (versioned === undefined) return this.#cache.entriesOf(await rows(), lens, schema);
    const [known, versions] = [this.#byVersion, await versioned.versions()];
    const fresh = versions.filter((each) => !known.has(each));
    for (let at = 0; at < fresh.length; at += ROWS_PER_QUERY) {
      const some = fresh.slice(at, at + ROWS_PER_QUERY);
      for (const [index, row] of (await versioned.rowsOf(some)).entries())
        known.set(some[index]!, entryOf(row, lens, schema));
    }
    if (known.size > versions.length) this.#byVersion = new Map(versions.map((each) => [each, known.get(each)!]));
    return versions.map((each) => known.get(each)!);
  }
}
