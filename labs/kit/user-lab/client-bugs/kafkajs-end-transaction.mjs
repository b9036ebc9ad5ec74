// kafkajs 2.2.4: after one failed EndTxn request, a producer can never begin another transaction.
// The request is not retried, and the producer stays in the state COMMITTING, in which abort() also throws.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function write(producer, record) {
  await producer.connect();
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages: [{ key: record.key, value: JSON.stringify(record) }] });
    await transaction.commit();
  } catch (error) {
    await transaction.abort();
    throw error;
  }
}

async function produce({ brokers, source, clock, name }, replaces) {
  const kafka = new Kafka({ brokers });
  const retry = { retries: Number.MAX_SAFE_INTEGER };
  const create = () => kafka.producer({ transactionalId: name, idempotent: true, maxInFlightRequests: 1, retry });
  let producer = create();
  async function deliver(record) {
    try {
      await write(producer, record);
    } catch (error) {
      console.log(error.message);
      if (replaces) {
        await producer.disconnect();
        producer = create();
      }
      await clock.sleep(5000);
      await deliver(record);
    }
  }
  while (source.running) {
    for (const record of await source.poll()) {
      await deliver(record);
      await source.accept(record);
    }
  }
}

export default defineLab({
  title: 'kafkajs: a transactional producer is unusable after a connection error',
  topics: { orders: { output: true } },
  records: [{ key: 'alice', value: { amount: 10 } }],
  faults: ['lost-request', 'lost-response'],
  checks: ['no-loss', 'no-stall'],
  bug: { producer: (context) => produce(context, false) },
  // A new producer after each error. The failed commit may have succeeded, so its repetition can be a duplicate.
  fix: { producer: (context) => produce(context, true) },
});
