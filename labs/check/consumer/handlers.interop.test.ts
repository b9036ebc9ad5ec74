/** Handlers that probe `checkConsumer` on real PostgreSQL and Redis servers. */
import { Redis } from 'ioredis';
import pg from 'pg';
import { afterAll, beforeAll, describe } from 'vitest';
import { type PostgresServer, startPostgres, whyNoPostgres } from '../../kit/postgres-server.ts';
import { type RedisServer, startRedis, whyNoRedis } from '../../kit/test/redis-server.ts';
import type { Handler } from './handler.ts';
import { CLEAR, FIND, MARK, orders, PAY, probe, SCHEMA } from './test/probe.ts';

const [noPostgres, noRedis] = [whyNoPostgres(), whyNoRedis()];
for (const reason of [noPostgres, noRedis]) if (reason !== null) console.warn(`skipped: ${reason}`);

describe.skipIf(noPostgres !== null)('checkConsumer() on PostgreSQL', () => {
  let server: PostgresServer;
  let pool: pg.Pool;
  let shared: pg.Client;
  beforeAll(async () => {
    server = await startPostgres();
    pool = new pg.Pool({ connectionString: server.url, max: 4 });
    shared = new pg.Client({ connectionString: server.url });
    await shared.connect();
    await pool.query(SCHEMA);
  });
  afterAll(async () => {
    pool.on('error', () => {});
    await Promise.all([pool.end(), shared.end()]);
    await server.stop();
  });
  const transact = async (client: pg.ClientBase, guard: string, isNew: number, id: string): Promise<void> => {
    await client.query('BEGIN');
    try {
      if ((await client.query(guard, [id])).rowCount === isNew) await client.query(PAY, [id]);
      await client.query('COMMIT');
    } catch (error) {
      await client.query('ROLLBACK');
      throw error;
    }
  };
  const pooled =
    (guard: string, isNew: number): Handler =>
    async ({ value }, { instrument }) => {
      const client = await instrument(pool).connect();
      await transact(client, guard, isNew, value).finally(() => client.release());
    };

  probe(
    () => ({
      effects: async () => (await pool.query('SELECT id FROM payments')).rows.map(({ id }) => id),
      reset: () => pool.query(CLEAR),
      records: orders(1),
      runs: 90,
    }),
    [
      ['a transaction on a pool', 'pass', '', pooled(MARK, 1)],
      [
        'a transaction on one client',
        'pass',
        '',
        ({ value }, { instrument }) => transact(instrument(shared), MARK, 1, value),
      ],
      ['a lookup in a read-committed transaction', 'duplicated', 'member 1 pauses', pooled(FIND, 0)],
    ],
  );
});

describe.skipIf(noRedis !== null)('checkConsumer() on Redis', () => {
  let server: RedisServer;
  let redis: Redis;
  beforeAll(async () => {
    server = await startRedis();
    redis = new Redis(server.url);
  });
  afterAll(async () => {
    redis.disconnect();
    await server.stop();
  });

  probe(
    () => ({ effects: () => redis.hvals('payments'), reset: () => redis.flushall(), records: orders(2), runs: 150 }),
    [
      [
        'an idempotent MULTI',
        'pass',
        '',
        ({ value }, { instrument }) =>
          instrument(redis).multi().hset('payments', value, value).sadd('seen', value).exec(),
      ],
      [
        'SET NX followed by the write',
        'lost',
        'crashes after set',
        async ({ value }, { instrument }) =>
          (await instrument(redis).set(value, 1, 'NX')) && instrument(redis).hset('payments', value, value),
      ],
    ],
  );
});
