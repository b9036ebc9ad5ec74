// Reserves atomically with a Redis outbox and a relay. Releases the unit only on a Kafka authorization error.
// Wrong: on a double click while Kafka rejects the item, the second click gets 201 for the first one's reservation.
// The first click then releases it, so a promised order never exists.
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

const RELEASE = `
  if redis.call('ZREM', KEYS[3], ARGV[2]) == 0 then return end
  redis.call('SREM', KEYS[2], ARGV[1])
  redis.call('INCR', KEYS[1])`;
const rejected = (error) => Boolean(error) && (/authoriz/i.test(error.message) || rejected(error.cause));

async function deliver(body) {
  await publish(body);
  await redis.zrem(outbox, body);
}

serve(async (body) => {
  const result = await run(RESERVE, body);
  if (result === 'sold out') throw new Conflict();
  if (result === 'repeat') return;
  try {
    await deliver(body);
  } catch (error) {
    if (rejected(error)) await retry(() => run(RELEASE, body));
    throw error;
  }
});

for (;;) {
  const stale = await retry(() => redis.zrangebyscore(outbox, '-inf', Date.now() - 5000));
  await Promise.allSettled(stale.map(deliver));
  await sleep(500);
}
