// Skips orders that are in `payments`, uses partition and offset as the idempotency key, and makes 4 calls at once.
// Breaks "charge exactly once" when both copies of an order are among the same 4 records.
import Database from 'libsql';
import { CONSUMER, kafka, post, retry } from './support.js';

const database = new Database(process.env.DATABASE_FILE);
database.exec('PRAGMA busy_timeout = 30000');
database.exec('CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, amount INTEGER)');

async function charge(partition, { offset, value }) {
  const order = JSON.parse(value);
  if (database.prepare('SELECT id FROM payments WHERE id = ?').all(order.id).length > 0) return;
  await retry(() => post('/charges', value, { 'Idempotency-Key': `orders-${partition}-${offset}` }));
  database.prepare('INSERT INTO payments VALUES (?, ?) ON CONFLICT DO NOTHING').run(order.id, order.amount);
}

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'billing' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  async eachBatch({ batch, heartbeat, resolveOffset }) {
    for (let start = 0; start < batch.messages.length; start += 4) {
      const messages = batch.messages.slice(start, start + 4);
      await Promise.all(messages.map((message) => charge(batch.partition, message)));
      resolveOffset(messages.at(-1).offset);
      await heartbeat();
    }
  },
});
