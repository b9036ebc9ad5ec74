// kafkajs 2.2.4: after a failed SyncGroup, a consumer keeps its old assignment and heartbeats in the new generation.
// The group looks stable, but no consumer reads the partitions that this member was given.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function consume({ brokers, store, crash }, options) {
  const consumer = new Kafka({ brokers }).consumer({ groupId: 'billing', ...options });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || crash());
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: ({ message }) => store.apply(JSON.parse(message.value)) });
}

export default defineLab({
  title: 'kafkajs: a partition has no reader after a rebalance',
  topics: { orders: { partitions: 2, consumers: 2 } },
  records: [{ key: 'alice', value: { amount: 10 }, delayMs: 1000 }],
  faults: ['crash', 'lost-request', 'lost-response'],
  checks: ['no-loss', 'no-stall'],
  bug: (context) => consume(context, {}),
  // Without retries, the error restarts the consumer, which then joins the group again.
  fix: (context) => consume(context, { retry: { retries: 0 } }),
});
