// One partition has a backlog. A dispatcher forwards it to a topic with more partitions, so more consumers can work.
// Run it with `mqlab lab run FILE`. Then try `--sweep factor=1,2,4`, or put your own dispatcher into `fix`.
import { defineLab } from 'mqlab';

/** A consumer of the temporary topic. It does the slow work. */
async function worker({ consumer, store, clock, parameters }) {
  while (consumer.running) {
    const records = await consumer.poll();
    for (const record of records) {
      await clock.sleep(parameters['handler-time']);
      await store.apply(record); // The business effect, which the checks count.
    }
    await consumer.commit(records);
  }
}

export default defineLab({
  title: 'Draining a backlog through a temporary topic',
  parameters: {
    factor: { about: 'The partitions and consumers of the temporary topic.', min: 1, max: 12, default: 3 },
    records: { about: 'The size of the backlog.', min: 11, max: 100, default: 12 },
    'handler-time': { about: 'The time to process one record.', unit: 'ms', min: 1, max: 2000, default: 200 },
  },
  // The first topic receives the records. Every consumer runs the application, and `consumer.topic` tells it its role.
  topics: ({ factor }) => ({
    orders: { partitions: 1, consumers: 1 },
    temporary: { partitions: factor, consumers: factor },
  }),
  records: ({ records }) => Array.from({ length: records }, (_, n) => ({ key: `user-${n % 10}`, value: n })),
  // Also available: pause, restart, rebalance, resend, slow-store, store-error, send-error, commit-error.
  faults: ['crash'],
  // A crash causes duplicates, which this lab allows. Add 'no-duplicates' to see them.
  checks: ['no-loss', 'key-order'],

  // The dispatcher commits before the broker has acknowledged its sends. A crash then loses records.
  async bug(context) {
    const { consumer, producer } = context;
    if (consumer.topic === 'temporary') return worker(context);
    while (consumer.running) {
      const records = await consumer.poll();
      await consumer.commit(records);
      await Promise.all(records.map((record) => producer.send('temporary', record)));
    }
  },

  // It commits only what is acknowledged. The key selects the partition, which keeps the order of each user.
  async fix(context) {
    const { consumer, producer } = context;
    if (consumer.topic === 'temporary') return worker(context);
    while (consumer.running) {
      const records = await consumer.poll();
      await Promise.all(records.map((record) => producer.send('temporary', record)));
      await consumer.commit(records);
    }
  },
});
