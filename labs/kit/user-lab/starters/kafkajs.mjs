// The usual kafkajs producer and consumer, unmodified. It needs `npm install kafkajs` in your project.
// Run it with `mqlab lab run FILE`. Then try `--sweep acks=1,all --sweep handler=unawaited,awaited`.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function produce({ brokers, source }, acks) {
  const producer = new Kafka({ brokers }).producer();
  await producer.connect();
  while (source.running) {
    for (const record of await source.poll()) {
      // If kafkajs gives up, the exception ends the process. The source then offers the record again.
      await producer.send({ topic: 'orders', acks, messages: [{ key: record.key, value: JSON.stringify(record) }] });
      await source.accept(record); // The 200 response. From now on, the record must not be lost.
    }
  }
}

async function consume({ brokers, store, crash }, awaits) {
  const consumer = new Kafka({ brokers }).consumer({ groupId: 'billing', sessionTimeout: 10_000 });
  // After some errors, kafkajs stops the consumer and does not restart it.
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || crash());
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    async eachMessage({ message }) {
      const applied = store.apply(JSON.parse(message.value));
      // kafkajs commits the offset when this function has returned.
      if (awaits) await applied;
    },
  });
}

export default defineLab({
  title: 'Does a kafkajs service lose a record?',
  parameters: {
    acks: {
      about: 'The replicas that must have a record before its acknowledgement.',
      choices: ['1', 'all'],
      default: 'all',
    },
    handler: {
      about: 'Whether eachMessage waits for its work.',
      choices: ['unawaited', 'awaited'],
      default: 'unawaited',
    },
  },
  brokers: 3,
  topics: { orders: { partitions: 3, consumers: 2, settings: { 'min.insync.replicas': 2 } } },
  records: ['alice', 'bob', 'carol'].map((key) => ({ key, value: { amount: 10 }, delayMs: 500 })),
  faults: ['crash', 'lost-response', 'disconnect-broker'],
  checks: ['no-loss'],

  bug: {
    producer: (context) => produce(context, context.parameters.acks === 'all' ? -1 : 1),
    consumer: (context) => consume(context, context.parameters.handler === 'awaited'),
  },
  fix: {
    producer: (context) => produce(context, -1),
    consumer: (context) => consume(context, true),
  },
  expect: ({ acks, handler }) => ({ bug: acks === 'all' && handler === 'awaited' ? [] : ['no-loss'] }),
});
