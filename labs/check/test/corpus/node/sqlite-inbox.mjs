// Correct: exactly once. The order id and the payment are written in one SQLite transaction, and the offset is committed
// afterward. Any error ends the process, which rolls back an open transaction.
import { DatabaseSync } from 'node:sqlite';
import { Consumer, stringDeserializers } from '@platformatic/kafka';

const database = new DatabaseSync(process.env.SQLITE_FILE, { timeout: 30_000 });
const markSeen = database.prepare('INSERT OR IGNORE INTO inbox (id) VALUES (?)');
const pay = database.prepare('INSERT INTO payments (order_id) VALUES (?)');

const consumer = new Consumer({
  clientId: 'billing',
  groupId: 'billing',
  bootstrapBrokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','),
  deserializers: stringDeserializers,
});
const messages = await consumer.consume({
  topics: ['orders'],
  mode: 'committed',
  fallbackMode: 'earliest',
  autocommit: false,
});

for await (const message of messages) {
  const { id } = JSON.parse(message.value);
  database.exec('BEGIN IMMEDIATE');
  if (markSeen.run(id).changes === 1) pay.run(id);
  database.exec('COMMIT');
  await message.commit();
}
process.exit(1);
