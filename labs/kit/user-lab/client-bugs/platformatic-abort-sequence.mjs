// @platformatic/kafka: after one failed send and an abort, every later transaction of the producer fails.
// The failed send has used up a sequence number, and the abort does not reset it. The broker responds to each later
// batch with OUT_OF_ORDER_SEQUENCE_NUMBER.
import { Producer, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function produce({ brokers, name, source }, { replace }) {
  const settings = { clientId: name, bootstrapBrokers: brokers, serializers: stringSerializers };
  const create = () => new Producer({ ...settings, idempotent: true });
  let producer = create();
  while (source.running) {
    for (const record of await source.poll()) {
      const transaction = await producer.beginTransaction();
      try {
        await transaction.send({ messages: [{ topic: 'orders', key: record.key, value: JSON.stringify(record) }] });
        await transaction.commit();
      } catch {
        await transaction.abort();
        if (replace) {
          await producer.close();
          producer = create();
        }
      }
      await source.accept(record);
    }
  }
}

export default defineLab({
  title: 'Can a @platformatic/kafka producer continue after it has aborted a transaction?',
  topics: { orders: { settings: { 'max.message.bytes': 1000 } } },
  // The broker rejects the second record, because it is too large.
  records: ['small', 'large'.repeat(400), 'small', 'small'].map((value) => ({ key: 'alice', value })),
  checks: [
    ({ records, topics }) => {
      const missing = records.filter(({ id, value }) => value === 'small' && !topics.orders.some((r) => r.id === id));
      return missing.length === 0 || `The producer could not write ${missing.map(({ id }) => id).join(' or ')}.`;
    },
  ],

  bug: { producer: (context) => produce(context, { replace: false }) },
  fix: { producer: (context) => produce(context, { replace: true }) },
});
