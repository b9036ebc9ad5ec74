/**
 * Reads one Redis database. Only the keys that have changed are read again. Keys are in latin1, which keeps their bytes.
 *
 * In a large database, only those keys are listed. When one without an id changes, the values of all keys of its
 * pattern are copied, so that each later change has a known start.
 *
 * A key that has expired stays in the snapshots, because an expiry is not a lost effect.
 */
import { isDeepStrictEqual } from 'node:util';
import { assemble, type Collection, type Lens, SHORT_TTL_SECONDS } from '../collection.ts';
import type { Census } from '../existing/census.ts';
import type { Changes } from '../existing/changes.ts';
import type { Login, Originals, Scope, Store } from '../store.ts';
import { patternOf } from '../wire.ts';
import { CLOCK_SLACK_MS, nameOfKey, READABLE_KEYS_MAX, RedisClient, type Stored } from './client.ts';
import { fieldsWithoutId, RedisCollections, type RedisValue } from './collections.ts';
import { RedisOriginals } from './originals.ts';
import { RedisTracker } from './tracker.ts';

const SMALL_KEYS_MAX = 5000;
const COPIED_KEYS_MAX = 3_000_000;
const READS_MAX = 4;

interface Listed {
  readonly value: RedisValue;
  readonly expiresAtMs: number;
  readonly longestTtlMs: number;
}

export async function open(login: Login): Promise<Store> {
  const client = new RedisClient(login);
  await client.connect();
  return new RedisStore(login.name, client, await RedisTracker.open(client.redis));
}

class RedisStore implements Store {
  readonly #name: string;
  readonly #client: RedisClient;
  readonly #tracker: RedisTracker;
  readonly #collections: RedisCollections;
  readonly #listed = new Map<string, Listed>();
  /** In a large database: the copies of keys that have not changed, and of those that have. */
  readonly #copies = new Map<string, Stored | string>();
  readonly #replaced = new Map<string, RedisValue>();
  readonly #copiedPatterns = new Set<string>();
  /** Keys whose earlier value is unknown. */
  readonly #late = new Set<string>();
  /** Keys that have yet to be read. */
  readonly #changed = new Set<string>();
  #isLarge: boolean | undefined;
  #version: string | undefined;
  #last: Collection[] | undefined;

  constructor(name: string, client: RedisClient, tracker: RedisTracker) {
    this.#name = name;
    this.#client = client;
    this.#tracker = tracker;
    this.#collections = new RedisCollections(name);
  }

  async read(scope: Scope): Promise<Collection[]> {
    if (this.#client.redis.status === 'end') await this.#client.connect();
    // The values belong to one moment if nothing has changed while they were read.
    for (let reads = 0; reads < READS_MAX; reads++) {
      const isCertain = await this.#findChanges(scope);
      if (this.#changed.size === 0) break;
      if (this.#isLarge) await this.#copyPatterns(scope);
      await this.#readChanges(scope, isCertain);
      if (!isCertain && this.#version === undefined) break;
    }
    const values = (): RedisValue[] => [...this.#listed.values()].map(({ value }) => value);
    this.#last ??= this.#collections.of(values(), [...this.#replaced.values()], scope.lens);
    const mayBeWritten = scope.isBlind || scope.targets.some(({ kinds }) => kinds.has('script'));
    if (!this.#isLarge || this.#tracker.isActive) return this.#last;
    const problem = `among over ${READABLE_KEYS_MAX} keys, the user needs CLIENT TRACKING and SUBSCRIBE to find those that a script writes`;
    return [...this.#last, { ...assemble(this.#name, `${this.#name} (other keys)`, {}, []), problem, mayBeWritten }];
  }

  /** Returns whether each key that it found was written. */
  async #findChanges({ targets, lens, phase }: Scope): Promise<boolean> {
    const add = (keys: Iterable<string>): void => {
      for (const key of keys) this.#changed.add(key);
    };
    const tracked = await this.#tracker.take();
    if (tracked !== undefined && this.#isLarge !== undefined) {
      const isSeeded = phase !== 'measuring' && tracked.size > READABLE_KEYS_MAX;
      if (!isSeeded) {
        add(tracked);
        return true;
      }
    }
    const version = await this.#client.version();
    if (tracked === undefined && version !== undefined && version === this.#version) return false;
    this.#version = version;
    if (this.#isLarge === undefined || (!this.#isLarge && phase !== 'measuring'))
      this.#isLarge =
        (await this.#client.redis.dbsize()) > (this.#tracker.isActive ? SMALL_KEYS_MAX : READABLE_KEYS_MAX);
    add(this.#listed.keys());
    for (const { keys } of targets) add([...keys].map((key) => Buffer.from(key).toString('latin1')));
    const isReadable = !this.#isLarge || (await this.#client.redis.dbsize()) <= READABLE_KEYS_MAX;
    if (this.#isLarge && ((phase === 'start' && !isReadable) || !this.#tracker.isActive)) return false;
    for await (const keys of this.#client.scan('*'))
      add(this.#isLarge ? keys.filter((key) => lens.find(nameOfKey(key)).length > 0) : keys);
    if (this.#isLarge && isReadable) this.#copiedPatterns.add('*');
    // Writes have been missed, as in a database that was opened late, or after FLUSHDB.
    this.#copies.clear();
    for (const pattern of this.#copiedPatterns) await this.#copy(pattern);
    return false;
  }

  async #copyPatterns({ lens }: Scope): Promise<void> {
    const isReadable = (await this.#client.redis.dbsize()) <= READABLE_KEYS_MAX;
    const patterns = new Set<string>();
    for (const key of this.#changed) {
      const name = nameOfKey(key);
      if (this.#listed.has(key) || this.#copies.has(key) || lens.find(name).length > 0) continue;
      const pattern = isReadable || name.includes('\uFFFD') ? '*' : patternOf(name, lens);
      const isCopied = this.#copiedPatterns.has(pattern) || this.#copiedPatterns.has('*');
      if (!isCopied || this.#copies.size >= COPIED_KEYS_MAX) this.#late.add(key);
      if (!isCopied) patterns.add(pattern);
    }
    for (const pattern of patterns) {
      if (pattern.includes('*')) await this.#copy(pattern);
      this.#copiedPatterns.add(pattern);
    }
  }

  async #copy(pattern: string): Promise<void> {
    const isKnown = (key: string): boolean => this.#listed.has(key) || this.#changed.has(key) || this.#copies.has(key);
    for await (const keys of this.#client.scan(pattern)) {
      if (this.#copies.size >= COPIED_KEYS_MAX) return;
      for (const [key, copy] of await this.#client.copy(keys.filter((each) => !isKnown(each))))
        this.#copies.set(key, copy);
    }
  }

  async #readChanges({ lens, targets, phase }: Scope, isCertain: boolean): Promise<void> {
    const isNamed = (key: string): boolean => targets.some(({ keys }) => keys.has(nameOfKey(key)));
    const found = await this.#client.read([...this.#changed], (key, type) => {
      // The size of a hash or a sorted set does not show an increment.
      if (/hash|zset/.test(type)) return phase !== 'start';
      return phase === 'measuring' && Array.isArray(this.#listed.get(key)?.value.content);
    });
    const now = Date.now();
    for (const key of this.#changed) {
      const [old, stored] = [this.#listed.get(key), found.get(key)];
      const longestTtlMs = Math.max(old?.longestTtlMs ?? 0, stored?.ttlMs ?? 0);
      // The TTL has run for a moment when it is first seen.
      const isShortLived = (stored?.ttlMs ?? -1) >= 0 && longestTtlMs < (SHORT_TTL_SECONDS - 30) * 1000;
      this.#replace(key, isShortLived, stored !== undefined || isNamed(key));
      if (stored === undefined) {
        if (old !== undefined && old.expiresAtMs > now + CLOCK_SLACK_MS) this.#listed.delete(key);
        continue;
      }
      const { type, content, ttlMs, isLarge } = stored;
      const isSetUp = isLarge && /hash|zset/.test(type) && Array.isArray(content) && phase !== 'measuring';
      const value: RedisValue = {
        ...{ key: nameOfKey(key), type, content, isShortLived },
        isLate: this.#late.has(key),
        writes: typeof content === 'number' ? (old?.value.writes ?? 0) + Number(isCertain) : 0,
        original: old?.value.original ?? (isSetUp ? fieldsWithoutId(content as Buffer[], lens) : undefined),
      };
      const expiresAtMs = ttlMs < 0 ? Number.POSITIVE_INFINITY : now + ttlMs;
      this.#listed.set(key, {
        value: !isCertain && isDeepStrictEqual(value, old?.value) ? old!.value : value,
        expiresAtMs,
        longestTtlMs,
      });
    }
    this.#changed.clear();
    this.#last = undefined;
  }

  /** @param isWritten False for a key that has disappeared without a request, which has most likely expired. */
  #replace(key: string, isShortLived: boolean, isWritten: boolean): void {
    const copy = this.#copies.get(key);
    if (!this.#copies.delete(key) || !isWritten) return;
    const { type, content } =
      typeof copy === 'string' ? { type: 'string', content: Buffer.from(copy, 'latin1') } : copy!;
    if (typeof content === 'number') this.#late.add(key);
    else this.#replaced.set(key, { key: nameOfKey(key), type, content, isShortLived, isLate: false, writes: 0 });
  }

  async survey(census: Census): Promise<void> {
    for (const key of this.#copies.keys()) census.add(key);
    if (this.#isLarge) census.isComplete = false;
  }

  async otherDatabases(): Promise<string[]> {
    const { redis } = this.#client;
    const withKeys = (await redis.info('keyspace')).match(/(?<=^db)\d+/gm) ?? [];
    return withKeys.filter((each) => each !== String(redis.options.db));
  }

  originals(lens: Lens, changes: Changes): Promise<Originals> {
    return new RedisOriginals({
      store: this.#name,
      client: this.#client,
      tracker: this.#tracker,
      lens,
      changes,
    }).open();
  }

  async close(): Promise<void> {
    this.#tracker.close();
    if (this.#client.redis.status !== 'end') this.#client.redis.disconnect();
  }
}
