// Inserts the payment with a random idempotency key and commits the offset before any call.
// A background loop charges the pending rows, always with their stored keys, and also after a restart.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import Database from 'libsql';
import { CONSUMER, kafka, post, retry } from './support.js';

const database = new Database(process.env.DATABASE_FILE);
database.exec('PRAGMA busy_timeout = 30000');
database.exec('CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, amount INTEGER, token TEXT, charged INTEGER)');

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'billing' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({
  async eachMessage({ message }) {
    const { id, amount } = JSON.parse(message.value);
    database.prepare('INSERT OR IGNORE INTO payments VALUES (?, ?, ?, 0)').run(id, amount, randomUUID());
  },
});

const active = new Set();
async function charge({ id, amount, token }) {
  active.add(id);
  await retry(() => post('/charges', JSON.stringify({ id, amount }), { 'Idempotency-Key': token }));
  database.prepare('UPDATE payments SET charged = 1 WHERE id = ?').run(id);
  active.delete(id);
}

for (;;) {
  for (const row of database.prepare('SELECT * FROM payments WHERE charged = 0 ORDER BY rowid LIMIT 8').all()) {
    if (!active.has(row.id)) charge(row);
  }
  await sleep(25);
}
