// kafkajs 2.2.4: a read_committed consumer receives a record of an aborted transaction. It needs no fault.
// It expects a fetch's aborted transactions in the order of their first offsets, but brokers list them as they ended.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function produce({ brokers, source }, partitionOf) {
  const kafka = new Kafka({ brokers });
  const open = [];
  while (source.running) {
    for (const record of await source.poll()) {
      const producer = kafka.producer({ transactionalId: record.key, idempotent: true, maxInFlightRequests: 1 });
      await producer.connect();
      const transaction = await producer.transaction();
      const message = { key: record.key, value: JSON.stringify(record), partition: partitionOf(open.length) };
      await transaction.send({ topic: 'orders', messages: [message] });
      open.push({ transaction, record });
    }
    // Two producers have a transaction open. The one that began last aborts first.
    if (open.length < 2) continue;
    for (const { transaction, record } of open.splice(0).reverse()) {
      await transaction.abort();
      await source.accept(record);
    }
  }
}

export default defineLab({
  title: 'kafkajs: a consumer receives an aborted record when two transactions overlap',
  topics: { orders: { partitions: 2 } },
  records: ['alice', 'bob'].map((key) => ({ key, value: { amount: 10 } })),
  checks: [({ applied }) => applied.length === 0 || `${applied[0].id} was applied, but its transaction was aborted.`],
  async consumer({ brokers, store }) {
    const consumer = new Kafka({ brokers }).consumer({ groupId: 'billing', readUncommitted: false });
    await consumer.connect();
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ eachMessage: ({ message }) => store.apply(JSON.parse(message.value)) });
  },
  bug: { producer: (context) => produce(context, () => 0) },
  // Each partition has one transactional producer.
  fix: { producer: (context) => produce(context, (producer) => producer) },
});
