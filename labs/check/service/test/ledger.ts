// A consumer that stores each order once in SQLite. Each name in its arguments adds another write.
import { DatabaseSync } from 'node:sqlite';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';

const has = (name: string) => process.argv.includes(name);
const post = async (path: string, body: string) =>
  (await fetch(process.env.URL + path, { method: 'POST', body })).text();
const db = new DatabaseSync('shop.db');
db.exec(`PRAGMA journal_mode = wal; PRAGMA synchronous = off; CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY);
  CREATE TABLE IF NOT EXISTS accounts (name TEXT PRIMARY KEY, balance INT);
  CREATE TABLE IF NOT EXISTS shops (name TEXT PRIMARY KEY, version INT); CREATE TABLE IF NOT EXISTS mails (id TEXT)`);
const credit = db.prepare('INSERT INTO accounts VALUES (?, 5) ON CONFLICT DO UPDATE SET balance = balance + 5');

const consumer = new Consumer(realPorts(), {
  'bootstrap.servers': process.env.KAFKA_BOOTSTRAP_SERVERS!,
  'group.id': 'ledger',
  'auto.offset.reset': 'earliest',
  'enable.auto.commit': false,
});
consumer.subscribe(['orders']);
for (;;) {
  const records = await consumer.poll(100);
  for (const { value } of records) {
    const { id } = JSON.parse(String(value));
    db.exec('BEGIN');
    const { changes, lastInsertRowid } = db.prepare('INSERT OR IGNORE INTO orders VALUES (?)').run(id);
    if (has('recurring-accounts') && changes > 0) credit.run(`a${Number(lastInsertRowid) % 30}`);
    if (has('version')) db.exec("INSERT INTO shops VALUES ('main', 1) ON CONFLICT DO UPDATE SET version = version + 1");
    if (has('mail')) db.prepare('INSERT INTO mails VALUES (?)').run(id);
    db.exec('COMMIT');
    if (has('charge-without-id')) await post('/charges', '{"amount":5}');
    if (has('swallow') && changes > 0 && (await fetch(`${process.env.URL}/limits/${id}`).catch(() => null))?.ok)
      credit.run('ann');
    if (has('refund-on-repeat') && changes === 0) await post('/refunds', id);
  }
  if (records.length > 0) await consumer.commitSync();
}
