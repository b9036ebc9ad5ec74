// kafkajs 2.2.4: a consumer stops for good if it calls commitOffsets() after its session has expired.
// That call wraps the error and drops its type, so the consumer neither joins the group again nor restarts.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function consume({ brokers, store }, commit) {
  const consumer = new Kafka({ brokers }).consumer({ groupId: 'billing', sessionTimeout: 9000 });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    async eachBatch({ batch, commitOffsetsIfNecessary }) {
      for (const message of batch.messages) await store.apply(JSON.parse(message.value));
      const offset = String(Number(batch.lastOffset()) + 1);
      await commit({ consumer, commitOffsetsIfNecessary }, batch.topic, { partition: batch.partition, offset });
    },
  });
}

export default defineLab({
  title: 'kafkajs: a manual commit stops the consumer after a session timeout',
  records: [0, 15_000].map((delayMs) => ({ key: 'alice', value: { amount: 10 }, delayMs })),
  faults: ['slow-request', 'outage'],
  checks: ['no-loss', 'no-stall'],
  bug: (context) => consume(context, ({ consumer }, topic, next) => consumer.commitOffsets([{ topic, ...next }])),
  // This way to commit keeps the error's type.
  fix: (context) =>
    consume(context, ({ commitOffsetsIfNecessary }, topic, next) =>
      commitOffsetsIfNecessary({ topics: [{ topic, partitions: [next] }] }),
    ),
});
