/** One contract for the embedded stores and the real ones; those are skipped, with the reason, where they are not installed. */
import { Redis } from 'ioredis';
import pg from 'pg';
import { afterAll, describe, expect, test } from 'vitest';
import { type PostgresServer, startPostgres, whyNoPostgres } from '../test/postgres-server.ts';
import { type RedisServer, startRedis, whyNoRedis } from '../test/redis-server.ts';
import { EmbeddedDatabase } from './embedded-database.ts';
import { EmbeddedRedis } from './embedded-redis.ts';
import { openPostgres } from './postgres.ts';
import { openRedis } from './redis.ts';
import { type DatabaseServer, inTransaction, type KeyValueServer } from './store.ts';

const TABLES = ['CREATE TABLE ids (id TEXT PRIMARY KEY, times INTEGER NOT NULL)'];
const ADD = 'INSERT INTO ids (id, times) VALUES ($1, $2) ON CONFLICT (id) DO NOTHING';
const COUNT = 'SELECT CAST(count(*) AS INTEGER) AS rows FROM ids';

const redisServers: RedisServer[] = [];
afterAll(() => Promise.all(redisServers.map((server) => server.stop())));

async function newRedisUrl(): Promise<string> {
  const server = await startRedis();
  redisServers.push(server);
  return server.url;
}

const noRedis = whyNoRedis();
const noPostgres = whyNoPostgres();
let postgres: Promise<PostgresServer> | undefined;
afterAll(async () => (await postgres)?.stop());

async function postgresWith(settings: string): Promise<DatabaseServer> {
  const { url } = await (postgres ??= startPostgres());
  return openPostgres(`${url}?options=${encodeURIComponent(settings)}`, `mqlab_test_${opened++}`, TABLES);
}
let opened = 0;
const REPEATABLE_READ = '-c default_transaction_isolation=repeatable\\ read';
for (const reason of [noRedis, noPostgres]) if (reason !== null) console.warn(`skipped: ${reason}`);

const databases: readonly [string, string | null, () => Promise<DatabaseServer>][] = [
  ['SQLite', null, async () => new EmbeddedDatabase(TABLES)],
  ['PostgreSQL, read committed', noPostgres, () => postgresWith('')],
  ['PostgreSQL, repeatable read', noPostgres, () => postgresWith(REPEATABLE_READ)],
];

describe.each(databases)('%s', (_name, skipped, open) => {
  test.skipIf(skipped !== null)(
    'a transaction is there whole or not at all, also when its connection breaks',
    async () => {
      const server = await open();
      const [one, two] = await Promise.all([server.connect(), server.connect()]);
      await inTransaction(one, async (transaction) => {
        expect((await transaction.query(ADD, ['a', 1])).changes).toBe(1);
        expect((await transaction.query(ADD, ['a', 1])).changes).toBe(0);
      });
      await expect(
        inTransaction(one, async (transaction) => {
          await transaction.query(ADD, ['b', 1]);
          throw new Error('oops');
        }),
      ).rejects.toThrow('oops');
      await one.begin();
      await one.query(ADD, ['c', 1]);
      // The other one wants the same id, and waits until it is known what becomes of it.
      const waiting = two.query(ADD, ['c', 2]);
      one.disconnect();
      expect((await waiting).changes).toBe(1);
      expect((await two.query(COUNT)).rows).toEqual([{ rows: 2 }]);
      two.disconnect();
      await server.close();
    },
  );
});

describe.each(databases)('%s', (_name, skipped, open) => {
  test.skipIf(skipped !== null)(
    'of two transactions with one id, one inserts it and the other one sees that',
    async () => {
      const server = await open();
      const [one, two] = await Promise.all([server.connect(), server.connect()]);
      let insideTwo = 0;
      let second: Promise<number> | undefined;
      const first = await inTransaction(one, async (transaction) => {
        const { changes } = await transaction.query(ADD, ['a', 1]);
        // Its snapshot is older than the commit of the first, and its insert waits for that.
        second = inTransaction(two, async (other) => {
          insideTwo++;
          await other.query(COUNT);
          return (await other.query(ADD, ['a', 2])).changes;
        });
        await new Promise((go) => setTimeout(go, 50));
        return changes;
      });
      expect([first, await second]).toEqual([1, 0]);
      expect(insideTwo).toBe(_name.endsWith('repeatable read') ? 2 : 1);
      one.disconnect();
      two.disconnect();
      await server.close();
    },
  );
});

let nowMs = 0;
const keyValues: readonly [string, string | null, () => Promise<KeyValueServer>, (ms: number) => Promise<void>][] = [
  ['embedded', null, async () => new EmbeddedRedis({ monotonic: () => nowMs }), async (ms) => void (nowMs += ms)],
  [
    'Redis',
    noRedis,
    async () => openRedis(await newRedisUrl(), 'test:'),
    (ms) => new Promise((go) => setTimeout(go, ms)),
  ],
];

describe.each(keyValues)('%s', (_name, skipped, open, wait) => {
  test.skipIf(skipped !== null)('SET, NX, PX, RPUSH and SET if newer', async () => {
    const server = await open();
    const session = await server.connect();
    expect(await session.get('a')).toBeNull();
    expect(await session.set('a', '1', { onlyIfAbsent: true, expireMs: 400 })).toBe(true);
    expect(await session.set('a', '2', { onlyIfAbsent: true })).toBe(false);
    expect(await session.get('a')).toBe('1');
    await wait(450);
    expect(await session.get('a')).toBeNull();
    expect(await session.set('a', '3', { expireMs: 400 })).toBe(true);
    // A plain SET takes the expiry away.
    expect(await session.set('a', '4')).toBe(true);
    await wait(450);
    expect(await session.get('a')).toBe('4');

    expect(await session.append('list', 'x')).toBe(1);
    expect(await session.append('list', 'x')).toBe(2);
    expect(await session.list('list')).toEqual(['x', 'x']);

    expect(await session.setIfNewer('newest:k', 9, 'v9')).toBe(true);
    expect(await session.setIfNewer('newest:k', 10, 'v10')).toBe(true);
    expect(await session.setIfNewer('newest:k', 9, 'v9')).toBe(false);
    expect(await session.setIfNewer('newest:k', 10, 'again')).toBe(false);
    expect(await session.get('newest:k')).toBe('v10');
    session.disconnect();
    await server.close();
  });
});

test.skipIf(noRedis !== null)(
  'Redis: deletes only the keys that the run wrote, and rejects a prefix in use',
  async () => {
    const url = await newRedisUrl();
    const user = new Redis(url);
    await user.mset('orders', '1', 'run:theirs', '2');
    const server = await openRedis(url, 'run:');
    await expect(openRedis(url, 'run:')).rejects.toThrow('The Redis key prefix run: is in use');
    const session = await server.connect();
    await Promise.all([
      session.set('orders', 'x'),
      session.append('list', 'x'),
      session.setIfNewer('newest:k', 1, 'x'),
    ]);
    await server.close();
    await expect(session.set('late', 'x')).rejects.toThrow();
    expect((await user.keys('*')).sort()).toEqual(['orders', 'run:theirs']);
    expect(await user.get('orders')).toBe('1');
    user.disconnect();
  },
);

test.skipIf(noPostgres !== null)(
  'PostgreSQL: drops only a schema that the run created, also after an error',
  async () => {
    const { url } = await (postgres ??= startPostgres());
    const user = new pg.Client({ connectionString: url });
    await user.connect();
    await user.query('CREATE SCHEMA own_user; CREATE TABLE own_user.ids AS SELECT 1; CREATE TABLE ids AS SELECT 1');
    await expect(openPostgres(url, 'own_user', TABLES)).rejects.toThrow('already exists');
    await expect(openPostgres(url, 'own_broken', ['CREATE NONSENSE'])).rejects.toThrow('syntax error');
    const server = await openPostgres(url, 'own_run', TABLES);
    const session = await server.connect();
    await session.begin();
    await session.query(ADD, ['a', 1]);
    await server.close();
    const { rows } = await user.query("SELECT nspname FROM pg_namespace WHERE nspname LIKE 'own%'");
    expect(rows).toEqual([{ nspname: 'own_user' }]);
    expect((await user.query('SELECT * FROM own_user.ids UNION ALL SELECT * FROM public.ids')).rowCount).toBe(2);
    await user.end();
  },
);
