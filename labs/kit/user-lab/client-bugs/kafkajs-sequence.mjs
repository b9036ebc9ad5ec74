// kafkajs 2.2.4: an idempotent producer acknowledges a record that was never written.
// After a lost Produce response, it reuses the sequence number for another send, which the broker drops as a duplicate.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function produce({ brokers, source }, concurrently) {
  const producer = new Kafka({ brokers }).producer({ idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  async function send(record) {
    // If kafkajs gives up, the exception ends the process, so no later send uses this producer.
    await producer.send({ topic: 'orders', messages: [{ key: record.key, value: JSON.stringify(record) }] });
    await source.accept(record);
  }
  while (source.running) {
    for (const record of await source.poll()) {
      const sent = send(record);
      if (!concurrently) await sent;
    }
  }
}

export default defineLab({
  title: 'kafkajs: an idempotent producer loses an acknowledged record',
  records: ['alice', 'bob'].map((key) => ({ key, value: { amount: 10 } })),
  faults: ['lost-request', 'lost-response', 'kill-broker'],
  checks: ['no-loss'],
  // Sends overlap, as in the request handlers of a web service.
  bug: { producer: (context) => produce(context, true) },
  // One send at a time.
  fix: { producer: (context) => produce(context, false) },
});
