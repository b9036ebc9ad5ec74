// kafkajs 2.2.4: disconnect() freezes the process at 100% CPU if a broker connection has closed seconds earlier.
// The consumer starts new fetchers although it has stopped, and they loop without ever returning to the event loop.
import { Kafka, logLevel } from 'kafkajs';
import { defineLab } from 'mqlab';

async function consume({ brokers, store, crash }, schedule) {
  // No timer runs during the freeze. This logger counts the rounds of the loop, and breaks it so that the run can end.
  let rounds = 0;
  function log({ log: { message } }) {
    if (message === 'consumer not running, exiting' && ++rounds === 1000) throw new Error('Frozen.');
  }
  const kafka = new Kafka({ brokers, logLevel: logLevel.DEBUG, logCreator: () => log });
  const consumer = kafka.consumer({ groupId: 'billing' });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || crash());
  async function shutDown() {
    await consumer.disconnect();
    if (rounds >= 1000) await store.set('frozen', true);
    process.exit(0);
  }
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: ({ message }) => store.apply(JSON.parse(message.value)) });
  // A deployment replaces the first process after two seconds.
  if (await store.set('deployed', true, { ifAbsent: true })) setTimeout(() => schedule(consumer, shutDown), 2000);
}

export default defineLab({
  title: 'kafkajs: disconnect() freezes the process',
  brokers: 3,
  records: [0, 6000].map((delayMs) => ({ key: 'alice', value: { amount: 10 }, delayMs })),
  maxFaults: 1,
  faults: ['lost-request', 'lost-response'],
  checks: [({ store }) => !store.frozen || 'disconnect() started an endless loop.'],
  bug: (context) => consume(context, (_consumer, shutDown) => shutDown()),
  // Just after a fetch has started, the fetchers are not being replaced.
  fix: (context) =>
    consume(context, (consumer, shutDown) => consumer.on(consumer.events.FETCH_START, () => queueMicrotask(shutDown))),
});
