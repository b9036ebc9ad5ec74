// kafkajs 2.2.4: seek() has no effect if the connection closes during the commit that implements it.
// The consumer reports no error and continues from its old position, so the records to be read again are skipped.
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
      try {
        await store.apply(JSON.parse(message.value));
      } catch {
        consumer.seek({ topic, partition, offset: message.offset }); // Read it again.
        return;
      }
      const offset = String(Number(message.offset) + 1);
      if (!autoCommit) await consumer.commitOffsets([{ topic, partition, offset }]);
    },
  });
}

export default defineLab({
  title: 'kafkajs: a seek is silently dropped',
  records: [{ key: 'alice', value: { amount: 10 } }],
  faults: ['store-error', 'lost-request', 'lost-response'],
  checks: ['no-loss'],
  bug: (context) => consume(context, true),
  // Without autoCommit, a seek needs no request.
  fix: (context) => consume(context, false),
});
