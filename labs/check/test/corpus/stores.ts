// Starts the stores that the services write to. Each check gets a separate database, file or server, so checks can run
// concurrently.
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { type PostgresServer, startPostgres, whyNoPostgres } from '../../../kit/postgres-server.ts';
import { type ClickhouseServer, startClickhouse, whyNoClickhouse } from '../../../kit/test/clickhouse-server.ts';
import { type MariadbServer, startMariadb, whyNoMariadb } from '../../../kit/test/mariadb-server.ts';
import { type MongoServer, startMongo, whyNoMongo } from '../../../kit/test/mongo-server.ts';
import { startOpenSearch, whyNoOpenSearch } from '../../../kit/test/opensearch-server.ts';
import { startRedis, whyNoRedis } from '../../../kit/test/redis-server.ts';
import { S3_LOGIN, s3Request, startS3, whyNoS3 } from '../../../kit/test/s3-server.ts';
import { shellQuote } from '../harness/run-check.ts';

/** A server or file that the service writes to, and the form in which it gets the address. */
export type Store =
  | 'redis-address'
  | 'redis-url'
  | 'clickhouse-http'
  | 'clickhouse-native'
  | 'postgres'
  | 'jdbc'
  | 'spring-datasource'
  | 'mariadb'
  | 'mongodb'
  | 'opensearch'
  | 's3'
  | 'sqlite'
  | 'ledger';

export interface OpenStore {
  /** The flags that pass the store to the service. */
  readonly flags: readonly string[];
  /** The URL or path of the store. */
  readonly address: string;
  /** Shell commands that print the payments, oldest first, and that delete everything. */
  readonly scripts?: { readonly effects: string; readonly reset: string };
  close(): Promise<void>;
}

/** `payments` has no unique constraint, so a duplicate is visible. */
const schema = (serial: string): string => `
  CREATE TABLE payments (id ${serial} PRIMARY KEY, order_id text NOT NULL);
  CREATE TABLE inbox (id text PRIMARY KEY);
  CREATE TABLE orders (id text PRIMARY KEY);
  CREATE TABLE outbox (id ${serial} PRIMARY KEY, key text NOT NULL, payload text NOT NULL);`;
const LIST_PAYMENTS = 'SELECT order_id FROM payments ORDER BY id';
const DELETE_ALL = 'DELETE FROM payments; DELETE FROM inbox; DELETE FROM orders; DELETE FROM outbox';

export function whyNoProgram(program: string): string | null {
  return spawnSync(program, ['--version']).error === undefined
    ? null
    : `${program} is not installed. See labs/docs/contributing.md`;
}

/** The reason why the store is not available, or null. */
export function whyNoStore(store: Store): string | null {
  if (store === 'ledger') return whyNoProgram('curl');
  if (store.startsWith('clickhouse')) return whyNoClickhouse();
  if (store === 'sqlite') return whyNoProgram('sqlite3');
  if (store === 'mariadb') return whyNoMariadb();
  if (store === 'mongodb') return whyNoMongo();
  if (store === 'opensearch') return whyNoOpenSearch();
  if (store === 's3') return whyNoS3();
  if (store.startsWith('redis')) return whyNoRedis() ?? whyNoProgram('redis-cli');
  return whyNoPostgres() ?? whyNoProgram('psql');
}

/** The address of these has no place for a job's number. */
export const OF_ONE_JOB: readonly (Store | undefined)[] = ['redis-address', 'ledger'];

export class Stores {
  #clickhouse: Promise<ClickhouseServer> | undefined;
  #postgres: Promise<PostgresServer> | undefined;
  #mariadb: Promise<MariadbServer> | undefined;
  #mongo: Promise<MongoServer> | undefined;
  #opensearch: ReturnType<typeof startOpenSearch> | undefined;
  #s3: ReturnType<typeof startS3> | undefined;
  #databases = 0;

  /**
   * @param directory The check's working directory.
   * @param isEmpty Leaves out the tables, for a service that creates its own.
   * @param jobs With more than one, the flags have `{job}` in place of each job's number.
   */
  async open(store: Store, directory: string, isEmpty: boolean, jobs = 1): Promise<OpenStore> {
    if (store === 'redis-address' || store === 'redis-url') return openRedis(store, jobs > 1 ? '{job}' : '0');
    if (store === 'ledger') return openLedger();
    if (store === 'opensearch') return this.#openIndex(jobs);
    if (store === 's3') return this.#openBucket(jobs);
    const stem = `billing_${++this.#databases}_job`;
    const opened: OpenStore[] = [];
    for (let job = 1; job <= jobs; job++) {
      const name = stem + job;
      if (store === 'sqlite') opened.push(openSqlite(join(directory, `${name}.db`), isEmpty));
      else if (store === 'clickhouse-http' || store === 'clickhouse-native')
        opened.push(await this.#openClickhouse(name, store === 'clickhouse-http'));
      else if (store === 'mariadb') opened.push(await this.#openMariadb(name));
      else if (store === 'mongodb') opened.push(await this.#openMongo(name));
      else opened.push(await this.#openPostgres(name, store, isEmpty));
    }
    const [{ flags, address, scripts }] = opened as [OpenStore];
    const general = (text: string): string => (jobs > 1 ? text.replaceAll(`${stem}1`, `${stem}{job}`) : text);
    return {
      flags: flags.map(general),
      address,
      ...(scripts && { scripts: { effects: general(scripts.effects), reset: general(scripts.reset) } }),
      close: async () => void (await Promise.all(opened.map((each) => each.close()))),
    };
  }

  async close(): Promise<void> {
    await Promise.allSettled(
      [this.#clickhouse, this.#postgres, this.#mariadb, this.#mongo, this.#opensearch, this.#s3].map(async (each) =>
        (await each)?.stop(),
      ),
    );
  }

  async #openIndex(jobs: number): Promise<OpenStore> {
    const { url } = await (this.#opensearch ??= startOpenSearch());
    const index = `orders_${++this.#databases}_${jobs > 1 ? '{job}' : 1}`;
    return {
      flags: ['--dependency', `OPENSEARCH_URL=${url}`, '--env', `INDEX=${index}`],
      address: url,
      close: async () => {},
    };
  }

  async #openBucket(jobs: number): Promise<OpenStore> {
    const { url } = await (this.#s3 ??= startS3());
    const stem = `lake-${++this.#databases}-`;
    for (let job = 1; job <= jobs; job++) await s3Request(url, 'PUT', `/${stem}${job}`);
    const env = [
      `BUCKET=${stem}${jobs > 1 ? '{job}' : 1}`,
      `AWS_ACCESS_KEY_ID=${S3_LOGIN.accessKeyId}`,
      `AWS_SECRET_ACCESS_KEY=${S3_LOGIN.secretAccessKey}`,
    ];
    const flags = [
      '--dependency',
      `AWS_ENDPOINT_URL=${new URL(url).origin}`,
      ...env.flatMap((each) => ['--env', each]),
    ];
    return { flags, address: url, close: async () => {} };
  }

  async #openMariadb(name: string): Promise<OpenStore> {
    const server = await (this.#mariadb ??= startMariadb());
    const connection = await mysql.createConnection(server.url);
    await connection.query(`CREATE DATABASE ${name}`).finally(() => connection.end());
    const address = new URL(name, server.url).href;
    return { flags: ['--dependency', `DATABASE_URL=${address}`], address, close: async () => {} };
  }

  async #openClickhouse(name: string, isHttp: boolean): Promise<OpenStore> {
    const server = await (this.#clickhouse ??= startClickhouse());
    await server.run(`CREATE DATABASE ${name}`);
    const address = new URL(name, isHttp ? server.httpUrl : server.url).href;
    return { flags: ['--dependency', `CLICKHOUSE_URL=${address}`], address, close: async () => {} };
  }

  async #openMongo(name: string): Promise<OpenStore> {
    const server = await (this.#mongo ??= startMongo());
    const address = new URL(name, server.url).href;
    return { flags: ['--dependency', `MONGODB_URL=${address}`], address, close: async () => {} };
  }

  async #openPostgres(
    name: string,
    form: 'postgres' | 'jdbc' | 'spring-datasource',
    isEmpty: boolean,
  ): Promise<OpenStore> {
    const server = await (this.#postgres ??= startPostgres());
    const url = new URL(name, server.url);
    await execute(server.url, `CREATE DATABASE ${name}`);
    if (!isEmpty) await execute(url.href, schema('serial'));
    const jdbc = `jdbc:postgresql://${url.host}/${name}?user=${url.username}`;
    const dependency = {
      postgres: `DATABASE_URL=${url.href}`,
      jdbc: `JDBC_URL=${jdbc}`,
      'spring-datasource': `SPRING_DATASOURCE_URL=${jdbc}`,
    }[form];
    return {
      flags: ['--dependency', dependency],
      address: url.href,
      scripts: { effects: `psql ${url.href} -XAtc '${LIST_PAYMENTS}'`, reset: `psql ${url.href} -Xqc '${DELETE_ALL}'` },
      close: () => execute(server.url, `DROP DATABASE ${name} WITH (FORCE)`),
    };
  }
}

export async function execute(connectionString: string, sql: string): Promise<void> {
  const client = new pg.Client({ connectionString });
  await client.connect();
  await client.query(sql).finally(() => client.end());
}

async function openRedis(form: 'redis-address' | 'redis-url', database: string): Promise<OpenStore> {
  const { port, url, stop } = await startRedis();
  const cli = `redis-cli -p ${port} -n ${database}`;
  return {
    flags: ['--dependency', form === 'redis-url' ? `REDIS_URL=${url}/${database}` : `REDIS_ADDR=127.0.0.1:${port}`],
    address: url,
    scripts: { effects: `${cli} lrange payments 0 -1`, reset: `${cli} flushdb` },
    close: stop,
  };
}

function openSqlite(file: string, isEmpty: boolean): OpenStore {
  const database = new DatabaseSync(file);
  database.exec(`PRAGMA journal_mode = WAL; ${isEmpty ? '' : schema('integer')}`);
  database.close();
  const sqlite = `sqlite3 -cmd '.timeout 10000' ${shellQuote(file)}`;
  return {
    flags: ['--env', `SQLITE_FILE=${file}`],
    address: file,
    scripts: { effects: `${sqlite} '${LIST_PAYMENTS}'`, reset: `${sqlite} '${DELETE_ALL}'` },
    close: async () => {},
  };
}

/** An HTTP service with an idempotent `PUT /payments/ID`. `GET` lists the payments and `DELETE` clears them. */
async function openLedger(): Promise<OpenStore> {
  const payments = new Set<string>();
  const server = createServer((request, response) => {
    if (request.method === 'PUT') payments.add(request.url!.split('/').at(-1)!);
    if (request.method === 'DELETE') payments.clear();
    response.end(request.method === 'GET' ? [...payments].map((id) => `${id}\n`).join('') : '');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    flags: ['--dependency', `LEDGER_URL=${url}`],
    address: url,
    scripts: { effects: `curl -fsS ${url}/payments`, reset: `curl -fsS -X DELETE ${url}/payments` },
    close: async () => {
      server.close().closeAllConnections();
    },
  };
}
