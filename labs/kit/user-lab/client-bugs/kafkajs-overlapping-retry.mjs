// kafkajs 2.2.4: an idempotent producer writes a keyed record twice, with two sequence numbers.
// When one broker fails a send, the retry also repeats the request that a slower broker has not yet responded to.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function produce({ brokers, source }, split) {
  const retry = { retries: Number.MAX_SAFE_INTEGER };
  const producer = new Kafka({ brokers }).producer({ idempotent: true, maxInFlightRequests: 1, retry });
  await producer.connect();
  const pending = [];
  while (source.running) {
    const polled = await source.poll();
    pending.push(...polled);
    if (polled.length > 0 || pending.length === 0) continue;
    const records = pending.splice(0);
    const messages = records.map((record) => ({ key: record.key, value: JSON.stringify(record) }));
    // A send that has rejected is not repeated, so only kafkajs can cause a duplicate.
    for (const batch of split(messages)) await producer.send({ topic: 'orders', messages: batch }).catch(console.log);
    await source.accept(records);
  }
}

export default defineLab({
  title: 'kafkajs: an idempotent send to several brokers writes a duplicate',
  brokers: 3,
  topics: { orders: { partitions: 3 } },
  records: ['bob', 'carol'].map((key) => ({ key, value: { amount: 10 } })),
  faults: ['lost-request', 'slow-response'],
  checks: ['no-duplicates'],
  bug: { producer: (context) => produce(context, (messages) => [messages]) },
  // Each send goes to one partition.
  fix: { producer: (context) => produce(context, (messages) => messages.map((message) => [message])) },
});
