import pg from 'pg';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { type PostgresServer, startPostgres, whyNoPostgres } from '../../../../kit/postgres-server.ts';
import { errorOf, proxied } from '../../rig/test/proxied.ts';

const FIELDS = ['code', 'severity', 'message', 'routine'];
const update = (key: number): string => `UPDATE t SET v = 'x' WHERE k = ${key}`;

describe.skipIf(whyNoPostgres() !== null).for(['simple', 'extended'])('PostgreSQL, %s queries', (queryMode) => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await startPostgres();
  });
  afterAll(() => server.stop());

  async function connect(url: string): Promise<pg.Client> {
    const client = new pg.Client(url).on('error', () => {});
    await client.connect();
    onTestFinished(() => client.end());
    return client;
  }

  async function open() {
    const rig = await proxied(server.url);
    const [client, other] = [await connect(rig.url), await connect(server.url)];
    await other.query('DROP TABLE IF EXISTS t; CREATE TABLE t (k int, v text); INSERT INTO t VALUES (1), (2)');
    const query = (text: string) => client.query({ text, queryMode } as pg.QueryConfig);
    const count = async () => (await client.query(`SELECT FROM t WHERE v = '${rig.id}'`)).rowCount;
    return { ...rig, client, other, query, count, insert: `INSERT INTO t VALUES (3, '${rig.id}')` };
  }

  const conditions: [string, string, (client: pg.Client, other: pg.Client) => Promise<unknown>][] = [
    ['read-only', update(1), (client) => client.query('SET TRANSACTION READ ONLY')],
    ['no-table', update(1), (client) => client.query('ALTER TABLE t RENAME TO old')],
    ['serialization-failure', update(1), (_, other) => other.query(update(1))],
    ['statement-timeout', 'SELECT pg_sleep(60)', (client) => client.query('SET LOCAL statement_timeout = 100')],
    [
      'serialization-failure',
      'COMMIT',
      async (client, other) => {
        await client.query('TABLE t');
        await other.query(`BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE t; ${update(1)}; COMMIT`);
      },
    ],
    [
      'deadlock',
      update(1),
      async (client, other) => {
        await client.query(`SET deadlock_timeout = 1; ${update(2)}`);
        void other.query(`SET deadlock_timeout = '1h'; ${update(1)}; ${update(2)}`).catch(() => {});
        await expect.poll(async () => (await client.query('SELECT FROM pg_locks WHERE NOT granted')).rowCount).toBe(1);
      },
    ],
  ];

  test.for(conditions)('an injected %s at %s equals the real one', async ([name, statement, cause]) => {
    const { client, other, query, insert, count, failNext, message, requests } = await open();
    const observe = async (prepare: () => unknown): Promise<unknown[]> => {
      await client.query(`BEGIN ISOLATION LEVEL SERIALIZABLE; ${insert}`);
      await prepare();
      const error = await errorOf(query(statement), ...FIELDS);
      const next = await query('SELECT 1').then(
        () => 'usable',
        ({ code }) => code,
      );
      const { outcome, isError } = requests().at(-1)!;
      return [error, next, outcome, isError, (await query('COMMIT')).command, await count()];
    };
    expect(await observe(() => failNext(name))).toEqual(await observe(() => cause(client, other)));
    expect(message.writes).toEqual([]);
  });

  test('a routine, a CTE and a transaction in one request get the error of a read-only server', async () => {
    const { client, other, id, query, insert, count, failNext } = await open();
    await other.query(`CREATE OR REPLACE PROCEDURE p() LANGUAGE sql AS $$${insert}$$;
      CREATE OR REPLACE FUNCTION f() RETURNS void LANGUAGE sql AS $$${insert}$$`);
    const statements = ['CALL p()', 'SELECT f()', `WITH w AS (${insert} RETURNING k) SELECT k FROM w`];
    for (const statement of [...statements, ...(queryMode === 'simple' ? [`BEGIN; ${insert}; COMMIT`] : [])]) {
      failNext('read-only');
      await expect(query(`${statement} -- ${id}`)).rejects.toMatchObject({ code: '25006' });
      await client.query('ROLLBACK');
    }
    expect(await count()).toBe(0);
  });

  test('a savepoint and a named statement outlast 30 errors', async () => {
    const { client, query, insert, count, failNext } = await open();
    const attempt = () =>
      client.query(queryMode === 'simple' ? { text: `SELECT ';'; ${insert}; ${insert}` } : { name: 'a', text: insert });
    await client.query(`BEGIN; ${insert}; SAVEPOINT s`);
    for (let attempts = 0; attempts < 30; attempts++) {
      failNext('deadlock');
      await expect(attempt()).rejects.toMatchObject({ code: '40P01' });
      await query('ROLLBACK TO s');
    }
    await attempt();
    await query('COMMIT');
    expect(await count()).toBe(queryMode === 'simple' ? 3 : 2);
  });
});
