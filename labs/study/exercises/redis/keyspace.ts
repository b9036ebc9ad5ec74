/**
 * The part of a Redis server that belongs to one check: the keys with a random prefix.
 *
 * Invariant: no other key is written or deleted. A Lua script can compute any key, so only the server can enforce that.
 * The service therefore runs as a temporary ACL user, and a server that cannot create one is rejected.
 */

import { randomBytes } from 'node:crypto';
import { registerCleanup } from '@mqlab/bench/common/cleanup/cleanups.ts';
import { Journal } from '@mqlab/bench/common/cleanup/journal.ts';
import type { Redis } from 'ioredis';
import { RedisClient } from '../../../check/service/stores/redis/client.ts';
import { openGateway } from './gateway.ts';

export interface Keyspace {
  readonly prefix: string;
  /** For the service. It needs no password, and every database number leads to the same database. */
  readonly url: string;
  /** mqlab's own connection, which has the same restrictions. */
  readonly redis: Redis;
  /** Deletes the user and the keys. It also runs after Ctrl-C. */
  close(): Promise<void>;
}

const COMMANDS = `+@string +@hash +@list +@set +@sortedset +@stream +@bitmap +@hyperloglog +@transaction -@dangerous
  +del +unlink +exists +type +rename +renamenx +expire +pexpire +expireat +pexpireat +persist +ttl +pttl +scan +keys
  +dbsize +eval +evalsha +script|load +script|exists +ping +echo +time +info +wait +client|setname +client|id`.split(
  /\s+/,
);

/** @throws Error with the reason why the server cannot be used. */
export async function openKeyspace(url: string): Promise<Keyspace> {
  const { hostname, port, username, password, pathname } = new URL(url);
  const database = String(Number(pathname.slice(1)));
  const server = {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port || 6379),
    database,
    name: 'Redis',
    tls: undefined,
  };
  const owner = { ...server, user: decodeURIComponent(username), password: decodeURIComponent(password) };
  const user = `mqlab-${randomBytes(5).toString('hex')}`;
  const account = { ...server, user, password: randomBytes(16).toString('hex') };
  const prefix = `${user}:`;
  const asOwner = async (work: (client: RedisClient) => Promise<void>): Promise<void> => {
    const client = new RedisClient(owner);
    await client.connect();
    await work(client).finally(() => client.redis.disconnect());
  };
  const remove = async (client: RedisClient, name = user): Promise<void> => {
    // This also closes the user's connections, so no key appears after the scan.
    await client.redis.call('ACL', 'DELUSER', name);
    for await (const keys of client.scan(`${name}:*`))
      if (keys.length > 0) await client.redis.unlink(keys.map((key) => Buffer.from(key, 'latin1')));
  };

  await asOwner(async ({ redis }) => {
    requireSuitable(await redis.info());
    // The user does not exist yet. This shows that it can be deleted later.
    await redis.call('ACL', 'DELUSER', user);
  });
  const address = `redis://${hostname}:${server.port}/${database}`;
  const journal = await Journal.open(address, 'user', (name) => asOwner((client) => remove(client, name)));
  journal.set('user', user, true);
  const gateway = await openGateway(account);
  const own = new RedisClient(account);
  const cleanup = registerCleanup({
    async run() {
      await created.catch(() => {});
      gateway.close();
      own.redis.disconnect();
      await asOwner(remove);
      journal.set('user', user, false);
      journal.close();
    },
    leftovers: () => `On Redis at ${hostname}:${server.port}, run ACL DELUSER ${user}, and delete the keys ${prefix}*.`,
  });
  const created = asOwner(async ({ redis }) => {
    const allow = (...rules: string[]): Promise<unknown> => redis.call('ACL', 'SETUSER', user, ...rules);
    await allow('on', `>${account.password}`, `~${prefix}*`, ...COMMANDS, `+select|${database}`);
    // Redis 6.0 cannot restrict channels, so it gets no Pub/Sub.
    await allow('resetchannels', `&${prefix}*`, '+@pubsub').catch(() => {});
    await own.connect();
  });
  await created.catch(async (error: unknown) => {
    await cleanup.run();
    throw error;
  });
  return { prefix, url: `redis://127.0.0.1:${gateway.port}`, redis: own.redis, close: cleanup.run };
}

/** The keys with this prefix that have a time to live. */
export async function expiringKeysOf(redis: Redis, prefix: string): Promise<Buffer[]> {
  const expiring: Buffer[] = [];
  for await (const keys of redis.scanBufferStream({ match: `${prefix}*`, count: 1000 }) as AsyncIterable<Buffer[]>) {
    const times = await Promise.all(keys.map((key) => redis.pttl(key)));
    expiring.push(...keys.filter((_, at) => times[at]! >= 0));
  }
  return expiring;
}

function requireSuitable(info: string): void {
  if (/^cluster_enabled:1/m.test(info)) throw new Error('It is a Redis Cluster.');
  if (/^role:slave/m.test(info)) throw new Error('It is a replica.');
  if (/^maxmemory:[1-9]/m.test(info) && !/^maxmemory_policy:noeviction/m.test(info))
    throw new Error('Its maxmemory-policy is not noeviction, so new keys could evict yours.');
}
