// Has no outbox: reads the table `orders` by rowid, and sends and retries each order on its own.
// A checkpoint holds the rowid up to which Kafka has acknowledged everything. A restart continues from there.
import { setTimeout as sleep } from 'node:timers/promises';
import Database from 'libsql';
import { kafka, retry, serve } from './support.js';

const database = new Database(process.env.DATABASE_FILE);
database.exec('PRAGMA busy_timeout = 30000');
database.exec('CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER)');
database.exec('CREATE TABLE IF NOT EXISTS checkpoint (id INTEGER PRIMARY KEY, seq INTEGER)');
database.exec('INSERT OR IGNORE INTO checkpoint VALUES (1, 0)');

serve(async (body) => {
  const order = JSON.parse(body);
  database.prepare('INSERT INTO orders VALUES (?, ?)').run(order.id, order.amount);
});

const producer = kafka.producer({ retry: { retries: 2, maxRetryTime: 1000 } });
await retry(() => producer.connect());

const newOrders = database.prepare('SELECT rowid AS seq, id, amount FROM orders WHERE rowid > ? ORDER BY rowid');
let position = database.prepare('SELECT seq FROM checkpoint').all()[0].seq;
const pending = [];

for (;;) {
  for (const { seq, id, amount } of newOrders.all([position])) {
    const entry = { seq, acknowledged: false };
    pending.push(entry);
    position = seq;
    const messages = [{ key: id, value: JSON.stringify({ id, amount }) }];
    retry(() => producer.send({ topic: 'orders', acks: -1, messages })).then(() => (entry.acknowledged = true));
  }
  let last;
  while (pending[0]?.acknowledged) last = pending.shift();
  if (last) database.prepare('UPDATE checkpoint SET seq = ?').run([last.seq]);
  await sleep(100);
}
