// @platformatic/kafka: after a failover, a send for several partitions hangs until their leaders coincide again.
// The client retries the whole Produce request at the leader of its first message, although the partitions now have
// different leaders.
import { Producer, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

const partitions = [...Array(12).keys()];

async function produce({ brokers, name, source, store }, { together }) {
  const producer = new Producer({
    clientId: name,
    bootstrapBrokers: brokers,
    idempotent: true,
    serializers: stringSerializers,
  });
  while (source.running) {
    for (const record of await source.poll()) {
      const messages = partitions.map((partition) => ({ topic: 'orders', partition, value: JSON.stringify(record) }));
      const timer = setTimeout(() => store.set('late', true).then(() => process.exit(1)), 60_000);
      if (together) await producer.send({ messages });
      else for (const message of messages) await producer.send({ messages: [message] });
      clearTimeout(timer);
      await source.accept(record);
    }
  }
}

export default defineLab({
  title: 'Does a @platformatic/kafka send for several partitions survive a failover?',
  brokers: 3,
  topics: { orders: { partitions: partitions.length } },
  records: [{ key: 'alice', value: { amount: 10 } }],
  faults: ['kill-broker', 'lost-response'],
  checks: ['no-stall', ({ store }) => !store.late || 'A send took more than a minute.'],

  bug: { producer: (context) => produce(context, { together: true }) },
  fix: { producer: (context) => produce(context, { together: false }) },
});
