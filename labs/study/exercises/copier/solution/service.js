// The copier: writes each order to the topic of the finance team.
import { CONSUMER, kafka } from './support.js';

// KafkaJS does not fence a zombie by its group generation. The fixed id does that, and allows one instance at a time.
const producer = kafka.producer({ transactionalId: 'copier', idempotent: true, maxInFlightRequests: 1 });
await producer.connect();
// The first transaction fences the previous instance and ends its transaction. The offsets are read after that.
await (await producer.transaction()).abort();

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'copier' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

async function copy(batch) {
  const messages = batch.messages.map(({ key, value }) => ({ key, value }));
  const next = { partition: batch.partition, offset: String(BigInt(batch.lastOffset()) + 1n) };
  // The copies and the input offset are committed together, or not at all.
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'finance-orders', messages });
  await transaction.sendOffsets({ consumerGroupId: 'copier', topics: [{ topic: batch.topic, partitions: [next] }] });
  await transaction.commit();
}

await consumer.run({
  autoCommit: false,
  // After an error the outcome is unknown. The next instance resumes from the last transaction that committed.
  eachBatch: ({ batch }) =>
    copy(batch).catch((error) => {
      console.error(error);
      process.exit(1);
    }),
});
