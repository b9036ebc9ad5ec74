// Reserves atomically with a Redis outbox and a relay. Once an item is sold out, it checks only the orders table.
// Wrong: while inserts fail or Kafka rejects the item, a buyer who holds a unit has no row yet. If this instance has
// already rejected another buyer, a repeated click gets 409, although the buyer gets an order.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import Database from 'libsql';
import { CONSUMER, Conflict, kafka, retry, serve } from './support.js';

const redis = new Redis(process.env.REDIS_URL).on('error', (error) => console.error(`Redis: ${error.message}`));
const key = (name) => process.env.REDIS_PREFIX + name;

const database = new Database(process.env.DATABASE_FILE);
database.exec('PRAGMA busy_timeout = 30000');
database.exec('CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, item TEXT, buyer TEXT)');

function store({ id, item, buyer }) {
  database.prepare('INSERT INTO orders VALUES (?, ?, ?) ON CONFLICT DO NOTHING').run(id, item, buyer);
}

const producer = kafka.producer();
await producer.connect();
const publish = (body) => producer.send({ topic: 'orders', messages: [{ key: JSON.parse(body).buyer, value: body }] });

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'orders' });
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({ eachMessage: ({ message }) => retry(() => store(JSON.parse(message.value))) });

const RESERVE = `
  if redis.call('SISMEMBER', KEYS[2], ARGV[1]) == 1 then return 'repeat' end
  local stock = tonumber(redis.call('GET', KEYS[1]))
  if not stock then return redis.error_reply('ERR not on sale') end
  if stock <= 0 then return 'sold out' end
  redis.call('DECR', KEYS[1])
  redis.call('SADD', KEYS[2], ARGV[1])
  redis.call('ZADD', KEYS[3], ARGV[3], ARGV[2])
  return 'reserved'`;
const outbox = key('outbox');

function run(script, body) {
  const { item, buyer } = JSON.parse(body);
  return redis.eval(script, 3, key(`stock:${item}`), key(`buyers:${item}`), outbox, buyer, body, Date.now());
}

const soldOut = new Set();

serve(async (body) => {
  const { item, buyer } = JSON.parse(body);
  if (soldOut.has(item)) {
    if (database.prepare('SELECT id FROM orders WHERE item = ? AND buyer = ?').all(item, buyer).length > 0) return;
    throw new Conflict();
  }
  if ((await run(RESERVE, body)) !== 'sold out') return;
  soldOut.add(item);
  throw new Conflict();
});

for (;;) {
  const pending = await retry(() => redis.zrangebyscore(outbox, '-inf', '+inf'));
  await Promise.allSettled(pending.map((body) => publish(body).then(() => redis.zrem(outbox, body))));
  await sleep(200);
}
