// @platformatic/kafka: a transaction commits its output without one of its offsets.
// An `addOffset()` call that overlaps another one resolves, but its offset is never sent. After the next restart
// or rebalance, that record is processed again.
import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function transform({ brokers, name }, { overlap }) {
  const client = { clientId: name, bootstrapBrokers: brokers };
  const consumer = new Consumer({ ...client, groupId: 'billing', deserializers: stringDeserializers });
  const producer = new Producer({ ...client, idempotent: true, retries: 3, serializers: stringSerializers });
  const stream = await consumer.consume({
    topics: ['orders'],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
  });
  // Each transaction takes the messages that have arrived.
  for await (const first of stream) {
    const batch = [first];
    while (stream.readableLength > 0) batch.push(stream.read());
    const transaction = await producer.beginTransaction();
    await transaction.addConsumer(consumer);
    await transaction.send({ messages: batch.map(({ key, value }) => ({ topic: 'invoices', key, value })) });
    if (overlap) await Promise.all(batch.map((message) => transaction.addOffset(message)));
    else for (const message of batch) await transaction.addOffset(message);
    await transaction.commit();
  }
}

export default defineLab({
  title: 'Does a @platformatic/kafka transaction commit every offset that was added?',
  topics: { orders: {}, invoices: { output: true } },
  records: [1, 2].map((value) => ({ key: 'alice', value })),
  checks: ['no-stall'],

  bug: (context) => transform(context, { overlap: true }),
  fix: (context) => transform(context, { overlap: false }),
});
