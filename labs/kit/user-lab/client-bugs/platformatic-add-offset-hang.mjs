// @platformatic/kafka: after the consumer has lost one connection, `transaction.addOffset()` never returns.
// A message stores the id of the group coordinator, which is null while the consumer reconnects. The producer retries
// with that id, and an idempotent producer has no retry limit by default.
import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function transform({ brokers, name }, options) {
  const client = { clientId: name, bootstrapBrokers: brokers };
  const consumer = new Consumer({ ...client, groupId: 'billing', deserializers: stringDeserializers });
  const producer = new Producer({ ...client, idempotent: true, serializers: stringSerializers, ...options });
  const stream = await consumer.consume({
    topics: ['orders'],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
  });
  // An exception ends the process, which then restarts.
  for await (const message of stream) {
    const transaction = await producer.beginTransaction();
    await transaction.addConsumer(consumer);
    await transaction.send({ messages: [{ topic: 'invoices', key: message.key, value: message.value }] });
    await transaction.addOffset(message);
    await transaction.commit();
  }
}

export default defineLab({
  title: 'Does a transactional @platformatic/kafka processor survive a lost connection?',
  topics: { orders: {}, invoices: { output: true } },
  records: [0, 4000].map((delayMs) => ({ key: 'alice', value: { amount: 10 }, delayMs })),
  faults: ['lost-request', 'lost-response'],
  checks: ['no-stall'],

  bug: (context) => transform(context, {}),
  fix: (context) => transform(context, { retries: 3 }),
});
