import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Connection, type ConnectionOptions, createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { skipped } from '../../../../../core/test/foreign/harness.ts';
import { type MysqlServer, startMysql, whyNoMysql } from '../../../../kit/test/mysql-server.ts';
import { proxied } from '../../rig/test/proxied.ts';
import { open } from './reader.ts';

const UNVERIFIED = { rejectUnauthorized: false };
const missing = whyNoMysql();

describe.skipIf(missing !== null && skipped('the handshake of MySQL', missing))('a stock MySQL', () => {
  let server: MysqlServer;
  let root: Connection;
  beforeAll(async () => {
    server = await startMysql();
    root = await createConnection({ host: '127.0.0.1', port: server.port, user: 'root', multipleStatements: true });
    await root.query('CREATE DATABASE lab; CREATE TABLE lab.t (id longtext)');
  });
  afterAll(() => root.end().finally(() => server.stop()));
  // The server has not cached the password of a new user.
  beforeEach(() =>
    root.query("DROP USER IF EXISTS app; CREATE USER app IDENTIFIED BY 'secret'; GRANT ALL ON lab.* TO app"),
  );

  const pem = (name: string): Buffer => readFileSync(join(server.dataDir, `${name}.pem`));
  const openProxy = () => proxied(`mysql://app:secret@127.0.0.1:${server.port}/lab`);
  const logIn = (tls?: typeof UNVERIFIED): Promise<void> =>
    open({
      name: 'DB',
      host: '127.0.0.1',
      port: server.port,
      user: 'app',
      password: 'secret',
      database: 'lab',
      tls,
    }).then((store) => store.close());

  async function connect(uri: string, options: ConnectionOptions): Promise<Connection> {
    const client = await createConnection({ uri, ...options });
    onTestFinished(() => client.destroy());
    return client.on('error', () => {});
  }

  test.for(['NONE', 'SSL'])("the reader's first login succeeds with REQUIRE %s", async (requirement) => {
    await root.query(`ALTER USER app REQUIRE ${requirement}`);
    await expect(logIn()).resolves.toBeUndefined();
    await expect(logIn({ rejectUnauthorized: true })).rejects.toThrow(/self.signed/);
  });

  test.for([
    ['TLS that the server requires', 'SSL', { ssl: UNVERIFIED }],
    ['compression', 'NONE', { compress: true, allowPublicKeyRetrieval: true }],
    ['TLS and compression', 'NONE', { ssl: UNVERIFIED, compress: true }],
  ] as const)('a client with %s gets an injected deadlock', async ([, requirement, options]) => {
    await root.query(`ALTER USER app REQUIRE ${requirement}`);
    const { url, id, failNext } = await openProxy();
    const client = await connect(url, options);
    failNext('deadlock');
    await expect(client.query('INSERT INTO t VALUES (?)', [id])).rejects.toMatchObject({ errno: 1213 });
    await client.query('INSERT INTO t VALUES (?)', [id]);
    expect((await root.query('SELECT id FROM lab.t WHERE id = ?', [id]))[0]).toEqual([{ id }]);
  });

  test('large packets pass through TLS, and a disconnect releases the locks on the server', async () => {
    const { url, proxy, conversation } = await openProxy();
    const client = await connect(url, { ssl: UNVERIFIED });
    const text = 'x'.repeat(3_000_000);
    expect((await client.execute("SELECT ? AS text, GET_LOCK('a', 0) AS got", [text]))[0]).toEqual([{ text, got: 1 }]);
    proxy.disconnect();
    await expect(client.ping()).rejects.toThrow();
    expect((await root.query("SELECT GET_LOCK('a', 60) AS got"))[0]).toEqual([{ got: 1 }]);
    expect(conversation.traits.encryptedDependencies.size).toBe(0);
  });

  test.for([
    ["verifies the server's certificate", 'SSL', () => ({ ca: pem('ca') })],
    ['has a certificate', 'X509', () => ({ ...UNVERIFIED, cert: pem('client-cert'), key: pem('client-key') })],
  ] as const)('a client that %s reaches the server from its second attempt on', async ([, requirement, sslOf]) => {
    await root.query(`ALTER USER app REQUIRE ${requirement}`);
    const { url, conversation } = await openProxy();
    await expect(connect(url, { ssl: sslOf() })).rejects.toThrow();
    await expect.poll(() => [...conversation.traits.encryptedDependencies], { timeout: 30_000 }).toEqual(['DB']);
    expect((await (await connect(url, { ssl: sslOf() })).query('SELECT 1 AS n'))[0]).toEqual([{ n: 1 }]);
  });

  test('without TLS on the server, the reader logs in with the public key, unless it requires TLS', async () => {
    const setVersions = (value: string) =>
      root.query(`SET GLOBAL tls_version = ${value}; ALTER INSTANCE RELOAD TLS NO ROLLBACK ON ERROR`);
    await setVersions("''");
    onTestFinished(async () => void (await setVersions('DEFAULT')));
    await expect(logIn(UNVERIFIED)).rejects.toThrow();
    await expect(logIn()).resolves.toBeUndefined();
  });
});
