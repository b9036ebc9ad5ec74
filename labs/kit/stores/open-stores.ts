/**
 * Opens the stores of one run. They are embedded unless the user supplied PostgreSQL or Redis.
 *
 * The simulator always uses the embedded stores, because a real server cannot follow simulated time.
 */
import type { Clock } from '@mqlab/core/ports/clock.ts';
import type { TargetKind } from '../../kit/targets/target.ts';
import { EmbeddedDatabase } from './embedded-database.ts';
import { EmbeddedRedis } from './embedded-redis.ts';
import type { DatabaseServer, KeyValueServer } from './store.ts';

export interface OpenStores {
  readonly database: DatabaseServer;
  readonly redis: KeyValueServer;
}

/** A name for the schema and the key prefix of one run. Runs on many machines may share a server. */
export function uniqueStoreName(): string {
  return `mqlab_${crypto.randomUUID().replaceAll('-', '')}`;
}

export async function openStores(
  target: TargetKind,
  clock: Pick<Clock, 'monotonic'>,
  tables: readonly string[],
  options: Readonly<Record<string, string>>,
): Promise<OpenStores> {
  const { postgres, redis } = target === 'sim' ? {} : (options as { postgres?: string; redis?: string });
  const name = postgres === undefined && redis === undefined ? '' : uniqueStoreName();
  const database =
    postgres === undefined
      ? new EmbeddedDatabase(tables)
      : await (await import('./postgres.ts')).openPostgres(postgres, name, tables);
  try {
    const keyValue =
      redis === undefined ? new EmbeddedRedis(clock) : await (await import('./redis.ts')).openRedis(redis, `${name}:`);
    return { database, redis: keyValue };
  } catch (error) {
    await database.close();
    throw error;
  }
}
