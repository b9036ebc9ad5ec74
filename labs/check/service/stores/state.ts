/**
 * Takes snapshots of a service's stores, on connections that bypass the faults.
 *
 * Invariants: nothing is written to a store, a store's client is loaded only when it is needed, and no error contains
 * a password.
 */
import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '@mqlab/core/support/errors.ts';
import { CheckSetupError } from '../result.ts';
import { parseDependency } from './address.ts';
import type { Collection, Lens, Snapshot } from './collection.ts';
import type { ServerStore } from './definition.ts';
import { Baseline } from './existing/baseline.ts';
import type { Census } from './existing/census.ts';
import type { Changes } from './existing/changes.ts';
import type { Guard, GuardContext } from './existing/guard.ts';
import { FILE_STORE } from './list.ts';
import { loginOf, type Probes, serverOf } from './login.ts';
import { maskSecrets } from './masking.ts';
import { type Login, NoLoginError, type Scope, type Store, TableError } from './store.ts';
import { isWritten, mayChange, type Target, usagesOf, Wire } from './wire.ts';

export interface StoreTarget {
  readonly name: string;
  /** A connection string as in `--dependency`, or the path of a SQLite file. */
  readonly text: string;
  /** The database in the service's own address, which a reader's address may name differently. */
  readonly database?: string | undefined;
  /** Default: whether the string ends like the name of such a file. */
  readonly isFile?: boolean;
  /** The service's environment, for credentials that are not in the string. */
  readonly env: Record<string, string | undefined>;
  /** The text is that of `--reader`. */
  readonly isReader?: boolean;
  /** What the service speaks to it, for a string that does not say. */
  readonly product?: string;
  /** The user judges its HTTP routes, so it is not read even if it is a store. */
  readonly isJudgedByRoute?: boolean;
  /** It is read only for its existing data. That must not change how its requests are decoded and judged. */
  readonly isOnlyWatched?: boolean;
  readonly probes?: Probes | undefined;
  /** Default: the reader of its kind of server. */
  readonly open?: ((login: Login) => Promise<Store>) | undefined;
}

interface Source {
  /** The names of all dependencies with this address. */
  readonly names: string[];
  /** Identifies the store, and is safe to show. */
  readonly place: string;
  readonly secrets: readonly string[];
  readonly store: Store;
  /** The `store` of its collections. */
  readonly label: string;
  readonly server?: ServerStore;
  readonly login?: Login;
  /** The names by which requests refer to its database. */
  readonly databases: readonly (string | undefined)[];
  /** Precedes the names of its collections. */
  readonly prefix?: string;
}

const CAUSES: readonly (readonly [RegExp, string])[] = [
  [
    /ECONNREFUSED|ENOTFOUND|EAI_AGAIN|E(HOST|NET)UNREACH|ETIMEDOUT|timeout expired|selection timed out/i,
    'it is unreachable',
  ],
  [/NOPERM|not authorized|command denied|permission denied|denied .* to database|EACCES/i, 'a privilege is missing'],
  [/authenticat|NOAUTH|WRONGPASS|access denied|SASL|role .* does not exist|pg_hba/i, 'authentication failed'],
];
/** A migration can drop a table between its listing and its read. */
const READ_ATTEMPTS = 3;
const RETRY_MS = 50;
const DATABASES_MAX = 32;
const UNREADABLE: Store = { read: async () => [], close: async () => {} };

export class State {
  /** The names of the targets that are not read. */
  readonly unread: string[] = [];
  /** Those among them that mqlab could read with a login. */
  readonly withoutLogin: string[] = [];
  /** The snapshot that `open` took. */
  first: Snapshot = { collections: [] };
  /** The stores whose existing entries are in that snapshot. */
  readonly copied: string[] = [];
  readonly #sources: Source[] = [];
  readonly #baselines = new Map<Source, Baseline>();
  readonly #lens: Lens;
  readonly #wire: Wire;
  #phase: Scope['phase'] = 'start';
  #queue: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  private constructor(lens: Lens, wire: Wire) {
    this.#lens = lens;
    this.#wire = wire;
  }

  /**
   * Connects, and reads each store once. A SQLite file need not exist yet.
   * @throws {CheckSetupError} If a store is unreachable, or cannot be read as this user.
   */
  static async open(targets: readonly StoreTarget[], cwd: string, lens: Lens, wire = new Wire(lens)): Promise<State> {
    const state = new State(lens, wire);
    const [sources, unread] = [state.#sources, state.unread];
    try {
      for (const target of targets) {
        const source = target.isJudgedByRoute && !target.isOnlyWatched ? undefined : await connect(target, cwd);
        if (source === 'no login') state.withoutLogin.push(target.name);
        if (typeof source !== 'object') {
          unread.push(target.name);
          continue;
        }
        if (source.server?.api !== undefined && !target.isOnlyWatched) wire.apis.set(target.name, source.server.api);
        const same = sources.find(({ place }) => place === source.place);
        const { settings } = (same ?? source).store;
        if (settings !== undefined) wire.settings.set(target.name, settings);
        if (same === undefined) sources.push(source);
        else {
          same.names.push(target.name);
          await source.store.close();
        }
      }
      state.first = await state.snapshot();
      state.copied.push(...sources.flatMap(({ server, label }) => (server?.readsOnlyWrites ? [] : label)));
      state.#phase = 'warm-up';
      return state;
    } catch (error) {
      await Promise.allSettled(sources.map(({ store }) => store.close()));
      throw new CheckSetupError((error as Error).message);
    }
  }

  /**
   * Consistent per store. Concurrent calls run one after the other.
   * @param isThorough Also scans the large tables that seem unchanged. The first such snapshot ends the warm-up.
   * @throws {Error} That names the store, the table and the cause.
   */
  snapshot(isThorough = false): Promise<Snapshot> {
    const result = this.#queue.then(async () => {
      if (this.#isClosed) throw new Error('The stores are closed');
      await this.#openOtherDatabases();
      const reads = this.#sources.map((source) => this.#read(source, isThorough));
      await Promise.allSettled(reads);
      const parts = await Promise.all(reads);
      if (isThorough) this.#phase = 'measuring';
      return { collections: parts.flatMap((each) => each.collections), usages: parts.flatMap((each) => each.usages) };
    });
    this.#queue = result.catch(() => {});
    return result;
  }

  async #read(source: Source, isThorough: boolean): Promise<Required<Snapshot>> {
    const { label: store, names, prefix, server, databases } = source;
    const targets = this.#wire.targets.filter((each) => this.#sourceOf(each) === source);
    const isBlind = names.some((name) => this.#wire.opaque.has(name));
    const found = await read(source, { lens: this.#lens, targets, isBlind, phase: this.#phase, isThorough });
    const collections = prefix === undefined ? found : found.map((each) => ({ ...each, name: prefix + each.name }));
    const nameOf = ({ database, name }: Target): string =>
      database === undefined || databases.includes(database) ? (prefix ?? '') + name : `${database}.${name}`;
    const hasKeys = server?.protocol.hasKeys === true && source.store !== UNREADABLE;
    return { collections, usages: usagesOf(targets, collections, { store, nameOf, isBlind, hasKeys }) };
  }

  /** The reader that covers a target. */
  #sourceOf({ dependency, database }: Target): Source | undefined {
    const own = this.#sources.find(({ names }) => names.includes(dependency));
    if (own === undefined || database === undefined || own.databases.includes(database)) return own;
    const isOnServer = ({ login }: Source): boolean =>
      login?.host === own.login!.host && login.port === own.login!.port;
    const other = this.#sources.find((each) => isOnServer(each) && each.databases.includes(database));
    return other ?? (own.server!.readsAllDatabases ? own : undefined);
  }

  /** The writes to a database that cannot be opened match no collection, so they are unaccounted for. */
  async #openOtherDatabases(): Promise<void> {
    for (const target of this.#wire.targets.filter(isWritten)) {
      const own = this.#sources.find(({ names }) => names.includes(target.dependency));
      if (own === undefined || this.#sourceOf(target) !== undefined) continue;
      const { database } = target;
      const login = { ...own.login!, database, name: `${own.label}/${database}` };
      const { open, protocol } = own.server!;
      this.#sources.push({
        ...own,
        ...(!protocol.hasKeys && { prefix: `${database}.` }),
        login,
        label: login.name,
        place: `${login.host}:${login.port}/${database}`,
        databases: [database],
        store: this.#sources.length < DATABASES_MAX ? await open(login).catch(() => UNREADABLE) : UNREADABLE,
      });
    }
  }

  reads(dependency: string): boolean {
    return this.#sources.some(({ names }) => names.includes(dependency));
  }

  /** The writes that may have changed an entry in a database that `first` does not cover. */
  get writesElsewhere(): Target[] {
    return this.#wire.targets.filter((target) => {
      const source = this.#sourceOf(target);
      if (source?.login?.database === undefined || target.database === undefined || !mayChange(target)) return false;
      return !this.copied.includes(source.label) || !source.databases.includes(target.database);
    });
  }

  /** Adds all that the servers contain, as far as mqlab can read it. */
  async survey({ collections }: Snapshot, census: Census, withOtherDatabases = true): Promise<void> {
    for (const { name, entries, unlisted, problem } of collections) {
      if (entries.length > 0) census.add(name);
      census.addEntries(entries);
      if (unlisted || problem) census.isComplete = false;
    }
    for (const { store } of this.#sources) {
      try {
        await store.survey?.(census);
        if (withOtherDatabases && (await store.otherDatabases?.())?.length) census.isComplete = false;
      } catch {
        census.isComplete = false;
      }
    }
  }

  /** Records the state that `countChanges` compares with. Call it before the service's first request. */
  async openBaseline(dependency: string, changes: Changes): Promise<void> {
    const source = this.#sources.find(({ names }) => names.includes(dependency));
    if (source === undefined || !this.copied.includes(source.label) || this.#baselines.has(source)) return;
    const baseline = new Baseline(source, this.#lens, changes);
    this.#baselines.set(source, baseline);
    await baseline.open().catch((error: unknown) => Promise.reject(explain(source, error)));
  }

  baselinesOf(dependency: string): Baseline[] {
    return [...this.#baselines].flatMap(([{ names }, baseline]) => (names.includes(dependency) ? baseline : []));
  }

  /** @param all The readers of the check, because another may cover a database on the same server. */
  async countChanges(last: Snapshot, all: readonly State[]): Promise<void> {
    const copied = all.flatMap((state) => [...state.#baselines.keys()]);
    for (const [source, baseline] of this.#baselines) {
      const databases = copied
        .filter(({ login }) => login?.host === source.login?.host && login?.port === source.login?.port)
        .flatMap((each) => each.databases);
      await baseline
        .compare(this.first, last, (database) => databases.includes(database))
        .catch((error: unknown) => Promise.reject(explain(source, error)));
    }
  }

  /** Undefined if that kind of store has no guard. */
  async openGuard(dependency: string, context: GuardContext): Promise<Guard | undefined> {
    const source = this.#sources.find(({ names }) => names.includes(dependency));
    return source?.server
      ?.openGuard?.({ ...source.login!, name: dependency }, context)
      .catch((error: unknown) => Promise.reject(explain(source, error)));
  }

  /** @param label The `store` of a collection. */
  serverOf(label: string): ServerStore | undefined {
    return this.#sources.find((each) => each.label === label)?.server;
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#queue;
    await Promise.allSettled(this.#sources.map(({ store }) => store.close()));
  }
}

/** The guard of a store that mqlab cannot read. It forwards only the writes that it can show to be harmless. */
export async function openBlindGuard(target: StoreTarget, context: GuardContext): Promise<Guard | undefined> {
  const { name, text, env, product, probes } = target;
  const dependency = { ...parseDependency(name, text), ...(product && { product }) };
  const { server } = (await serverOf(dependency, dependency.address, probes)) ?? {};
  return server?.openGuard?.(loginOf(dependency, dependency.address, server, env), context);
}

async function connect(
  { name, text, isFile, isReader, env, database, product, probes, open }: StoreTarget,
  cwd: string,
): Promise<Source | 'no login' | undefined> {
  const named = { names: [name], label: name };
  if (isFile ?? (!/[:=]/.test(text) && FILE_STORE.extension.test(text))) {
    const given = resolve(cwd, text);
    // The log is next to the file that a link points to.
    const path = existsSync(given) ? realpathSync(given) : given;
    return { ...named, databases: [], place: path, secrets: [], store: await FILE_STORE.open(name, path) };
  }
  const dependency = parseDependency(name, text);
  let failure: Error | undefined;
  for (const address of dependency.addresses) {
    const secrets = [...dependency.secrets];
    let place = `${address.host}:${address.port}`;
    try {
      const { server, isHttp } =
        (await serverOf({ ...dependency, ...(product && { product }) }, address, probes)) ?? {};
      if (server === undefined) return undefined;
      const login = {
        ...loginOf(dependency, address, server, env),
        ...(isHttp && { isHttp }),
        ...(isReader && { isReader }),
      };
      secrets.push(login.password ?? '', login.token ?? '');
      place += login.database === undefined ? '' : `/${login.database}`;
      const databases = [login.database ?? server.defaultDatabase?.(login), database];
      return { ...named, server, login, databases, place, secrets, store: await (open ?? server.open)(login) };
    } catch (error) {
      if (error instanceof NoLoginError) return 'no login';
      failure ??= explain({ ...named, place, secrets }, error);
    }
  }
  throw failure;
}

async function read(source: Source, scope: Scope): Promise<Collection[]> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await source.store.read(scope);
    } catch (error) {
      if (attempt === READ_ATTEMPTS || /timeout|timed out/i.test(String(error))) throw explain(source, error);
      await sleep(RETRY_MS);
    }
  }
}

function explain({ names, place, secrets }: Pick<Source, 'names' | 'place' | 'secrets'>, error: unknown): Error {
  const first: unknown = error instanceof AggregateError ? error.errors[0] : error;
  const detail = maskSecrets(messageOf(first), secrets).replace('password: ***', 'password');
  const cause = CAUSES.find(([pattern]) => pattern.test(detail))?.[1];
  const hint =
    cause === 'authentication failed'
      ? ` Put the user and the password into the connection string, or add --reader ${names[0]}=URL with them.`
      : '';
  const what = `${names[0]} (${place})${error instanceof TableError ? ',' : ':'}`;
  return new Error(
    `Cannot read ${what} ${detail.replace(/\.$/, '')}${cause === undefined ? '' : `, so ${cause}`}.${hint}`,
  );
}
