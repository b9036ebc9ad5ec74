/** Each store as a map from names to text, in the table, index or prefix `sink`. Only one driver is loaded. */
import type { StoreKind } from '../../test/generated/cases.ts';

interface Client {
  create?(): unknown;
  put(name: string, value: string): unknown;
  entries(): Promise<string[][]>;
  close?(): unknown;
}

const TABLE = 'CREATE TABLE sink (name varchar(100) PRIMARY KEY, body text)';

export const CLIENTS: Record<StoreKind, (address: string) => Promise<Client>> = {
  async postgresql(connectionString) {
    const pool = new (await import('pg')).default.Pool({ connectionString }).on('error', () => {});
    return {
      create: () => pool.query(TABLE),
      put: (...row) => pool.query('INSERT INTO sink VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET body = $2', row),
      entries: async () => (await pool.query({ text: 'SELECT * FROM sink', rowMode: 'array' })).rows,
      close: () => pool.end(),
    };
  },
  async mysql(uri) {
    const pool = (await import('mysql2/promise')).createPool({ uri, rowsAsArray: true });
    return {
      create: () => pool.query(`${TABLE} CHARACTER SET utf8mb4`),
      put: (...row) => pool.query('REPLACE INTO sink VALUES (?, ?)', row),
      entries: async () => (await pool.query('SELECT * FROM sink'))[0] as never,
      close: () => pool.end(),
    };
  },
  async sqlite(path) {
    const db = new (await import('node:sqlite')).DatabaseSync(path);
    db.exec('PRAGMA busy_timeout = 10000');
    const rows = () => db.prepare('SELECT * FROM sink').all() as object[];
    return {
      create: () => db.exec(TABLE),
      put: (...row) => db.prepare('REPLACE INTO sink VALUES (?, ?)').run(...row),
      entries: async () => rows().map((row) => Object.values(row)),
      close: () => db.close(),
    };
  },
  async redis(url) {
    const redis = new (await import('ioredis')).Redis(url).on('error', () => {});
    const entryOf = async (key: string) => [key.slice('sink:'.length), (await redis.get(key))!];
    return {
      put: (name, value) => redis.set(`sink:${name}`, value),
      entries: async () => Promise.all((await redis.keys('sink:*')).map(entryOf)),
      close: () => redis.disconnect(),
    };
  },
  async mongodb(url) {
    const client = new (await import('mongodb')).MongoClient(url, { directConnection: true });
    const sink = client.db().collection<{ _id: string; body: string }>('sink');
    return {
      put: (_id, body) => sink.replaceOne({ _id }, { body }, { upsert: true }),
      entries: async () => (await sink.find().toArray()).map(({ _id, body }) => [_id, body]),
      close: () => client.close(),
    };
  },
  async clickhouse(url) {
    const { runOverHttp } = await import('../../../../../kit/test/clickhouse-server.ts');
    const lines = async () => (await runOverHttp(url, 'SELECT * FROM sink FINAL')).trim().split('\n');
    return {
      create: () =>
        runOverHttp(url, 'CREATE TABLE sink (name String, body String) ENGINE = ReplacingMergeTree ORDER BY name'),
      put: (name, value) => runOverHttp(url, `INSERT INTO sink VALUES ('${name}', '${value}')`),
      entries: async () => (await lines()).map((line) => line.split('\t')),
    };
  },
  async elasticsearch(url) {
    const { searchRequest } = await import('../../../../../kit/test/opensearch-server.ts');
    return {
      put: (name, body) => searchRequest(url, 'PUT', `/sink/_doc/${encodeURIComponent(name)}`, { body }),
      async entries() {
        await searchRequest(url, 'POST', '/sink/_refresh');
        const { hits } = await searchRequest(url, 'GET', '/sink/_search?size=10000');
        return hits.hits.map((hit: { _id: string; _source: { body: string } }) => [hit._id, hit._source.body]);
      },
    };
  },
  async s3(url) {
    const { s3Request } = await import('../../../../../kit/test/s3-server.ts');
    const pathOf = (name: string) => `/lab/sink/${encodeURIComponent(name)}`;
    const get = async (path: string) => (await s3Request(url, 'GET', path)).text();
    return {
      put: (name, value) => s3Request(url, 'PUT', pathOf(name), value),
      async entries() {
        const names = (await get('/lab?list-type=2&prefix=sink')).match(/(?<=<Key>sink\/)[^<]+/g) ?? [];
        return Promise.all(names.map(async (name) => [name, await get(pathOf(name))]));
      },
    };
  },
};
