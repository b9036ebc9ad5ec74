/**
 * Tables in memory, with transactions at PostgreSQL's level READ COMMITTED.
 *
 * A table exists from its first use. Its primary key is the column `id`, which is a serial number unless the row has one.
 *
 * Invariant: a transaction holds the lock of each row that it has written until it ends. Rows are never changed in place.
 */

export type Value = string | number;
export type Row = Readonly<Record<string, Value>>;

export class SqlError extends Error {
  /** The SQLSTATE. */
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** The rows that one transaction has inserted or updated. */
type Commit = { readonly table: string; readonly row: Row }[];

export class Table {
  readonly name: string;
  readonly database: Database;
  /** The committed rows, by id. */
  readonly rows = new Map<Value, Row>();
  /** Each row that a commit has deleted, for an oracle. */
  readonly deleted: Row[] = [];
  readonly locks = new Map<Value, Transaction>();
  /** The number of committed writes. */
  version = 0;
  /** The last serial id. As with a sequence, a rollback does not return one. */
  serial = 0;

  constructor(name: string, database: Database) {
    this.name = name;
    this.database = database;
  }
}

export class Database {
  readonly tables = new Map<string, Table>();
  /** In their order, for an oracle. */
  readonly commits: Commit[] = [];

  table(name: string): Table {
    return this.tables.get(name) ?? this.tables.set(name, new Table(name, this)).get(name)!;
  }
}

export class Transaction {
  /** Null is a deleted row. */
  readonly #writes = new Map<Table, Map<Value, Row | null>>();
  readonly #locked: (readonly [Table, Value])[] = [];
  readonly #ended = Promise.withResolvers<void>();
  #waitsFor: Transaction | undefined;

  get(table: Table, id: Value): Row | undefined {
    const own = this.#writes.get(table)?.get(id);
    return own === undefined ? table.rows.get(id) : (own ?? undefined);
  }

  scan(table: Table): Row[] {
    const ids = new Set([...table.rows.keys(), ...(this.#writes.get(table)?.keys() ?? [])]);
    return [...ids].map((id) => this.get(table, id)).filter((row) => row !== undefined);
  }

  /** @throws SqlError if waiting would be a deadlock. */
  async lock(table: Table, id: Value): Promise<void> {
    while (!this.tryLock(table, id)) {
      const holder = table.locks.get(id)!;
      for (let each: Transaction | undefined = holder; each !== undefined; each = each.#waitsFor)
        if (each === this) throw new SqlError('40P01', 'deadlock detected');
      this.#waitsFor = holder;
      await holder.#ended.promise;
      this.#waitsFor = undefined;
    }
  }

  tryLock(table: Table, id: Value): boolean {
    if (table.locks.has(id)) return table.locks.get(id) === this;
    table.locks.set(id, this);
    this.#locked.push([table, id]);
    return true;
  }

  /** The caller has the row's lock. */
  write(table: Table, id: Value, row: Row | null): void {
    this.#writes.set(table, (this.#writes.get(table) ?? new Map()).set(id, row));
  }

  commit(): void {
    const commit: Commit = [];
    [...this.#writes.keys()][0]?.database.commits.push(commit);
    for (const [table, writes] of this.#writes) {
      table.version++;
      for (const [id, row] of writes) {
        if (row === null && table.rows.has(id)) table.deleted.push(table.rows.get(id)!);
        if (row === null) table.rows.delete(id);
        else table.rows.set(id, row);
        if (row !== null) commit.push({ table: table.name, row });
      }
    }
    this.rollBack();
  }

  rollBack(): void {
    this.#writes.clear();
    for (const [table, id] of this.#locked.splice(0)) table.locks.delete(id);
    this.#ended.resolve();
  }
}
