// kafkajs 2.2.4: a record of an aborted transaction is committed with the next transaction.
// abort() does not cancel a send that waits for its retry, and the retry does not check which transaction is open.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function produce({ brokers, source, clock, name }, drains) {
  const retry = { retries: Number.MAX_SAFE_INTEGER };
  const options = { transactionalId: name, idempotent: true, maxInFlightRequests: 1, retry };
  const producer = new Kafka({ brokers }).producer(options);
  await producer.connect();
  // Other work of the transaction, such as a call to a payment service.
  async function charge({ value }) {
    await clock.sleep(value.valid ? 1000 : 100);
    if (!value.valid) throw new Error('The payment was declined.');
  }
  while (source.running) {
    for (const record of await source.poll()) {
      const transaction = await producer.transaction();
      const message = { key: record.key, value: JSON.stringify(record) };
      const sent = transaction.send({ topic: record.value.valid ? 'orders' : 'payments', messages: [message] });
      try {
        await Promise.all([sent, charge(record)]);
        await transaction.commit();
      } catch {
        if (drains) await Promise.allSettled([sent]);
        await transaction.abort();
      }
      await source.accept(record);
    }
  }
}

export default defineLab({
  title: 'kafkajs: a send of an aborted transaction joins the next one',
  topics: { orders: { output: true }, payments: { output: true } },
  records: [false, true].map((valid) => ({ key: 'alice', value: { valid } })),
  faults: ['lost-request', 'rejected-write'],
  checks: [({ topics }) => topics.payments.length === 0 || 'r1 is committed, although its transaction was aborted.'],
  bug: { producer: (context) => produce(context, false) },
  // Wait for every send before the abort.
  fix: { producer: (context) => produce(context, true) },
});
