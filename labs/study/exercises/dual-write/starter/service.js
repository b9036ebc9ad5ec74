// Checkout: stores each new order, and publishes it for the other services.
import Database from 'libsql';
import { kafka, serve } from './support.js';

const database = new Database(process.env.DATABASE_FILE);
database.exec('PRAGMA busy_timeout = 30000');
database.exec('CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER)');

const producer = kafka.producer();
await producer.connect();

const store = database.transaction((order) => {
  database.prepare('INSERT INTO orders VALUES (?, ?)').run(order.id, order.amount);
});

serve(async (body) => {
  const order = JSON.parse(body);
  store(order);
  await producer.send({ topic: 'orders', messages: [{ key: order.id, value: body }] });
});
