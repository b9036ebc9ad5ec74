// kafkajs 2.2.4: after a failed heartbeat or commit, autoCommit leaves a processed batch uncommitted.
// Nothing commits it until another record arrives. The group shows lag, and a restart processes the batch again.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function consume({ brokers, store, crash }, autoCommit) {
  const consumer = new Kafka({ brokers }).consumer({ groupId: 'billing' });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || crash());
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    autoCommit,
    async eachMessage({ topic, partition, message }) {
      await store.apply(JSON.parse(message.value));
      const offset = String(Number(message.offset) + 1);
      if (!autoCommit) await consumer.commitOffsets([{ topic, partition, offset }]);
    },
  });
}

export default defineLab({
  title: 'kafkajs: autoCommit never commits a processed record',
  records: [{ key: 'alice', value: { amount: 10 }, delayMs: 4000 }],
  faults: ['lost-request', 'lost-response'],
  checks: ['no-loss', 'no-stall'],
  bug: (context) => consume(context, true),
  // commitOffsets() retries a failed request.
  fix: (context) => consume(context, false),
});
