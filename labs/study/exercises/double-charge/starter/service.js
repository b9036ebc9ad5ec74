// Billing: charges the card for each order, and records the payment.
import { randomUUID } from 'node:crypto';
import Database from 'libsql';
import { CONSUMER, kafka, post, retry } from './support.js';

const database = new Database(process.env.DATABASE_FILE);
database.exec('PRAGMA busy_timeout = 30000');
database.exec('CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, amount INTEGER)');

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'billing' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  async eachMessage({ message }) {
    const order = JSON.parse(message.value);
    const headers = { 'Idempotency-Key': randomUUID() };
    await retry(() => post('/charges', message.value, headers));
    database.prepare('INSERT INTO payments VALUES (?, ?) ON CONFLICT DO NOTHING').run(order.id, order.amount);
  },
});
