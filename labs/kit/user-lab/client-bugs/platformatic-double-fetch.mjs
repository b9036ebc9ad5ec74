// @platformatic/kafka: after a leader change, one stream delivers a record twice, without a rebalance or a restart.
// Fetches in flight are tracked by broker, so the new leader gets both the retry of the old Fetch and a new one.
import { Consumer, stringDeserializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function consume({ brokers, name, store }, { guard }) {
  const consumer = new Consumer({
    clientId: name,
    bootstrapBrokers: brokers,
    groupId: 'billing',
    retries: 30, // Outlasts the failover.
    deserializers: stringDeserializers,
  });
  const delivered = new Map();
  for await (const message of await consumer.consume({ topics: ['orders'], mode: 'earliest', autocommit: false })) {
    // The workaround: skip an offset that this stream has already delivered.
    if (guard && message.offset <= delivered.get(message.partition)) continue;
    delivered.set(message.partition, message.offset);
    await store.apply(JSON.parse(message.value));
    await message.commit();
  }
}

export default defineLab({
  title: 'Does a @platformatic/kafka stream deliver each record once during a failover?',
  brokers: 3,
  topics: { orders: { partitions: 2 } },
  records: [0, 0, 6000, 0, 3000, 0, 3000, 0].map((delayMs, value) => ({
    key: value % 2 ? 'bob' : 'alice',
    value,
    delayMs,
  })),
  faults: ['kill-broker'],
  maxFaults: 1,
  checks: ['no-duplicates'],

  bug: (context) => consume(context, { guard: false }),
  fix: (context) => consume(context, { guard: true }),
});
