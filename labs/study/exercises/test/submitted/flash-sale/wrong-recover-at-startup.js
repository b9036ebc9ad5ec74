// Reserves atomically with a Redis outbox, retries every call, and replays the outbox at startup.
// Wrong: if one of two instances is killed between reserving and publishing, no instance starts.
// Unless that buyer clicks again, the unit stays reserved for no order.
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

async function deliver(body) {
  await retry(() => publish(body));
  await retry(() => redis.zrem(outbox, body));
}

const pending = () => retry(() => redis.zrangebyscore(outbox, '-inf', '+inf'));
pending().then((bodies) => bodies.forEach(deliver));

serve(async (body) => {
  const { item, buyer } = JSON.parse(body);
  const result = await retry(() => run(RESERVE, body));
  if (result === 'sold out') throw new Conflict();
  if (result === 'reserved') return deliver(body);
  for (const earlier of await pending()) {
    const order = JSON.parse(earlier);
    if (order.item === item && order.buyer === buyer) await deliver(earlier);
  }
});
