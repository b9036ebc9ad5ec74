// Marks orders as unpublished, and publishes all such rows at startup and after each request. There is no timer.
// Breaks "publish within 10 seconds" when Kafka rejects a record, and no request or restart follows the fault.
import Database from 'libsql';
import { kafka, serve } from './support.js';

const database = new Database(process.env.DATABASE_FILE);
database.exec('PRAGMA busy_timeout = 30000');
database.exec('CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER, published INTEGER)');

const producer = kafka.producer();
await producer.connect();

async function relay() {
  for (const { id, amount } of database.prepare('SELECT id, amount FROM orders WHERE published = 0').all()) {
    try {
      await producer.send({ topic: 'orders', messages: [{ key: id, value: JSON.stringify({ id, amount }) }] });
      database.prepare('UPDATE orders SET published = 1 WHERE id = ?').run(id);
    } catch (error) {
      console.error(`${id} stays in the outbox: ${error.message}`);
    }
  }
}

let running = relay();
serve((body) => {
  const { id, amount } = JSON.parse(body);
  database.prepare('INSERT INTO orders VALUES (?, ?, 0)').run(id, amount);
  running = running.then(relay);
});
