// One partition has a backlog. A dispatcher forwards it to a topic with more partitions, so more consumers can work.
import { defineLab, type LabContext, type LabOutcome, type LabRecord } from 'mqlab';

/** The slow work. A payment also calls the bank, so it takes longer than a cancellation. */
export const work = ({ clock, parameters }: LabContext, event: LabRecord): Promise<void> =>
  clock.sleep(parameters['handler-time'] + (event.value === 'paid' ? 200 : 0));

/** A consumer of the temporary topic. */
export async function worker(context: LabContext): Promise<void> {
  const { consumer, store } = context;
  while (consumer.running) {
    const events = await consumer.poll();
    for (const event of events) {
      await work(context, event);
      await store.apply(event);
    }
    await consumer.commit(events);
  }
}

export default defineLab({
  title: 'Draining a backlog through a temporary topic',
  parameters: {
    factor: { about: 'The partitions and consumers of the temporary topic.', min: 1, max: 12, default: 3 },
    records: { about: 'The size of the backlog.', min: 2, max: 100, default: 12 },
    'handler-time': { about: 'The time to process one record.', unit: 'ms', min: 1, max: 2000, default: 200 },
  },
  records: ({ records }) =>
    Array.from({ length: records }, (_, n) => ({
      key: `order-${17 + Math.floor(n / 2)}`,
      value: n % 2 === 0 ? 'paid' : 'canceled',
    })),
  // The first topic has the backlog, and `bug` or `fix` is its consumer.
  topics: ({ factor }) => ({ orders: {}, drain: { partitions: factor } }),
  programs: ({ factor }) => ({ worker: { topic: 'drain', instances: factor, run: worker } }),
  faults: ['crash'],
  maxFaults: 2,
  // A crash causes duplicates, which this lab allows. Add 'no-duplicates' to see them.
  checks: ['key-order', 'no-loss'],

  // The events of one order race in different partitions.
  async bug({ consumer, producer, parameters }) {
    let turn = 0;
    while (consumer.running) {
      // #excerpt round-robin
      const events = await consumer.poll();
      // Round-robin fills the partitions evenly.
      const next = () => ({ partition: turn++ % parameters.factor });
      await Promise.all(events.map((event) => producer.send('drain', event, next())));
      await consumer.commit(events);
      // #end
    }
  },

  // One worker gets all events of an order. The commit follows the acknowledgements, so a crash loses nothing.
  async fix({ consumer, producer }) {
    while (consumer.running) {
      // #excerpt by-key
      const events = await consumer.poll();
      // No partition is given, so the hash of the key selects it.
      await Promise.all(events.map((event) => producer.send('drain', event)));
      await consumer.commit(events);
      // #end
    }
  },

  // With one partition, round-robin cannot separate two events.
  expect: ({ factor }) => ({ bug: factor > 1 ? ['key-order'] : 'pass' }),
});

/** Without faults, the backlog drains faster than one consumer could. */
export function practiceGoal({ effects }: LabOutcome): true | string {
  const times = effects.map(({ appliedAtMs }) => appliedAtMs);
  const ms = Math.round(Math.max(...times) - Math.min(...times));
  return ms <= 2500 || `The backlog takes ${ms} ms from its first event to its last. The limit is 2500 ms.`;
}
