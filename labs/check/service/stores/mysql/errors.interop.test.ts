import { type Connection, createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { type MariadbServer, startMariadb, whyNoMariadb } from '../../../../kit/test/mariadb-server.ts';
import { errorOf, proxied } from '../../rig/test/proxied.ts';

const update = (key: number | '?'): string => `UPDATE t SET v = 'x' WHERE k = ${key}`;

describe.skipIf(whyNoMariadb() !== null)('MySQL', () => {
  let server: MariadbServer;
  beforeAll(async () => {
    server = await startMariadb();
  });
  afterAll(() => server.stop());

  async function connect(uri: string): Promise<Connection> {
    const client = await createConnection({ uri, multipleStatements: true });
    onTestFinished(() => client.destroy());
    return client;
  }

  async function open() {
    const [rig, other] = [await proxied(server.url), await connect(server.url)];
    await other.query(`SET GLOBAL read_only = 0;
      CREATE USER IF NOT EXISTS app@'127.0.0.1'; GRANT ALL ON lab.* TO app@'127.0.0.1';
      CREATE OR REPLACE TABLE t (k int PRIMARY KEY, v text); INSERT INTO t (k) VALUES (1), (2)`);
    const client = await connect(rig.url.replace('root', 'app'));
    const state = async () =>
      (await client.query(`SELECT @@in_transaction AS open, count(*) AS n FROM t WHERE v = '${rig.id}'`))[0];
    return { ...rig, client, other, state, write: `UPDATE t SET v = '${rig.id}' WHERE k = 2` };
  }

  const conditions: [string, (client: Connection, other: Connection) => Promise<unknown>][] = [
    ['read-only', (_, other) => other.query('SET GLOBAL read_only = 1')],
    [
      'lock-wait-timeout',
      (client, other) =>
        Promise.all([client.query('SET innodb_lock_wait_timeout = 0'), other.query(`BEGIN; ${update(1)}`)]),
    ],
    [
      'deadlock',
      async (_, other) => {
        // The smaller transaction is the victim.
        await other.query(`BEGIN; ${update(1)}; INSERT INTO t (k) SELECT seq FROM seq_10_to_50`);
        void other.query(update(2)).catch(() => {});
      },
    ],
  ];

  test.for(conditions)('an injected %s equals the real one', async ([name, cause]) => {
    const { client, other, state, write, failNext, message } = await open();
    const observe = async (isPrepared: boolean, prepare: () => unknown): Promise<unknown[]> => {
      await client.query('ROLLBACK');
      await client.query(`BEGIN; ${write}`);
      await prepare();
      const call = isPrepared ? client.execute(update('?'), [1]) : client.query(update(1));
      return [await errorOf(call, 'errno', 'sqlState'), await state()];
    };
    const injected = [await observe(false, () => failNext(name)), await observe(true, () => failNext(name))];
    const real = await observe(true, () => cause(client, other));
    expect([injected, message.writes]).toEqual([[real, real], []]);
  });

  test('an injected missing table equals the real one', async () => {
    const { client, other, write, failNext } = await open();
    const observe = () => errorOf(client.execute(write), 'errno', 'sqlState', 'message');
    failNext('no-table');
    const injected = await observe();
    await other.query('DROP TABLE t');
    expect(injected).toEqual(await observe());
  });

  test('a deadlock excuses the first message of a transaction without BEGIN', async () => {
    const { client, write, failNext, conversation, message } = await open();
    const second = conversation.messages.next(0);
    conversation.batch.add(second);
    await client.query('SET autocommit = 0');
    await client.query(write);
    failNext('deadlock');
    await errorOf(client.query(write.replace(message.id, second.id)));
    expect([message.hasFailedCall, second.hasFailedCall]).toEqual([true, true]);
  });

  test('a procedure and a transaction in one request get the errors of a write', async () => {
    const { client, other, id, state, write, failNext } = await open();
    await other.query(`CREATE OR REPLACE PROCEDURE p() ${write}`);
    for (const statement of [`CALL p() -- ${id}`, `BEGIN; ${write}; COMMIT`]) {
      for (const [name, errno] of Object.entries({ 'read-only': 1290, deadlock: 1213 })) {
        failNext(name);
        await expect(client.query(statement)).rejects.toMatchObject({ errno });
      }
    }
    expect(await state()).toEqual([{ open: 0, n: 0 }]);
  });

  test('a multi-statement query runs up to the failing statement, 30 times', async () => {
    const { client, state, write, failNext } = await open();
    for (let attempt = 0; attempt < 30; attempt++) {
      failNext(attempt % 2 === 0 ? 'deadlock' : 'lock-wait-timeout');
      await expect(client.query(`BEGIN; ${write}; ${write}`)).rejects.toThrow('try restarting transaction');
      expect(await state()).toEqual([{ open: attempt % 2, n: 0 }]);
    }
  });
});
