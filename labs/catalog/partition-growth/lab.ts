// A topic gets more partitions while orders wait in it. A key moves, and its payment overtakes its order.
import { defineLab, type LabContext, type LabOffsets, type LabOutcome, type LabProducerContext } from 'mqlab';

/** Sends every event, and grows the topic before the first payment. */
async function sendAll({ source, producer, parameters }: LabProducerContext, grow: (total: number) => Promise<void>) {
  let grown: Promise<void> | undefined;
  while (source.running) {
    for (const event of await source.poll()) {
      if (event.value === 'paid') await (grown ??= grow(parameters.partitions));
      await producer.send('orders', event);
      await source.accept(event);
    }
  }
}

export async function billing({ consumer, store, clock, parameters }: LabContext): Promise<void> {
  // By default, a consumer looks for new partitions only every five minutes.
  consumer.configure({ 'max.poll.records': 1, 'metadata.max.age.ms': 1000 });
  while (consumer.running) {
    for (const event of await consumer.poll()) {
      await clock.sleep(parameters['handler-time']);
      await store.apply(event);
      await consumer.commit(event);
    }
  }
}

const hasLag = ({ committed, end }: LabOffsets): boolean => (committed ?? 0) < end;

export default defineLab({
  title: 'Adding partitions during a backlog',
  parameters: {
    partitions: { about: 'The partitions after the change, up from one.', min: 2, max: 8, default: 2 },
    orders: { about: 'The orders that wait when the topic grows.', min: 1, max: 50, default: 6 },
    'handler-time': { about: 'How long one event takes.', unit: 'ms', min: 1, max: 5000, default: 500 },
  },
  topics: ({ partitions }) => ({ orders: { partitions: 1, consumers: partitions } }),
  // Every order is created before the change, and paid after it.
  records: ({ orders }) =>
    ['created', 'paid'].flatMap((value) =>
      Array.from({ length: orders }, (_, at) => ({ key: `order-${at + 1}`, value })),
    ),
  checks: ['key-order', 'no-loss', 'no-duplicates'],

  bug: {
    consumer: billing,
    // #excerpt at-once
    producer: (shop) => sendAll(shop, (total) => shop.admin.addPartitions('orders', total)),
    // #end
  },

  // The shop sends nothing until the consumers have caught up.
  fix: {
    consumer: billing,
    // #excerpt drain-first
    producer: (shop) =>
      sendAll(shop, async (total) => {
        while ((await shop.admin.offsets('orders')).some(hasLag)) await shop.clock.sleep(200);
        await shop.admin.addPartitions('orders', total);
      }),
    // #end
  },

  // A short backlog can be gone before the consumers have found the new partitions.
  expect: ({ orders, 'handler-time': ms }) => ({ bug: orders >= 6 && ms >= 500 ? 'fail' : 'either' }),
});

/** Without faults, the topic grows after the orders are created, and some payments use a new partition. */
export function practiceGoal({ topics }: LabOutcome): true | string {
  const moved = topics.orders!.filter(({ partition }) => partition > 0);
  if (moved.some(({ value }) => value === 'created')) return 'The topic grew before the orders were created.';
  return moved.length > 0 || 'No payment uses a new partition.';
}
