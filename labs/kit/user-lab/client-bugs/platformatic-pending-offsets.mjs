// @platformatic/kafka: a transactional processor writes its output twice after a rebalance.
// OffsetFetch does not set `requireStable`, so the new owner ignores offsets that are pending in a transaction.
import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function transform({ brokers, name }, { fence }) {
  const client = { clientId: name, bootstrapBrokers: brokers, retries: 3 };
  const group = { groupId: 'billing', sessionTimeout: 6000, heartbeatInterval: 500 };
  const consumer = new Consumer({ ...client, ...group, deserializers: stringDeserializers });
  const producer = new Producer({
    ...client,
    idempotent: true,
    timeout: 60_000, // This is also the transaction timeout.
    serializers: stringSerializers,
    // The workaround: one transactional id per input partition, which ends the transaction of the previous owner.
    ...(fence && { transactionalId: 'orders-0', producerId: -1n, producerEpoch: -1 }),
  });
  async function isCommitted({ topic, partition, offset }) {
    const offsets = await consumer.listCommittedOffsets({ topics: [{ topic, partitions: [partition] }] });
    return offset < offsets.get(topic)[partition];
  }
  const start = { mode: 'committed', fallbackMode: 'earliest' };
  for await (const message of await consumer.consume({ topics: ['orders'], ...start, autocommit: false })) {
    const transaction = await producer.beginTransaction();
    await transaction.addConsumer(consumer);
    if (!(fence && (await isCommitted(message)))) {
      await transaction.send({ messages: [{ topic: 'invoices', key: message.key, value: message.value }] });
      await transaction.addOffset(message);
    }
    await transaction.commit();
  }
}

export default defineLab({
  title: 'Does a transactional @platformatic/kafka processor write each output once?',
  topics: { orders: {}, invoices: { output: true } },
  records: [{ key: 'alice', value: { amount: 10 } }],
  faults: ['pause', 'slow-request'],
  checks: ['no-duplicates'],

  bug: (context) => transform(context, { fence: false }),
  fix: (context) => transform(context, { fence: true }),
});
