/** Reads which keys of one Redis database could be queues, and whether tasks wait in them. Keys are in latin1. */
import type { Login } from '../store.ts';
import { RedisClient } from './client.ts';
import { QUEUE_TYPES } from './takes.ts';

const QUEUES_MAX = 200_000;
const SCAN_COUNT = 10_000;

/** The type of each key. */
type Listing = ReadonlyMap<string, string>;

export class RedisQueues {
  /** Those at the start. Undefined if there are too many, the user may not scan, or the server is older than Redis 6. */
  existing: Listing | undefined;
  /** Why they are unknown, if the reason is not their number or the server's version. */
  listingError: Error | undefined;
  readonly #client: RedisClient;
  #connecting: Promise<void> | undefined;

  private constructor(client: RedisClient) {
    this.#client = client;
  }

  static async open(login: Login): Promise<RedisQueues> {
    const queues = new RedisQueues(new RedisClient(login));
    await queues.#client.connect();
    queues.existing = await queues.#list(QUEUE_TYPES).catch(({ message }: Error) => {
      if (!/^ERR syntax error/.test(message))
        queues.listingError = new Error(`mqlab needs SCAN to find the queues that a script may take from (${message})`);
      return undefined;
    });
    return queues;
  }

  /** The lists that there are now, if the database is small enough to ask that for each request. */
  async currentLists(): Promise<Listing | undefined> {
    return this.existing && (await this.#call<number>('DBSIZE')) <= SCAN_COUNT ? this.#list(['list']) : undefined;
  }

  /** Some of the entries that a worker would get. They include the oldest, at whichever end that is. */
  async waitingIn(name: string, group: string | undefined): Promise<string[]> {
    const key = Buffer.from(name, 'latin1');
    const type = String(await this.#call('TYPE', key));
    let entries: unknown[] = [];
    if (type === 'set') entries = await this.#call('SRANDMEMBER', key, 2);
    else if (type === 'stream') entries = await this.#waitingInStream(key, group);
    else if (type === 'list' || type === 'zset')
      for (const at of [0, -1]) entries.push(...(await this.#call(type === 'list' ? 'LRANGE' : 'ZRANGE', key, at, at)));
    return entries.map(String);
  }

  close(): void {
    if (this.#client.redis.status !== 'end') this.#client.redis.disconnect();
  }

  /** A stream keeps the entries that a group has acknowledged. */
  async #waitingInStream(key: Buffer, group: string | undefined): Promise<unknown[]> {
    const from = (id: unknown): Promise<unknown[][]> => this.#call('XRANGE', key, String(id), '+', 'COUNT', 2);
    const groups = await this.#call<Buffer[][]>('XINFO', 'GROUPS', key);
    const fields = groups.find(([, name]) => name!.toString('latin1') === group);
    if (fields === undefined) return from('-');
    const last = String(fields[fields.map(String).lastIndexOf('last-delivered-id') + 1]);
    const [, firstPending] = await this.#call('XPENDING', key, fields[1]!);
    const undelivered = (await from(last)).filter(([id]) => String(id) !== last);
    return [...undelivered, ...(firstPending ? (await from(firstPending)).slice(0, 1) : [])];
  }

  async #list(types: readonly string[]): Promise<Listing | undefined> {
    const found = new Map<string, string>();
    for (const type of types) {
      let cursor = '0';
      do {
        const [next, keys] = await this.#call<[Buffer, Buffer[]]>('SCAN', cursor, 'COUNT', SCAN_COUNT, 'TYPE', type);
        for (const key of keys) found.set(key.toString('latin1'), type);
        if (found.size > QUEUES_MAX) return undefined;
        cursor = String(next);
      } while (cursor !== '0');
    }
    return found;
  }

  async #call<Reply = unknown[]>(command: string, ...args: (Buffer | string | number)[]): Promise<Reply> {
    if (this.#client.redis.status === 'end') this.#connecting = this.#client.connect();
    await this.#connecting;
    return this.#client.redis.callBuffer(command, args) as Promise<Reply>;
  }
}
