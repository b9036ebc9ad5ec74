// One consumer hands its records to several workers. The events of one order must still be applied in order.
// Run it with `mqlab lab run FILE`. Then try `--sweep workers=1,2,4,8`, or put your own dispatcher into `fix`.
import { defineLab } from 'mqlab';

const hash = (key) => [...key].reduce((sum, letter) => (sum * 31 + letter.codePointAt(0)) >>> 0, 0);

/** One worker. It processes the records of a queue one at a time. */
async function work(queue, { store, clock }) {
  while (queue.length > 0) {
    const record = queue.shift();
    await clock.sleep(Math.random() * 200); // Math.random follows the seed, so a run can be replayed.
    await store.apply(record); // The business effect, which the checks count.
  }
}

export default defineLab({
  title: 'Per-key order with parallel workers',
  parameters: {
    workers: { about: 'The number of workers.', min: 1, max: 32, default: 4 },
    orders: { about: 'The number of orders, with two events each.', min: 1, max: 50, default: 4 },
  },
  records: ({ orders }) =>
    Array.from({ length: orders }, (_, n) => [
      { key: `order-${n}`, value: 'created' },
      { key: `order-${n}`, value: 'paid' },
    ]).flat(),
  // Also available: pause, restart, resend, slow-store, store-error, send-error, commit-error.
  faults: ['crash', 'rebalance'],
  // A crash causes duplicates, which this lab allows. Add 'no-duplicates' to see them.
  checks: ['key-order', 'no-loss'],

  // A thread pool: any free worker takes the next record, so "paid" can overtake "created".
  async bug(context) {
    const { consumer, parameters } = context;
    while (consumer.running) {
      const records = await consumer.poll();
      const queues = Array(parameters.workers).fill([...records]); // All workers share one queue.
      await Promise.all(queues.map((queue) => work(queue, context)));
      await consumer.commit(records);
    }
  },

  // One queue per worker. The key selects the queue, so one worker gets all events of an order.
  async fix(context) {
    const { consumer, parameters } = context;
    while (consumer.running) {
      const records = await consumer.poll();
      const queues = Array.from({ length: parameters.workers }, () => []);
      for (const record of records) queues[hash(record.key) % queues.length].push(record);
      await Promise.all(queues.map((queue) => work(queue, context)));
      await consumer.commit(records);
    }
  },

  // With one worker, a pool cannot reorder.
  expect: ({ workers }) => ({ bug: workers > 1 ? 'fail' : 'pass' }),
});
