// Flash sale: Redis holds the stock, Kafka takes the orders, and a consumer stores them.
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

async function buy(body) {
  const { item, buyer } = JSON.parse(body);
  if (await redis.sismember(key(`buyers:${item}`), buyer)) return;
  if (Number(await redis.get(key(`stock:${item}`))) <= 0) throw new Conflict();
  await redis.decr(key(`stock:${item}`));
  await redis.sadd(key(`buyers:${item}`), buyer);
  await publish(body);
}

serve(buy);
