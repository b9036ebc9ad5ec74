// kafkajs 2.2.4: a consumer stops for good if one FindCoordinator request to each broker fails.
// The connection error becomes a non-retriable one, so there is no retry and no restart, and run() still resolves.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function consume({ brokers, store }, exits) {
  const retry = { restartOnFailure: async () => true };
  const consumer = new Kafka({ brokers }).consumer({ groupId: 'billing', retry });
  if (exits) consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1));
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    async eachMessage({ topic, partition, message }) {
      await store.apply(JSON.parse(message.value));
      await consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }]);
    },
  });
}

export default defineLab({
  title: 'kafkajs: a connection error stops the consumer for good',
  records: [{ key: 'alice', value: { amount: 10 } }],
  faults: ['lost-request', 'lost-response'],
  checks: ['no-loss', 'no-stall'],
  bug: (context) => consume(context, false),
  // The process exits when kafkajs does not restart the consumer.
  fix: (context) => consume(context, true),
});
