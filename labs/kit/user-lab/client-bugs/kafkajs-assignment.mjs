// kafkajs 2.2.4: after a failed SyncGroup, a consumer keeps its old assignment and heartbeats in the new generation.
// The group looks stable, but no consumer reads the partitions that this member was given.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

/** Exits if the consumer heartbeats after a JoinGroup that gave it no assignment. */
function exitOnIncompleteJoin(consumer) {
  let joining = false;
  consumer.on(consumer.events.REQUEST, ({ payload }) => {
    if (payload.apiName === 'JoinGroup') joining = true;
  });
  consumer.on(consumer.events.GROUP_JOIN, () => {
    joining = false;
  });
  consumer.on(consumer.events.HEARTBEAT, () => joining && process.exit(1));
}

async function consume({ brokers, store, crash, clock, name }, watch) {
  // The group grows from one member to three, so its partitions move.
  await clock.sleep({ c3: 0, c2: 2000, c1: 9000 }[name]);
  const consumer = new Kafka({ brokers, clientId: name }).consumer({ groupId: 'billing', sessionTimeout: 9000 });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || crash());
  watch?.(consumer);
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    async eachMessage({ topic, partition, message }) {
      await store.apply(JSON.parse(message.value));
      await consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }]);
    },
  });
}

export default defineLab({
  title: 'kafkajs: a partition has no reader after a rebalance',
  topics: { orders: { partitions: 2, consumers: 3 } },
  records: [{ key: 'alice', value: { amount: 10 }, delayMs: 15_000 }],
  faults: ['lost-request', 'lost-response'],
  checks: ['no-loss', 'no-stall'],
  bug: (context) => consume(context),
  fix: (context) => consume(context, exitOnIncompleteJoin),
});
