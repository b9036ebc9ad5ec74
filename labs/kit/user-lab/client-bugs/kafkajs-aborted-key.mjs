// kafkajs 2.2.4: a read_committed consumer receives the records of an aborted transaction. It needs no fault.
// It mistakes a record whose key is four zero bytes, such as the 32-bit integer 0, for the abort marker.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

function asInteger(key) {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(Number(key)); // As Java's IntegerSerializer does.
  return bytes;
}

async function produce({ brokers, source, name }, serialize) {
  const producer = new Kafka({ brokers }).producer({ transactionalId: name, idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  while (source.running) {
    for (const record of await source.poll()) {
      const transaction = await producer.transaction();
      const message = { key: serialize(record.key), value: JSON.stringify(record) };
      await transaction.send({ topic: 'orders', messages: [message] });
      await (record.value.valid ? transaction.commit() : transaction.abort());
      await source.accept(record);
    }
  }
}

export default defineLab({
  title: 'kafkajs: a consumer receives an aborted record with the key 0',
  records: [
    { key: '0', value: { valid: false } },
    { key: '1', value: { valid: true } },
  ],
  checks: [({ applied }) => applied.every(({ value }) => value.valid) || 'An aborted record was applied.'],
  async consumer({ brokers, store }) {
    const consumer = new Kafka({ brokers }).consumer({ groupId: 'billing', readUncommitted: false });
    await consumer.connect();
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ eachMessage: ({ message }) => store.apply(JSON.parse(message.value)) });
  },
  bug: { producer: (context) => produce(context, asInteger) },
  // Keys as text.
  fix: { producer: (context) => produce(context, String) },
});
