// Stores each order with a random idempotency key in an inbox table, and then commits its offset.
// A separate loop charges the stored orders that have no payment, always with the stored key.
import { randomUUID } from 'node:crypto';
import Database from 'libsql';
import { CONSUMER, kafka, post, retry } from './support.js';

const database = new Database(process.env.DATABASE_FILE);
database.exec('PRAGMA busy_timeout = 30000');
database.exec('CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, amount INTEGER)');
database.exec('CREATE TABLE IF NOT EXISTS inbox (id TEXT PRIMARY KEY, amount INTEGER, token TEXT)');

const active = new Set();

async function charge({ id, amount, token }) {
  active.add(id);
  await retry(() => post('/charges', JSON.stringify({ id, amount }), { 'Idempotency-Key': token }));
  await retry(() => database.prepare('INSERT INTO payments VALUES (?, ?) ON CONFLICT DO NOTHING').run(id, amount));
  active.delete(id);
}

const unpaid = database.prepare('SELECT * FROM inbox WHERE id NOT IN (SELECT id FROM payments) LIMIT 16');
setInterval(() => {
  for (const order of unpaid.all()) if (!active.has(order.id)) charge(order);
}, 50);

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'billing', sessionTimeout: 6000 });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

const store = database.prepare('INSERT INTO inbox VALUES (?, ?, ?) ON CONFLICT DO NOTHING');
await consumer.run({
  async eachMessage({ message }) {
    const { id, amount } = JSON.parse(message.value);
    await retry(() => store.run(id, amount, randomUUID()));
  },
});
