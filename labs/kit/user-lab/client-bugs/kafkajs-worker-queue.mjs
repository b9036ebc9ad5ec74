// kafkajs 2.2.4: after one closed connection, a consumer of several brokers sends no more requests and reports no crash.
// A batch is queued just as the worker's loop ends. No worker takes it, and the fetchers wait for it forever.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function consume({ brokers, store, crash }, { watchdog }) {
  const timing = { sessionTimeout: 9000, heartbeatInterval: 1000, maxWaitTimeInMs: 1000 };
  const consumer = new Kafka({ brokers }).consumer({ groupId: 'billing', ...timing });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || crash());
  if (watchdog) {
    // The workaround: exit after 12 s without a request. The process then restarts.
    let timer;
    consumer.on(consumer.events.REQUEST, () => {
      clearTimeout(timer);
      timer = setTimeout(() => process.exit(1), 12_000);
    });
  }
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: ({ message }) => store.apply(JSON.parse(message.value)) });
}

export default defineLab({
  title: 'kafkajs: a consumer is silent after a lost Heartbeat',
  brokers: 3,
  topics: { orders: { partitions: 3 } },
  // The first record shifts the fetches of its leader, so the coordinator has a Fetch pending at a Heartbeat.
  // On a real cluster, the outcome depends on which broker is the coordinator. Expect to repeat the run.
  records: [1000, 9000].map((delayMs, value) => ({ key: 'alice', value, delayMs })),
  faults: ['lost-request'],
  maxFaults: 1,
  checks: ['no-loss', 'no-stall'],
  bug: (context) => consume(context, { watchdog: false }),
  fix: (context) => consume(context, { watchdog: true }),
});
