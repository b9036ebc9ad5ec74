// Writes records and offsets in one transaction. After any error, it repeats the batch with a new producer.
// Breaks "exactly once" when the response to EndTxn is lost: the transaction was committed, and is written again.
import { CONSUMER, kafka, retry } from './support.js';

let producer;
let transaction;

async function initialize() {
  producer?.disconnect().catch(() => {});
  producer = kafka.producer({
    transactionalId: 'copier',
    idempotent: true,
    maxInFlightRequests: 1,
    retry: { retries: 5, maxRetryTime: 1000 },
  });
  await producer.connect();
  transaction = await producer.transaction();
}

await retry(initialize);

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'copier' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  autoCommit: false,
  async eachBatch({ batch }) {
    const messages = batch.messages.map(({ key, value }) => ({ key, value }));
    const partitions = [{ partition: batch.partition, offset: String(BigInt(batch.lastOffset()) + 1n) }];
    await retry(async () => {
      try {
        transaction ??= await producer.transaction();
        await transaction.send({ topic: 'finance-orders', messages });
        await transaction.sendOffsets({ consumerGroupId: 'copier', topics: [{ topic: batch.topic, partitions }] });
        await transaction.commit();
        transaction = undefined;
      } catch (error) {
        await retry(initialize);
        throw error;
      }
    });
  },
});
