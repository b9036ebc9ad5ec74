/**
 * Reads ClickHouse over either protocol. A table is read again when its list of parts has changed. ClickHouse has no
 * snapshot across tables, so each is consistent only in itself.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { groupBy } from '@mqlab/core/support/lists.ts';
import type { ServerSettings } from '../../protocols/protocol.ts';
import type { Collection } from '../collection.ts';
import type { Census } from '../existing/census.ts';
import { type Login, NoLoginError, type Scope, type Store } from '../store.ts';
import { NO_SELECT, type Table, Tables, type UnreadTable } from '../tables.ts';
import { isWritten } from '../wire.ts';
import { ASYNC_SETTINGS, tableScope, userScope } from './async-insert.ts';
import { type Listed, listTables, type Planned, plan, ttlsIn } from './catalog.ts';
import { ACCESS_DENIED, Client, hasCode } from './client.ts';
import { MergedError, type Part, pagesIn, rowsIn } from './large-table.ts';
import { quoteAll } from './literal.ts';
import { StoredTable } from './table.ts';

/** UNKNOWN_USER, WRONG_PASSWORD, REQUIRED_PASSWORD and AUTHENTICATION_FAILED. */
const WRONG_LOGIN = [192, 193, 194, 516];
const ROWS_MAX = 10_000_000;
/** With more pages than this in all tables, a large one is copied only when it is written. */
const COPIED_PAGES_MAX = 6;
const ATTEMPTS = 10;
const PENDING_MS_MAX = 5000;
const PENDING_POLL_MS = 20;

export async function open(login: Login): Promise<Store> {
  const client = new Client(login);
  try {
    const [[version] = ['']] = await client.rows<[string]>('version()', 'system.one');
    const [major = 0, minor = 0] = version.split('.').map(Number);
    const store = new ClickhouseStore(login, client, major > 20 || (major === 20 && minor >= 5));
    const profile = await client.optionalRows<[string, string]>(
      'name, value',
      `system.settings WHERE name IN ${quoteAll(ASYNC_SETTINGS)}`,
    );
    if (profile !== undefined) store.settings.set(userScope(login.user), Object.fromEntries(profile));
    return store;
  } catch (error) {
    client.close();
    if (!hasCode(error, ...WRONG_LOGIN)) throw error;
    if (login.isHttp && login.user === undefined && login.password === undefined) throw new NoLoginError();
    throw new Error(`access denied for the user ${login.user ?? 'default'}`, { cause: error });
  }
}

class ClickhouseStore implements Store {
  readonly settings: ServerSettings = new Map();
  readonly #database: string | undefined;
  readonly #client: Client;
  readonly #hasUuids: boolean;
  readonly #isReader: boolean;
  readonly #tables: Tables;
  /** By definition. Null if the user may not read it. */
  #stored = new Map<string, StoredTable | null>();
  /** By collection, as of the last read. */
  readonly #rules = new Map<string, string>();
  /** The pending work for which a read has waited in vain. */
  #stuck: readonly string[] = [];

  constructor({ name, database, isReader = false }: Login, client: Client, hasUuids: boolean) {
    this.#isReader = isReader;
    this.#database = database;
    this.#client = client;
    this.#hasUuids = hasUuids;
    this.#tables = new Tables(name);
  }

  async read(scope: Scope): Promise<Collection[]> {
    const planned = await this.#plan(scope);
    this.#rules.clear();
    const within = `database IN ${quoteAll(new Set(planned.map(({ database }) => database)))}`;
    this.#stored = new Map([...this.#stored].filter(([key]) => planned.some(({ definition }) => definition === key)));
    await this.#awaitPending(within);
    for (let attempt = 1; ; attempt++) {
      const parts = await this.#listParts(within);
      const isCopied = parts !== undefined && pagesIn([...parts.values()].flat()) <= COPIED_PAGES_MAX;
      const tables: (Table | UnreadTable)[] = [];
      for (const each of planned) {
        const own = parts && each.engine.endsWith('MergeTree') ? (parts.get(each.id) ?? []) : undefined;
        const isAlias = planned.some(({ fronts }) => fronts.some(({ id }) => id === each.id));
        if (!isAlias || each.problem !== undefined)
          tables.push(await this.#tableOf(each, own, isCopied && own !== undefined));
      }
      try {
        return await this.#tables.read(tables, scope);
      } catch (error) {
        if (attempt === ATTEMPTS || !((error as Error).cause instanceof MergedError)) throw error;
      }
    }
  }

  async #plan({ targets, isBlind }: Scope): Promise<Planned[]> {
    const written = targets.filter(isWritten);
    // A request that names no database is for the user's default, whichever one the reader was given.
    const isNamed = ({ database, table }: Listed): boolean =>
      written.some((each) => each.name === table && (each.database ?? database) === database);
    const isInScope = (each: Listed): boolean => each.database === (this.#database ?? each.database) || isNamed(each);
    const all = await listTables(this.#client, this.#hasUuids ? 'uuid' : "''");
    for (const { database, table, settings } of all) this.settings.set(tableScope(database, table), settings);
    return plan(all, isInScope, (each) => isBlind || isNamed(each));
  }

  async #tableOf(listed: Planned, parts: readonly Part[] | undefined, isCopied: boolean): Promise<Table | UnreadTable> {
    const { table, fronts, problem, isView, mayBeWritten, definition } = listed;
    const nameOf = (each: Listed): string => (each.database === (this.#database ?? 'default') ? each.table : each.id);
    // Users know the inner table of a materialized view by the name of the view.
    const name = nameOf((table.startsWith('.inner') && fronts[0]) || listed);
    this.#rules.set(name, ttlsIn(definition));
    const unread = { name, aliases: fronts.map(nameOf), mayBeWritten };
    if (isView || problem !== undefined) return { ...unread, isView, problem };
    if (rowsIn(parts ?? []) > ROWS_MAX) return { ...unread, problem: 'it has more than 10 million rows' };
    if (!this.#stored.has(definition)) this.#stored.set(definition, await this.#openTable(listed));
    return { ...unread, ...(this.#stored.get(definition)?.at(parts, isCopied) ?? { problem: NO_SELECT }) };
  }

  async #openTable(listed: Listed): Promise<StoredTable | null> {
    // An ALIAS column is computed when it is read, possibly from an external dictionary.
    const rows = await this.#client.rows<[string, string, string]>(
      'name, type, is_in_sorting_key',
      `system.columns WHERE database IN ${quoteAll([listed.database])} AND table IN ${quoteAll([listed.table])}
        AND default_kind NOT IN ('ALIAS', 'EPHEMERAL')`,
    );
    if (rows.length === 0) return null;
    const columns = rows.map(([name, type, isKey]) => ({ name, type, isKey: isKey === '1' }));
    const table = new StoredTable(this.#client, listed, columns);
    return table.probe().then(
      () => table,
      (error: unknown) => (hasCode(error, ACCESS_DENIED) ? null : Promise.reject(error)),
    );
  }

  /** By the id of their table. Undefined if the user may not list them. */
  async #listParts(within: string): Promise<Map<string, Part[]> | undefined> {
    const rows = await this.#client.optionalRows<[string, string, string, ...string[]]>(
      "concat(database, '.', table), name, rows, data_uncompressed_bytes, bytes_on_disk, modification_time",
      `system.parts WHERE ${within} AND active AND rows > 0`,
    );
    if (rows === undefined) return undefined;
    const tables = [...groupBy(rows, ([id]) => id)].map(([id, all]): [string, Part[]] => {
      const patches = all.filter(([, name]) => name.startsWith('patch-'));
      const parts = all.filter((each) => !patches.includes(each));
      return [
        id,
        parts.map((row) => ({
          name: row[1],
          rows: Number(row[2]),
          bytes: Number(row[3]),
          version: `${row} ${patches}`,
        })),
      ];
    });
    return new Map(tables);
  }

  /** Waits for the async inserts and the mutations that the server has accepted so far, and has not applied. */
  async #awaitPending(within: string): Promise<void> {
    const list = async (): Promise<string[]> => {
      const inserts = await this.#client.optionalRows(
        'database, table, first_update',
        `system.asynchronous_inserts WHERE ${within}`,
      );
      const mutations = await this.#client.optionalRows(
        'database, table, mutation_id',
        `system.mutations WHERE ${within} AND NOT is_done`,
      );
      return [...(inserts ?? []), ...(mutations ?? [])].map(String);
    };
    const endsAtMs = performance.now() + PENDING_MS_MAX;
    let pending = await list();
    while (pending.some((each) => !this.#stuck.includes(each)) && performance.now() < endsAtMs) {
      await sleep(PENDING_POLL_MS);
      pending = (await list()).filter((each) => pending.includes(each));
    }
    this.#stuck = pending;
  }

  async survey(census: Census): Promise<void> {
    this.#tables.survey(census);
  }

  async otherDatabases(): Promise<string[]> {
    // ClickHouse lists only what the user has a grant on, and does not say whether that is everything.
    if (this.#isReader) throw new Error('the service may see more databases than --reader');
    const all = await listTables(this.#client, "''");
    return [...new Set(all.map(({ database }) => database))].filter((each) => each !== (this.#database ?? each));
  }

  async expiryRules(): Promise<Map<string, string>> {
    return new Map(this.#rules);
  }

  async close(): Promise<void> {
    this.#client.close();
  }
}
