// Checkout: stores each new order, and publishes it for the other services through an outbox.
import { setTimeout as sleep } from 'node:timers/promises';
import Database from 'libsql';
import { kafka, retry, serve } from './support.js';

const database = new Database(process.env.DATABASE_FILE);
database.exec('PRAGMA busy_timeout = 30000');
database.exec('CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER)');
database.exec('CREATE TABLE IF NOT EXISTS outbox (position INTEGER PRIMARY KEY, key TEXT, value TEXT)');

const producer = kafka.producer();
await producer.connect();

// One transaction stores the order and its event, so both exist or neither does.
const store = database.transaction((order, body) => {
  database.prepare('INSERT INTO orders VALUES (?, ?)').run(order.id, order.amount);
  database.prepare('INSERT INTO outbox (key, value) VALUES (?, ?)').run(order.id, body);
});

serve(async (body) => store(JSON.parse(body), body));

// The relay deletes an event only after Kafka has acknowledged it.
for (; ; await sleep(100)) {
  for (const { position, key, value } of database.prepare('SELECT * FROM outbox ORDER BY position LIMIT 100').all()) {
    await retry(() => producer.send({ topic: 'orders', messages: [{ key, value }] }));
    database.prepare('DELETE FROM outbox WHERE position = ?').run(position);
  }
}
