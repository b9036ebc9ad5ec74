// kafkajs 2.2.4: an idempotent producer writes a record without a key twice.
// Each retry calls the round-robin partitioner again, and the next partition cannot recognize the duplicate.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function produce({ brokers, source }, partitionOf) {
  const retry = { retries: Number.MAX_SAFE_INTEGER };
  const producer = new Kafka({ brokers }).producer({ idempotent: true, maxInFlightRequests: 1, retry });
  await producer.connect();
  while (source.running) {
    for (const record of await source.poll()) {
      const message = { value: JSON.stringify(record), partition: partitionOf(record) };
      // A send that has rejected is not repeated, so only kafkajs can cause a duplicate.
      await producer.send({ topic: 'orders', messages: [message] }).catch(console.log);
      await source.accept(record);
    }
  }
}

export default defineLab({
  title: 'kafkajs: an idempotent producer duplicates a record without a key',
  topics: { orders: { partitions: 2 } },
  records: [{ key: null, value: { amount: 10 } }],
  faults: ['lost-request', 'lost-response'],
  checks: ['no-duplicates'],
  bug: { producer: (context) => produce(context, () => undefined) },
  // The application chooses the partition, once.
  fix: { producer: (context) => produce(context, () => Math.floor(Math.random() * 2)) },
});
