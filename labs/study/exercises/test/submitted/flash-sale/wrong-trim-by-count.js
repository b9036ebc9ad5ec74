// Reserves atomically with a Redis list as the outbox. The holder of a lease publishes a batch and trims it by count.
// Wrong: if the trim loses its response, the client resends it and removes orders that arrived after the batch.
// Those orders were promised but are never published, and their units stay reserved.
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
  redis.call('RPUSH', KEYS[3], ARGV[2])
  return 'reserved'`;
const outbox = key('outbox');

function run(script, body) {
  const { item, buyer } = JSON.parse(body);
  return redis.eval(script, 3, key(`stock:${item}`), key(`buyers:${item}`), outbox, buyer, body, Date.now());
}

const READ = `
  local owner = redis.call('GET', KEYS[1])
  if owner and owner ~= ARGV[1] then return {} end
  redis.call('SET', KEYS[1], ARGV[1], 'PX', 6000)
  return redis.call('LRANGE', KEYS[2], 0, -1)`;
const TRIM = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('LTRIM', KEYS[2], ARGV[2], -1) end`;
const instance = crypto.randomUUID();

serve(async (body) => {
  if ((await run(RESERVE, body)) === 'sold out') throw new Conflict();
});

for (;;) {
  await retry(async () => {
    const batch = await redis.eval(READ, 2, key('lease'), outbox, instance);
    if (batch.length === 0) return;
    await Promise.all(batch.map(publish));
    await redis.eval(TRIM, 2, key('lease'), outbox, instance, batch.length);
  });
  await sleep(200);
}
