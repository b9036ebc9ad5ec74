// @platformatic/kafka: with `groupProtocol: 'consumer'`, every `transaction.addOffset()` fails.
// The client sends generation 0 in place of the member epoch, and gets ILLEGAL_GENERATION.
import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function transform({ brokers, name }, { groupProtocol }) {
  const client = { clientId: name, bootstrapBrokers: brokers };
  const consumer = new Consumer({ ...client, groupId: 'billing', groupProtocol, deserializers: stringDeserializers });
  const producer = new Producer({ ...client, idempotent: true, serializers: stringSerializers });
  const stream = await consumer.consume({
    topics: ['orders'],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
  });
  for await (const message of stream) {
    const transaction = await producer.beginTransaction();
    try {
      await transaction.addConsumer(consumer);
      await transaction.send({ messages: [{ topic: 'invoices', key: message.key, value: message.value }] });
      await transaction.addOffset(message);
      await transaction.commit();
    } catch {
      await transaction.abort();
    }
  }
}

export default defineLab({
  title: 'Do @platformatic/kafka transactions work with the consumer group protocol?',
  topics: { orders: {}, invoices: { output: true } },
  records: [{ key: 'alice', value: { amount: 10 } }],
  checks: ['no-stall'],

  bug: (context) => transform(context, { groupProtocol: 'consumer' }),
  fix: (context) => transform(context, { groupProtocol: 'classic' }),
});
