// One SQLite statement allocates a unit in a table of claims. Every instance publishes the open claims and copies
// them to the orders table, without a consumer. The Redis stock is derived from the claims and can only decrease.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import Database from 'libsql';
import { Conflict, kafka, retry, serve } from './support.js';

const redis = new Redis(process.env.REDIS_URL, { retryStrategy: () => 300 });
redis.on('error', (error) => console.error(`Redis: ${error.message}`));
const key = (name) => process.env.REDIS_PREFIX + name;
const LOWER = `
  if tonumber(redis.call('GET', KEYS[1])) > tonumber(ARGV[1]) then redis.call('SET', KEYS[1], ARGV[1]) end`;

const database = new Database(process.env.DATABASE_FILE);
database.exec('PRAGMA busy_timeout = 30000');
database.exec(`CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, item TEXT, buyer TEXT);
  CREATE TABLE IF NOT EXISTS claims (id TEXT, item TEXT, buyer TEXT, total INTEGER, PRIMARY KEY (item, buyer))`);
const query = (sql, ...values) => database.prepare(sql).all(values);
const execute = (sql, ...values) => database.prepare(sql).run(values);

const producer = kafka.producer();
await retry(() => producer.connect());

async function deliver() {
  const open = query('SELECT id, item, buyer FROM claims WHERE id NOT IN (SELECT id FROM orders)');
  const results = await Promise.allSettled(
    [...new Set(open.map(({ item }) => item))].map(async (item) => {
      const orders = open.filter((order) => order.item === item);
      const messages = orders.map((order) => ({ key: order.buyer, value: JSON.stringify(order) }));
      await producer.send({ topic: 'orders', messages });
      execute(
        `INSERT INTO orders (id, item, buyer) SELECT id, item, buyer FROM claims
      WHERE id IN (SELECT value FROM json_each(?)) AND id NOT IN (SELECT id FROM orders)`,
        JSON.stringify(orders.map(({ id }) => id)),
      );
    }),
  );
  for (const { reason } of results) if (reason) throw reason;
}

const written = new Map();
async function updateStock() {
  const rows = query('SELECT item, MAX(total) - COUNT(*) AS stock FROM claims GROUP BY item');
  await Promise.all(
    rows.map(async ({ item, stock }) => {
      if (written.get(item) === stock) return;
      await redis.eval(LOWER, 1, key(`stock:${item}`), stock);
      written.set(item, stock);
    }),
  );
}

async function repeat(action) {
  for (;;) {
    await retry(action);
    await sleep(300);
  }
}
repeat(deliver);
repeat(updateStock);

serve(async (body) => {
  const { id, item, buyer } = JSON.parse(body);
  const total = await redis.get(key(`total:${item}`));
  if (total === null) throw new Error(`${item} is not on sale`);
  execute(
    `INSERT INTO claims SELECT ?, ?, ?, ? WHERE (SELECT COUNT(*) FROM claims WHERE item = ?) < ?
    ON CONFLICT DO NOTHING`,
    id,
    item,
    buyer,
    Number(total),
    item,
    Number(total),
  );
  if (query('SELECT id FROM claims WHERE item = ? AND buyer = ?', item, buyer).length === 0) throw new Conflict();
});
