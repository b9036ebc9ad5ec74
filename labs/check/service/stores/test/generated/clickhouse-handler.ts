/** The generated handlers for ClickHouse. Every write is an INSERT, and the table's engine decides what it does. */
import { runOverHttp } from '../../../../../kit/test/clickhouse-server.ts';
import type { Case, Handler } from './cases.ts';

/** The column type, and the expressions that read a number from `@` and store one. */
const TYPES = {
  integer: ['Int64', '@', 'toInt64(@)'],
  decimal: ['Decimal(18, 4)', '@', 'toDecimal64(toString(round(@, 4)), 4)'],
  float: ['Float32', 'toFloat64(@)', 'toFloat32(@)'],
  double: ['Float64', '@', 'toFloat64(@)'],
  text: ['String', '@', 'toString(@)'],
  nested: ['Tuple(Float64, String)', 'tupleElement(@, 1)', "tuple(toFloat64(@), 'CNY')"],
  exotic: ['AggregateFunction(sum, Float64)', 'finalizeAggregation(@)', "arrayReduce('sumState', [toFloat64(@)])"],
} as const;

export async function clickhouse(it: Case, direct: string, proxied: string): Promise<Handler> {
  const isSummed = it.write === 'increment' || it.write === 'hidden';
  // The server cannot add up text or tuples.
  const [type, read, store] = TYPES[isSummed && (it.type === 'text' || it.type === 'nested') ? 'double' : it.type];
  const table = `${it.place === 'other-database' ? 'bank' : 'lab'}.\`${it.table}\``;
  const [column, inbox] = [`\`${it.column}\``, `lab.\`${it.inbox}\``];
  const summing = it.type === 'exotic' ? 'Aggregating' : 'Summing';
  const engine = `${isSummed ? summing : it.write === 'append' ? '' : 'Replacing'}MergeTree`;
  const columns = `name String, ${column} ${type}, last_order String`;
  const insert = (into: string, owner: string, amount: number, id = ''): string =>
    `INSERT INTO ${into} (name, ${column}, last_order) SELECT ${owner}, ${store.replace('@', `materialize(${amount})`)}, '${id}'`;
  await runOverHttp(
    new URL(direct).origin,
    ...['lab', 'bank'].flatMap((name) => [`DROP DATABASE IF EXISTS ${name}`, `CREATE DATABASE ${name}`]),
    `CREATE TABLE ${inbox} (id String) ENGINE = MergeTree ORDER BY id`,
    `CREATE TABLE ${table} (${columns}${it.hasBookkeeping ? ', updated DateTime DEFAULT now()' : ''}) ENGINE = ${engine}
      ${it.place === 'variant' ? 'PARTITION BY cityHash64(name) % 2' : ''} ORDER BY name`,
    `${insert(table, "concat('c', toString(number))", it.opening)} FROM numbers(${it.size + 1}) WHERE number > 0`,
    `CREATE TABLE lab.feed AS ${table} ENGINE = Null`,
    `CREATE MATERIALIZED VIEW lab.credit TO ${table} AS SELECT * FROM lab.feed`,
  );
  const run = (sql: string): Promise<string> => runOverHttp(proxied, sql);
  return {
    async claim(id) {
      const isNew = (await run(`SELECT id FROM ${inbox} WHERE id = '${id}'`)) === '';
      if (isNew) await run(`INSERT INTO ${inbox} VALUES ('${id}')`);
      return isNew;
    },
    async credit(owner, amount, id) {
      const select = `SELECT ${read.replace('@', column)} FROM ${table} FINAL WHERE name = '${owner}'`;
      const old = it.write === 'read-modify-write' ? Number(await run(select)) : 0;
      return run(insert(it.write === 'hidden' ? 'feed' : table, `'${owner}'`, old + amount, it.hasLastOrder ? id : ''));
    },
    // Each INSERT sets the timestamp.
    touch: async () => {},
    close: () => {},
  };
}
