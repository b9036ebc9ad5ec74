// @platformatic/kafka: a transactional processor that keeps its partition in a rebalance writes an output twice.
// The rejoin resets the position to the committed offset, although a Fetch in flight has delivered later records.
import { Consumer, Producer, roundRobinAssigner, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function transform({ brokers, name, clock, store }, { guard }) {
  while (name === 'c2' && !(await store.get('started'))) await clock.sleep(1000);
  const client = { clientId: name, bootstrapBrokers: brokers };
  const consumer = new Consumer({
    ...client,
    groupId: 'billing',
    sessionTimeout: 15_000,
    heartbeatInterval: 500,
    maxWaitTime: 10_000,
    deserializers: stringDeserializers,
    // With sorted members, c1 keeps the partition when c2 joins.
    partitionAssigner: (id, members, ...rest) => roundRobinAssigner(id, new Map([...members].sort()), ...rest),
  });
  const producer = new Producer({ ...client, idempotent: true, timeout: 60_000, serializers: stringSerializers });
  const start = { mode: 'committed', fallbackMode: 'earliest' };
  const processed = new Map();
  for await (const message of await consumer.consume({ topics: ['orders'], ...start, autocommit: false })) {
    // The workaround: skip an offset that this process has already committed.
    if (guard && message.offset <= processed.get(message.partition)) continue;
    const transaction = await producer.beginTransaction();
    await transaction.addConsumer(consumer);
    await transaction.send({ messages: [{ topic: 'invoices', key: message.key, value: message.value }] });
    await transaction.addOffset(message);
    await transaction.commit();
    processed.set(message.partition, message.offset);
    await store.set('started', true); // Now c2 joins.
  }
}

export default defineLab({
  title: 'Does a transactional @platformatic/kafka processor keep its position in a rebalance?',
  topics: { orders: { consumers: 2 }, invoices: { output: true } },
  records: [0, 6000, 10_000].map((delayMs, value) => ({ key: 'alice', value, delayMs })),
  faults: ['slow-response'],
  maxFaults: 1,
  checks: ['no-duplicates'],

  bug: (context) => transform(context, { guard: false }),
  fix: (context) => transform(context, { guard: true }),
});
