// @platformatic/kafka 2.12.1: a READ_COMMITTED consumer receives the records of an aborted transaction.
// The client keeps one aborted range per producer id, so it skips only the last of several in a Fetch response.
// Version 2.15.0 fixes this. Until you upgrade, give the producer a new id after each abort.
import { Consumer, FetchIsolationLevels, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function produce({ brokers, name, source }, { replace }) {
  // Without a transactionalId, each producer gets a random one.
  const create = () =>
    new Producer({ clientId: name, bootstrapBrokers: brokers, idempotent: true, serializers: stringSerializers });
  let producer = create();
  while (source.running) {
    for (const record of await source.poll()) {
      const transaction = await producer.beginTransaction();
      await transaction.send({ messages: [{ topic: 'orders', key: record.key, value: JSON.stringify(record) }] });
      await (record.value === 'valid' ? transaction.commit() : transaction.abort());
      await source.accept(record);
      if (replace && record.value !== 'valid') {
        await producer.close();
        producer = create();
      }
    }
  }
}

export default defineLab({
  title: 'Does a READ_COMMITTED @platformatic/kafka consumer skip aborted records?',
  records: ['invalid', 'invalid', 'valid'].map((value) => ({ key: 'alice', value })),
  checks: [({ applied }) => applied.every(({ value }) => value === 'valid') || 'An aborted record was applied.'],

  async consumer({ brokers, name, store, clock }) {
    await clock.sleep(5000); // The consumer starts with a backlog.
    const consumer = new Consumer({
      clientId: name,
      bootstrapBrokers: brokers,
      groupId: 'billing',
      isolationLevel: FetchIsolationLevels.READ_COMMITTED,
      deserializers: stringDeserializers,
    });
    const stream = await consumer.consume({ topics: ['orders'], mode: 'earliest' });
    for await (const message of stream) await store.apply(JSON.parse(message.value));
  },
  bug: { producer: (context) => produce(context, { replace: false }) },
  fix: { producer: (context) => produce(context, { replace: true }) },
});
