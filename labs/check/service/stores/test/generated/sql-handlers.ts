/** The generated handlers for SQL databases. Each creates its schema on `direct`, and then works on `proxied`. */
import { DatabaseSync } from 'node:sqlite';
import { createConnection } from 'mysql2/promise';
import pg from 'pg';
import type { Case, Handler } from './cases.ts';

type Run = (sql: string) => Promise<{ readonly count: number; readonly rows: Record<string, unknown>[] }>;
/** The column type, and the expressions that read a number from `@` and store one. */
type NumberType = readonly [type: string, read: string, store: string];

const plain = (type: string): NumberType => [type, '@', '@'];

const DIALECTS = {
  postgresql: {
    serial: 'serial PRIMARY KEY',
    series: (size: number) => `(SELECT 'c' || n AS name FROM generate_series(1, ${size}) n) s`,
    types: {
      ...{ integer: plain('bigint'), decimal: plain('numeric(30, 4)'), float: plain('real'), double: plain('float8') },
      text: ['text', "split_part(@, ' ', 1)::numeric", "(@) || ' CNY'"],
      nested: ['jsonb', "(@->>'v1')::numeric", "jsonb_build_object('v1', @)"],
      exotic: ['interval', 'extract(epoch FROM @)', 'make_interval(secs => @)'],
    },
  },
  mysql: {
    serial: 'int AUTO_INCREMENT PRIMARY KEY',
    series: (size: number) => `(SELECT concat('c', seq) AS name FROM seq_0_to_${size} WHERE seq > 0) s`,
    types: {
      ...{
        integer: plain('bigint'),
        decimal: plain('decimal(30, 4)'),
        double: plain('double'),
        text: plain('varchar(40)'),
      },
      float: ['float', '(@ + 0e0)', '@'],
      nested: ['json', "json_value(@, '$.v1')", "json_object('v1', @)"],
      exotic: ['json', "json_value(@, '$[0]')", 'json_array(@)'],
    },
  },
  sqlite: {
    serial: 'INTEGER PRIMARY KEY',
    series: (size: number) =>
      `(WITH RECURSIVE s(n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM s WHERE n < ${size}) SELECT 'c' || n AS name FROM s WHERE n)`,
    types: {
      ...{
        integer: plain('int'),
        decimal: plain('numeric'),
        float: plain(''),
        double: plain('real'),
        text: plain('text'),
      },
      nested: ['text', "json_extract(@, '$.v1')", "json_object('v1', @)"],
      exotic: ['blob', 'CAST(@ AS numeric)', 'CAST(@ AS blob)'],
    },
  },
} as const;

function statementsOf(it: Case) {
  const { serial, series, types } = DIALECTS[it.store as keyof typeof DIALECTS];
  const isMysql = it.store === 'mysql';
  const [table, column, inbox] = [it.table, it.column, it.inbox].map((name) => (isMysql ? `\`${name}\`` : `"${name}"`));
  const [type, read, store] = types[it.type];
  const current = read.replace('@', () => `${table}.${column}`);
  const stored = (value: string | number): string => store.replace('@', () => String(value));
  const key = it.write === 'append' ? `pk ${serial}, name varchar(60)` : 'name varchar(60) PRIMARY KEY';
  const insert = (owner: string, amount: string | number, id: string): string =>
    `INSERT INTO ${table} (name, ${column}, last_order) VALUES (${owner}, ${stored(amount)}, ${id})`;
  const upsert = (owner: string, amount: string | number, id: string, sum = `${current} + ${amount}`): string =>
    `${insert(owner, amount, id)} ${isMysql ? 'ON DUPLICATE KEY UPDATE' : 'ON CONFLICT (name) DO UPDATE SET'} ${column} = ${stored(sum)}, last_order = ${id}`;
  return {
    table,
    upsert,
    inbox: `CREATE TABLE ${inbox} (id varchar(60) PRIMARY KEY)`,
    create: `CREATE TABLE ${table} (${key}, notes text, ${column} ${type}, last_order text, version int DEFAULT 0, updated timestamp NULL)`,
    seed: `INSERT INTO ${table} (name, ${column}) SELECT name, ${stored(it.opening)} FROM ${series(it.size)}`,
    handler: (home: Run, run: Run, call: (values: string) => Promise<unknown>): Omit<Handler, 'close'> => ({
      claim: async (id) =>
        (
          await home(
            `INSERT ${isMysql ? 'IGNORE' : ''} INTO ${inbox} VALUES ('${id}') ${isMysql ? '' : 'ON CONFLICT DO NOTHING'}`,
          )
        ).count > 0,
      async credit(owner, amount, id) {
        const values = [`'${owner}'`, amount, it.hasLastOrder ? `'${id}'` : 'NULL'] as const;
        if (it.write === 'hidden') return call(values.join());
        if (it.write !== 'read-modify-write') return run((it.write === 'append' ? insert : upsert)(...values));
        const [row] = (await run(`SELECT ${current} AS n FROM ${table} WHERE name = '${owner}'`)).rows;
        return run(row ? upsert(...values, String(Number(row.n) + amount)) : insert(...values));
      },
      touch: (owner) =>
        run(`UPDATE ${table} SET version = version + 1, updated = CURRENT_TIMESTAMP WHERE name = '${owner}'`),
    }),
  };
}

export async function sqlite(it: Case, path: string): Promise<Handler> {
  const { table, inbox, create, seed, upsert, handler } = statementsOf(it);
  const db = new DatabaseSync(path);
  const option = it.place === 'other-database' && it.write !== 'append' ? 'WITHOUT ROWID' : '';
  db.exec(`PRAGMA journal_mode = wal; PRAGMA synchronous = off; ${inbox}; ${create} ${option}; ${seed}`);
  if (it.place === 'variant')
    db.exec(`UPDATE ${table} SET notes = replace(hex(zeroblob(3000)), '0', 'x') WHERE _rowid_ < 50`);
  if (it.write === 'hidden')
    db.exec(
      `CREATE VIEW credit AS SELECT 1 o, 1 a, 1 i; CREATE TRIGGER t INSTEAD OF INSERT ON credit BEGIN ${upsert('new.o', 'new.a', 'new.i')}; END`,
    );
  const run: Run = async (sql) =>
    sql.startsWith('SELECT')
      ? { count: 0, rows: db.prepare(sql).all() }
      : { count: Number(db.prepare(sql).run().changes), rows: [] };
  return { ...handler(run, run, (values) => run(`INSERT INTO credit VALUES (${values})`)), close: () => db.close() };
}

export async function postgresql(it: Case, direct: string, proxied: string): Promise<Handler> {
  const { table, inbox, create, seed, upsert, handler } = statementsOf(it);
  const clients: pg.Client[] = [];
  const connect = async (url: string, isOther = false): Promise<Run> => {
    const client = new pg.Client(isOther ? url.replace(/\w+$/, 'template1') : url);
    clients.push(client);
    await client.connect();
    return (sql) => client.query(sql).then(({ rowCount, rows }) => ({ count: rowCount ?? 0, rows }));
  };
  const isOther = it.place === 'other-database';
  const [home, own] = [await connect(direct), await connect(direct, isOther)];
  for (const run of [home, own]) await run('DROP SCHEMA public CASCADE; CREATE SCHEMA public');
  const partitions = [0, 1].map(
    (n) => `CREATE TABLE p${n} PARTITION OF ${table} FOR VALUES WITH (MODULUS 2, REMAINDER ${n})`,
  );
  const partitioning = `PARTITION BY HASH (${it.write === 'append' ? 'pk' : 'name'}); ${partitions.join(';')}`;
  await home(inbox);
  await own(`${create} ${it.place === 'variant' ? partitioning : ''}; ${seed};
    CREATE FUNCTION credit(o text, a numeric, i text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN ${it.write === 'hidden' ? upsert('o', 'a', 'i') : 'NULL'}; END $$`);
  const run = await connect(proxied, isOther);
  return {
    ...handler(await connect(proxied), run, (values) => run(`SELECT credit(${values})`)),
    close: () => Promise.all(clients.map((each) => each.end())),
  };
}

export async function mysql(it: Case, direct: string, proxied: string): Promise<Handler> {
  const { table, inbox, create, seed, upsert, handler } = statementsOf(it);
  const database = it.place === 'other-database' ? 'bank' : 'lab';
  const admin = await createConnection({ uri: direct, multipleStatements: true });
  await admin.query(`CREATE OR REPLACE DATABASE lab; CREATE OR REPLACE DATABASE bank; USE lab; ${inbox};
    CREATE PROCEDURE credit(o text, a decimal(30, 4), i text) ${it.write === 'hidden' ? upsert('o', 'a', 'i').replace(table!, `${database}.${table}`) : 'DO 0'};
    USE ${database}; ${create} ${it.place === 'variant' ? 'PARTITION BY KEY () PARTITIONS 2' : ''}; ${seed}`);
  await admin.end();
  const connection = await createConnection(proxied);
  const runIn =
    (name: string): Run =>
    async (sql) => {
      await connection.query(`USE ${name}`);
      const [result] = await connection.query(sql);
      return { count: 'affectedRows' in result ? result.affectedRows : 0, rows: result as never };
    };
  return {
    ...handler(runIn('lab'), runIn(database), (values) => runIn('lab')(`CALL credit(${values})`)),
    close: () => connection.end(),
  };
}
