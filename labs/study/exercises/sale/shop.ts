/** Redis and the database of each job, as the check reads and stocks them. */
import { dirname } from 'node:path';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { ServiceCheck } from '../../../check/service/options.ts';
import type { Rig } from '../../../check/service/rig/rig.ts';
import { SqliteCopy } from '../../../check/service/stores/sqlite/copy.ts';
import { PLENTIFUL_ITEM } from '../catalog.ts';
import { expiringKeysOf, type Keyspace, openKeyspace } from '../redis/keyspace.ts';
import { startOwnRedis } from '../redis/server.ts';
import { rowsIn } from '../rows.ts';
import type { Lang } from '../text.ts';
import type { Order } from './audit.ts';
import { SALE_WORDS } from './words.ts';

/** The name of the dependency. */
export const REDIS = 'REDIS_URL';
const PLENTY = 1000;
/** By prefix. A fault gets only its rig, and finds the shop through the rig's environment. */
const SHOPS = new Map<string, Shop>();

interface Shop {
  readonly prefix: string;
  offer(item: string, total: number): Promise<void>;
  stocksOf(items: readonly string[]): Promise<(string | null)[]>;
  /** The keys that have a time to live. */
  expiringKeys(): Promise<Buffer[]>;
  expire(keys: readonly Buffer[]): Promise<void>;
  orders(): Promise<readonly (Order & { readonly item: string })[]>;
}

export function shopOf({ settings }: Rig): Shop {
  return SHOPS.get(settings.env!.REDIS_PREFIX!)!;
}

/**
 * Runs a check with the options that lead its service to Redis.
 *
 * @param databases The file of each job.
 * @param url The learner's server. Default: start the installed one.
 * @throws UsageError if Redis cannot be used.
 */
export async function withShops<T>(
  databases: readonly string[],
  url: string | undefined,
  lang: Lang,
  check: (options: ServiceCheck) => Promise<T>,
): Promise<T> {
  const unusable = ({ message }: Error): never => {
    throw new UsageError(`${SALE_WORDS[lang].unusable}\n${message}`);
  };
  const server = url === undefined ? await startOwnRedis(dirname(databases[0]!)).catch(unusable) : undefined;
  const copies = databases.map((file) => new SqliteCopy(file));
  let keyspace: Keyspace | undefined;
  const prefixOf = (job: number | string): string => `${keyspace?.prefix}${job}:`;
  try {
    keyspace = await openKeyspace(url ?? server!.url).catch(unusable);
    const { redis } = keyspace;
    for (const [at, copy] of copies.entries()) {
      const prefix = prefixOf(at + 1);
      SHOPS.set(prefix, {
        prefix,
        async offer(item, total) {
          await redis.mset(`${prefix}stock:${item}`, total, `${prefix}total:${item}`, total).catch(unusable);
        },
        stocksOf: (items) => redis.mget(items.map((item) => `${prefix}stock:${item}`)).catch(unusable),
        expiringKeys: () => expiringKeysOf(redis, prefix).catch(unusable),
        async expire(keys) {
          if (keys.length > 0) await redis.unlink(...keys).catch(unusable);
        },
        orders: () => rowsIn(copy, 'orders', ['id', 'item', 'buyer']),
      });
      await SHOPS.get(prefix)!.offer(PLENTIFUL_ITEM, PLENTY);
    }
    // The engine requires an address for each job. It is the prefix that keeps them apart.
    return await check({
      // The buyers race for the service's port, and a relay into a namespace would put them in a queue.
      isolate: false,
      dependencies: { [REDIS]: `${keyspace.url}/{job}` },
      env: { REDIS_PREFIX: prefixOf('{job}') },
    });
  } finally {
    for (const [at, copy] of copies.entries()) {
      SHOPS.delete(prefixOf(at + 1));
      copy.close();
    }
    // A cleanup that fails says what is left when mqlab exits.
    await keyspace?.close().catch(() => {});
    await server?.close();
  }
}
