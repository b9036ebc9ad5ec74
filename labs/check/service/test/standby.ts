// A consumer that stores each order once in SQLite, and sends it to a dead-letter topic if the database is locked.
// With `rejects-rival`, it also does that whenever another instance is running, although no call has failed.
import { createServer } from 'node:net';
import { DatabaseSync } from 'node:sqlite';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';

const has = (name: string) => process.argv.includes(name);
const db = new DatabaseSync('shop.db');
db.exec('PRAGMA journal_mode = wal; PRAGMA synchronous = off; CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY)');
const config = { 'bootstrap.servers': process.env.KAFKA_BOOTSTRAP_SERVERS! };
const producer = new Producer(realPorts(), config);
const consumer = new Consumer(realPorts(), {
  ...config,
  'group.id': 'ledger',
  'auto.offset.reset': 'earliest',
  'enable.auto.commit': false,
});

let isLeader = !has('rejects-rival');
async function lead(): Promise<boolean> {
  isLeader ||= await new Promise<boolean>((resolve) => {
    const server = createServer().on('error', () => resolve(false));
    server.listen(Number(process.env.LOCK_PORT), '127.0.0.1', () => resolve(true));
  });
  return isLeader;
}

function begin(): boolean {
  try {
    if (has('call-in-transaction')) db.exec('BEGIN IMMEDIATE');
    return true;
  } catch {
    return false;
  }
}

consumer.subscribe(['orders']);
for (;;) {
  for (const { topic, partition, offset, value } of await consumer.poll(100)) {
    const { id } = JSON.parse(String(value));
    if ((await lead()) && begin()) {
      await (await fetch(`${process.env.URL}/limits/${id}`)).text();
      db.prepare('INSERT OR IGNORE INTO orders VALUES (?)').run(id);
      if (db.isTransaction) db.exec('COMMIT');
    } else await producer.send({ topic: 'orders.DLT', value });
    // This ends an instance that has lost its partitions, so it does not finish its batch.
    await consumer.commitSync([{ topic, partition, offset: offset + 1 }]);
  }
}
