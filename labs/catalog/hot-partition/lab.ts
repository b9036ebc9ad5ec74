// One large merchant fills one partition. A salt spreads its events, and lets a refund overtake its payment.
import { defineLab, type LabMessage, type LabOutcome, type LabProducerContext } from 'mqlab';

export const MERCHANT = 'acme';

type KeyOf = (event: LabMessage, sent: number) => string;

export async function sendAll({ source, producer }: LabProducerContext, keyOf: KeyOf): Promise<void> {
  let sent = 0;
  while (source.running) {
    for (const event of await source.poll()) {
      await producer.send('orders', { ...event, key: keyOf(event, sent++) });
      await source.accept(event);
    }
  }
}

export default defineLab({
  title: 'A salted key',
  parameters: {
    salts: { about: 'How many keys the hot key is split into.', min: 1, max: 64, default: 8 },
    partitions: { about: 'The partitions of the topic, each with one consumer.', min: 1, max: 8, default: 3 },
  },
  topics: ({ partitions }) => ({ orders: { partitions, consumers: partitions } }),
  // The key of a record here is what must stay in order. The producer chooses the key that Kafka sees.
  records: ['order-1', 'order-2', 'order-3'].flatMap((order) =>
    ['paid', 'refunded'].map((status) => ({ key: order, value: status })),
  ),
  faults: ['slow-store'],
  faultMs: 1000,
  maxFaults: 1,
  checks: ['key-order', 'no-loss', 'no-duplicates'],

  async consumer({ consumer, store }) {
    while (consumer.running) {
      const records = await consumer.poll();
      for (const record of records) await store.apply(record);
      await consumer.commit(records);
    }
  },

  // The events of one order get different salts.
  bug: {
    // #excerpt salted
    producer: (shop) => sendAll(shop, (_, sent) => `${MERCHANT}#${sent % shop.parameters.salts}`),
    // #end
  },

  // The merchant's orders spread, and each order stays in one partition.
  fix: {
    // #excerpt compound
    producer: (shop) => sendAll(shop, ({ key: order }) => `${MERCHANT}:${order}`),
    // #end
  },

  // A few salts can all hash to one partition.
  expect: ({ salts, partitions }) => ({
    bug: salts === 1 || partitions === 1 ? 'pass' : salts < 3 || partitions === 2 ? 'either' : 'fail',
  }),
});

/** Without faults, the merchant's events are spread. */
export const practiceGoal = ({ topics }: LabOutcome): true | string =>
  new Set(topics.orders!.map(({ partition }) => partition)).size > 1 || 'One partition gets all events.';
