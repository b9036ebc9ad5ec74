/** The read commands that mqlab sends to Redis. Keys are in latin1, which keeps their bytes. */
import { Redis } from 'ioredis';
import { textOfBytes } from '../../protocols/text.ts';
import { CONNECT_TIMEOUT_MS, LARGE_ROWS, type Login, READ_TIMEOUT_MS, TableError } from '../store.ts';

type Command = readonly [name: string, key: string, ...args: (string | Buffer)[]];

export interface Stored {
  readonly type: string;
  /** The response to the command that reads it whole, or only the number of its elements. */
  readonly content: unknown;
  readonly isLarge: boolean;
  /** Negative if it does not expire. */
  readonly ttlMs: number;
}

/** A TTL is relative, so the time at which it ends is known only within a round trip. */
export interface Expiry {
  readonly earliestMs: number;
  readonly latestMs: number;
}

export const WHOLE_KEY = Symbol('key');

export interface KeyState extends Pick<Stored, 'type' | 'content'> {
  /** Those of a hash, in latin1. */
  readonly fields: readonly string[];
  /** Of the key and of its fields, if they expire. */
  readonly expiries: Map<string | typeof WHOLE_KEY, Expiry>;
  /** The consumer groups of a stream, each with its position. */
  readonly groups: string[];
}

/** A database of this size can still be read whole. */
export const READABLE_KEYS_MAX = 100_000;
export const CLOCK_SLACK_MS = 20;
/** By type: the command that counts the elements, and the one that reads them with its arguments. */
const COMMANDS: Readonly<Record<string, readonly [string | null, string, ...string[]]>> = {
  string: [null, 'get'],
  'ReJSON-RL': [null, 'JSON.GET'],
  hash: ['hlen', 'HGETALL'],
  set: ['scard', 'smembers'],
  zset: ['zcard', 'zrange', '0', '-1', 'WITHSCORES'],
  list: ['llen', 'lrange', '0', '-1'],
  stream: ['xlen', 'xrange', '-', '+'],
};
const SCAN_COUNT = 10_000;
const NO_SUCH_KEY = -2;

export class RedisClient {
  readonly redis: Redis;
  #mayUseMulti = true;
  #error: Error | undefined;

  constructor({ host, port, user, password, database, tls }: Login) {
    this.redis = new Redis({
      ...{ host, port, username: user, password, tls },
      ...{ lazyConnect: true, enableReadyCheck: false, disableClientInfo: true, retryStrategy: () => null },
      protocol: 2,
      db: Number(database ?? 0) || 0,
      connectTimeout: CONNECT_TIMEOUT_MS,
      commandTimeout: READ_TIMEOUT_MS,
    }).on('error', (error: Error) => (this.#error = error));
  }

  async connect(): Promise<void> {
    try {
      await this.redis.connect();
      await this.redis.dbsize();
      // A failed SELECT is only reported as an event.
      if (this.#error !== undefined) throw this.#error;
      this.#mayUseMulti = await this.redis
        .multi()
        .exec()
        .then(
          () => true,
          () => false,
        );
    } catch (error) {
      this.redis.disconnect();
      throw this.#error ?? error;
    } finally {
      this.#error = undefined;
    }
  }

  /** Changes with each write to the server. Undefined if the user may not run INFO. */
  async version(): Promise<string | undefined> {
    const info = await this.redis.info().catch(() => '');
    if (/^cluster_enabled:1/m.test(info)) throw new Error('a Redis Cluster cannot be read');
    return info.match(/^(rdb_changes_since_last_save|rdb_last_save_time|rdb_saves|run_id):.*/gm)?.join();
  }

  /** @param pattern `*` is its only special character. */
  async *scan(pattern: string): AsyncIterable<string[]> {
    const escaped = pattern.replace(/[?[\]\\]/g, '\\$&');
    let cursor = '0';
    do {
      const [next, keys] = await this.redis.scanBuffer(cursor, 'MATCH', escaped, 'COUNT', SCAN_COUNT);
      cursor = next.toString();
      yield keys.map((key) => key.toString('latin1'));
    } while (cursor !== '0');
  }

  /**
   * Reads those of the keys that exist, in one MULTI block if the user may open one.
   * @param readsWhole Whether to read the elements of a large key.
   */
  async read(
    keys: readonly string[],
    readsWhole: (key: string, type: string) => boolean,
  ): Promise<Map<string, Stored>> {
    const types = await this.#run(keys.map((key) => ['type', key]));
    const present = keys.map((key, at) => ({ key, type: String(types[at]) })).filter(({ type }) => type !== 'none');
    const counted = present.filter(({ type }) => COMMANDS[type]?.[0]);
    const sizes = await this.#run(counted.map(({ key, type }) => [COMMANDS[type]![0]!, key]));
    const large = new Set(counted.filter((_, at) => Number(sizes[at]) > LARGE_ROWS).map(({ key }) => key));
    const commands = present.flatMap(({ key, type }): Command[] => {
      const [count, read, ...args] = COMMANDS[type] ?? [null, 'dump'];
      return [large.has(key) && !readsWhole(key, type) ? [count!, key] : [read, key, ...args], ['pttl', key]];
    });
    const results = await this.#run(commands, this.#mayUseMulti);
    const found = new Map<string, Stored>();
    for (const [at, { key, type }] of present.entries()) {
      const [content, ttlMs] = [results[2 * at], Number(results[2 * at + 1])];
      if (content !== null && ttlMs !== NO_SUCH_KEY) found.set(key, { type, content, ttlMs, isLarge: large.has(key) });
    }
    return found;
  }

  /** The whole state of those of the keys that exist. The elements of a large key are only counted. */
  async statesOf(keys: readonly string[]): Promise<Map<string, KeyState>> {
    const beganMs = Date.now();
    const expiryOf = (ttlMs: number): Expiry => ({
      earliestMs: beganMs + ttlMs - CLOCK_SLACK_MS,
      latestMs: Date.now() + ttlMs + CLOCK_SLACK_MS,
    });
    const states = new Map<string, KeyState>();
    for (const [key, { type, content, ttlMs }] of await this.read(keys, () => false)) {
      const flat: Buffer[] = type === 'hash' && Array.isArray(content) ? content : [];
      const fields = flat.flatMap((each, at) => (at % 2 ? [] : each.toString('latin1')));
      const expiries: KeyState['expiries'] = new Map(ttlMs < 0 ? [] : [[WHOLE_KEY, expiryOf(ttlMs)]]);
      states.set(key, { type, content, fields, expiries, groups: [] });
    }

    const hashes = [...states].filter(([, { fields }]) => fields.length > 0);
    const ttls = await this.#runIfKnown<number[]>(
      hashes.map(([key, { fields }]) => ['HPTTL', key, 'FIELDS', String(fields.length), ...fields.map(bytesOf)]),
    );
    for (const [at, [, { fields, expiries }]] of hashes.entries())
      for (const [index, ttlMs] of ttls[at]?.entries() ?? [])
        if (ttlMs >= 0) expiries.set(fields[index]!, expiryOf(ttlMs));

    const streams = [...states].filter(([, { type }]) => type === 'stream');
    const infos = await this.#runIfKnown<unknown[][]>(streams.map(([key]) => ['XINFO', 'GROUPS', bytesOf(key)]));
    for (const [at, [, { groups }]] of streams.entries())
      for (const [, name, , , , pending, , lastId] of infos[at] ?? []) groups.push(`${name} ${pending} ${lastId}`);
    return states;
  }

  /** Returns nothing if the server is too old for the command. */
  async #runIfKnown<T>(commands: readonly Command[]): Promise<(T | null)[]> {
    try {
      return [...(await this.#run(commands.slice(0, 1))), ...(await this.#run(commands.slice(1)))] as T[];
    } catch (error) {
      if (/unknown command/i.test(String(error))) return [];
      throw error;
    }
  }

  /** Reads many keys quickly. A string is returned in latin1, which takes the least memory. */
  async copy(keys: readonly string[]): Promise<Map<string, Stored | string>> {
    const strings = keys.length === 0 ? [] : await this.redis.mgetBuffer(keys.map(bytesOf));
    const copies: Map<string, Stored | string> = await this.read(
      keys.filter((_, at) => strings[at] === null),
      () => false,
    );
    for (const [at, value] of strings.entries()) if (value !== null) copies.set(keys[at]!, value.toString('latin1'));
    return copies;
  }

  /** The response for a key whose type has changed meanwhile is null. */
  async #run(commands: readonly Command[], isAtomic = false): Promise<unknown[]> {
    if (commands.length === 0) return [];
    const pipeline = this.redis.pipeline();
    if (isAtomic) pipeline.callBuffer('multi', []);
    for (const [name, key, ...args] of commands) pipeline.callBuffer(name, [bytesOf(key), ...args]);
    if (isAtomic) pipeline.callBuffer('EXEC', []);
    const checked = (result: unknown, at: number): unknown => {
      if (!(result instanceof Error)) return result;
      if (result.message.startsWith('WRONGTYPE')) return null;
      throw new TableError(nameOfKey(commands[at]?.[1] ?? 'MULTI'), result);
    };
    const results = (await pipeline.exec())!.map(([error, value], at) =>
      checked(error ?? value, at - Number(isAtomic)),
    );
    return isAtomic ? (results.at(-1) as unknown[]).map(checked) : results;
  }
}

function bytesOf(key: string): Buffer {
  return Buffer.from(key, 'latin1');
}

export function nameOfKey(key: string): string {
  return /^[ -~]*$/.test(key) ? key : textOfBytes(bytesOf(key));
}
