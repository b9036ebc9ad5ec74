// Flash sale: Redis holds the stock, Kafka takes the orders, and a consumer stores them.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import Database from 'libsql';
import { CONSUMER, Conflict, kafka, retry, serve } from './support.js';

// One atomic step checks, reserves, and records that an order is due. Running it again changes nothing.
const RESERVE = `
  if redis.call('SISMEMBER', KEYS[2], ARGV[1]) == 1 then return 1 end
  if tonumber(redis.call('GET', KEYS[1]) or 0) <= 0 then return 0 end
  redis.call('DECR', KEYS[1])
  redis.call('SADD', KEYS[2], ARGV[1])
  redis.call('SADD', KEYS[3], ARGV[2])
  return 1`;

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

async function buy(body) {
  const { item, buyer } = JSON.parse(body);
  const keys = [`stock:${item}`, `buyers:${item}`, 'pending'].map(key);
  if (!(await redis.eval(RESERVE, keys.length, ...keys, buyer, body))) throw new Conflict();
}

// An order stays pending until Kafka has acknowledged it. A failed send may have arrived, so no stock is returned.
async function relay() {
  for (const body of await redis.srandmember(key('pending'), 100)) {
    await publish(body);
    await redis.srem(key('pending'), body);
  }
}

serve(buy);
for (; ; await sleep(100)) await retry(relay);
