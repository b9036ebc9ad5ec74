// One consumer hands its records to several workers. The events of one order must still be applied in order.
import { defineLab, type LabContext, type LabOutcome, type LabRecord } from 'mqlab';

/** FNV-1a, with a final mix for the low bits. */
export function hash(key: string | null): number {
  let sum = 0x811c9dc5;
  for (const unit of (key ?? '').split('')) sum = Math.imul(sum ^ unit.charCodeAt(0), 0x01000193);
  sum = Math.imul(sum ^ (sum >>> 16), 0x85ebca6b);
  return (sum ^ (sum >>> 13)) >>> 0;
}

/** One worker. It processes the events of a queue one at a time. */
async function work(queue: LabRecord[], { store, clock }: LabContext): Promise<void> {
  for (let event = queue.shift(); event !== undefined; event = queue.shift()) {
    await clock.sleep(event.headers.ms);
    await store.apply(event);
  }
}

export default defineLab({
  title: 'Per-key order with parallel workers',
  parameters: {
    workers: { about: 'The number of workers.', min: 1, max: 32, default: 4 },
    orders: { about: 'The number of orders, with two events each.', min: 1, max: 50, default: 4 },
  },
  // The header is the processing time. A payment takes longer than a cancellation.
  records: ({ orders }) =>
    Array.from({ length: orders }, (_, n) => [
      { key: `order-${17 + n}`, value: 'paid', headers: { ms: 150 } },
      { key: `order-${17 + n}`, value: 'canceled', headers: { ms: 10 } },
    ]).flat(),
  faults: ['crash', 'rebalance'],
  maxFaults: 2,
  // A crash causes duplicates, which this lab allows. Add 'no-duplicates' to see them.
  checks: ['key-order', 'no-loss'],

  // A thread pool: "canceled" can overtake "paid".
  async bug(context) {
    const { consumer, parameters } = context;
    while (consumer.running) {
      // #excerpt thread-pool
      const events = await consumer.poll();
      // All workers share one queue, so any free worker takes the next event.
      const queues = Array(parameters.workers).fill([...events]);
      await Promise.all(queues.map((queue) => work(queue, context)));
      await consumer.commit(events);
      // #end
    }
  },

  // Per-key queues: one worker gets all events of an order.
  async fix(context) {
    const { consumer, parameters } = context;
    while (consumer.running) {
      // #excerpt keyed-queues
      const events = await consumer.poll();
      // Each worker has its own queue, and the key selects it.
      const queues = [...Map.groupBy(events, ({ key }) => hash(key) % parameters.workers).values()];
      await Promise.all(queues.map((queue) => work(queue, context)));
      await consumer.commit(events);
      // #end
    }
  },

  // With one worker, a pool cannot reorder.
  expect: ({ workers }) => ({ bug: workers > 1 ? ['key-order'] : 'pass' }),
});

/** Without faults, the payments of different orders overlap. */
export function practiceGoal({ effects }: LabOutcome): true | string {
  const times = effects.flatMap(({ value, appliedAtMs }) => (value === 'paid' ? appliedAtMs : []));
  return times.some((ms, at) => ms - times[at - 1]! < 150) || 'No two payments were processed in parallel.';
}
