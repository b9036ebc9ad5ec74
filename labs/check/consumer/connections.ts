/**
 * The database connections of one member. When a process dies, the database rolls back its open transactions and frees
 * its connections. Simulated members share one process, so this class does that for them.
 */

type Methods = Readonly<Record<string, unknown>>;

interface OpenTransaction {
  readonly rollback: () => unknown;
  /** Whether the other members use the same connection object. */
  readonly isShared: boolean;
}

const BEGIN_SQL = /^\s*(begin|start\s+transaction)\b/i;
const END_SQL = /(^|;)\s*(commit|end|abort|rollback(?!(\s+transaction)?\s+to\b))\b/i;
const BEGIN_METHOD = /^(begin|(begin|start)(Transaction|Tx))$/;
const END_METHOD = /^(commit|rollback|abort)(Transaction|Tx)?$/;
const ROLLBACK_METHODS = ['rollback', 'rollbackTransaction', 'rollbackTx', 'abortTransaction', 'abort'];
const CLOSE_METHOD = /^(release|close|end|destroy)$/;
const TRANSACTION_METHOD = /transaction|^(tx|begin|atomic(ally)?)$/i;

/** Returns the statement of a call such as `query(text)` or `query({ text })`. */
export function sqlOf([first]: readonly unknown[]): string | undefined {
  const text = typeof first === 'object' ? ((first as Methods | null)?.text ?? (first as Methods | null)?.sql) : first;
  const isSql =
    /^\s*((begin|commit|rollback|end)\s*(;|$)|(begin|commit|rollback|start|select|insert|update|delete|with)\s)/i;
  return typeof text === 'string' && isSql.test(text) ? text : undefined;
}

/** Whether an error can be injected into a call. A failed rollback or close still frees the connection. */
export function canFail(method: string, args: readonly unknown[], side: 'before' | 'after'): boolean {
  const sql = sqlOf(args) ?? '';
  if (ROLLBACK_METHODS.includes(method) || /^\s*rollback/i.test(sql)) return false;
  if (CLOSE_METHOD.test(method) && typeof args[0] !== 'string') return false;
  return side === 'before' || !(BEGIN_METHOD.test(method) || BEGIN_SQL.test(sql));
}

/** The member whose transaction is open on a SQLite connection, or that used it last. */
const sqliteOwners = new WeakMap<object, Connections>();

export class Connections {
  readonly #transactions = new Map<object, OpenTransaction>();
  /** Clients that were checked out of a pool and not released. */
  readonly #pooled = new Set<Methods>();
  /** SQLite connections, which report their own transaction state. */
  readonly #sqlite = new Set<Methods>();
  /** Objects that a call returned to this member. */
  readonly #own = new WeakSet<object>();
  #sharedCallbacks = 0;

  /** Whether a transaction is open on a connection that the other members also use. */
  get holdsSharedTransaction(): boolean {
    if (this.#sharedCallbacks > 0) return true;
    for (const { isShared } of this.#transactions.values()) if (isShared) return true;
    return this.#sqliteTransactions().length > 0;
  }

  /** Call whenever the member continues. A transaction that begins next on one of its connections belongs to it. */
  claimSqlite(): void {
    for (const database of this.#sqlite) if (!isInTransaction(database)) sqliteOwners.set(database, this);
  }

  /** Notes an object that the member uses. */
  use(client: object): void {
    if (isSqlite(client)) this.#sqlite.add(client as Methods);
    else if (has(client, 'release') && has(client, 'query')) this.#pooled.add(client as Methods);
  }

  /** Notes a call that has succeeded. */
  called(client: object, method: string, args: readonly unknown[], result: unknown): void {
    const sql = sqlOf(args) ?? '';
    const isNew = typeof result === 'object' && result !== null && result !== client;
    if (isNew) this.#own.add(result);
    if (isNew && has(result, 'release')) this.use(result);
    if (this.#sqlite.has(client as Methods)) return;
    if (method === 'release') this.#pooled.delete(client as Methods);
    if (END_METHOD.test(method) || END_SQL.test(sql)) {
      this.#transactions.delete(client);
    } else if (BEGIN_SQL.test(sql)) {
      this.#begin(client, () => invoke(client, method, 'ROLLBACK'));
    } else if (TRANSACTION_METHOD.test(method) && !args.some((arg) => typeof arg === 'function')) {
      const owner = isNew && has(result, 'commit') ? result : client;
      const rollback = rollbackMethodOf(owner);
      if (owner !== client || BEGIN_METHOD.test(method)) this.#begin(owner, () => rollback && invoke(owner, rollback));
    }
  }

  /** Notes a callback that runs until `done`. `transaction(callback)` is shared unless it passes a separate object. */
  callback(client: object, method: string, args: readonly unknown[], done: Promise<unknown>): void {
    if (!TRANSACTION_METHOD.test(method) || (args[0] !== undefined && args[0] !== client)) return;
    const leave = (): void => void this.#sharedCallbacks--;
    this.#sharedCallbacks++;
    done.then(leave, leave);
  }

  /** Rolls back SQLite transactions. It is synchronous, so it precedes any `catch` block of a crashed handler. */
  rollBackSqlite(): void {
    for (const database of this.#sqliteTransactions()) invoke(database, 'exec', 'ROLLBACK');
  }

  /** Rolls back and releases the rest. Errors are ignored, because the client may have done so already. */
  async close(): Promise<void> {
    const attempt = async (action: () => unknown): Promise<unknown> => action();
    await Promise.allSettled([...this.#transactions.values()].map(({ rollback }) => attempt(rollback)));
    await Promise.allSettled([...this.#pooled].map((client) => attempt(() => invoke(client, 'release', true))));
    this.#transactions.clear();
    this.rollBackSqlite();
  }

  #sqliteTransactions(): Methods[] {
    return [...this.#sqlite].filter((database) => sqliteOwners.get(database) === this && isInTransaction(database));
  }

  #begin(connection: object, rollback: () => unknown): void {
    const isShared = !this.#own.has(connection) && !this.#pooled.has(connection as Methods);
    this.#transactions.set(connection, { rollback, isShared });
  }
}

function has(client: object, method: string): boolean {
  return typeof (client as Methods)[method] === 'function';
}

function invoke(client: object, method: string, ...args: unknown[]): unknown {
  return Reflect.apply((client as Methods)[method] as () => unknown, client, args);
}

function rollbackMethodOf(client: object): string | undefined {
  return ROLLBACK_METHODS.find((method) => has(client, method));
}

/** `node:sqlite` has `isTransaction`. better-sqlite3 and node-sqlite3-wasm have `inTransaction`. */
function isSqlite(client: object): boolean {
  return has(client, 'exec') && has(client, 'prepare') && ('isTransaction' in client || 'inTransaction' in client);
}

function isInTransaction(database: Methods): boolean {
  return database.isOpen !== false && (database.isTransaction ?? database.inTransaction) === true;
}
