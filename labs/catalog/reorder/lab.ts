// Two batches are in flight. The first fails and is retried, so the second reaches the log before it.
// Try `--sweep max.in.flight.requests.per.connection=1,5 --sweep enable.idempotence=false,true`.
import { defineLab } from 'mqlab';

export default defineLab({
  title: 'Reordering by producer retries',
  parameters: {
    'max.in.flight.requests.per.connection': {
      about: 'How many requests the producer sends without waiting for a response.',
      min: 1,
      max: 5,
      default: 5,
    },
    'enable.idempotence': {
      about: 'Whether the broker accepts batches only in the order of their sequence numbers.',
      choices: ['false', 'true'],
      default: 'false',
    },
  },
  records: ['paid', 'canceled', 'refunded'].map((value) => ({ key: 'order-17', value })),
  faults: ['outage', 'rejected-write', 'lost-response'],
  checks: ['key-order', 'no-duplicates', 'no-loss'],

  // It does not wait for one send before the next, so several requests can be in flight.
  async producer({ source, producer }) {
    while (source.running) {
      for (const record of await source.poll()) producer.send('orders', record).then(() => source.accept(record));
    }
  },

  // The parameters have the names of Kafka's settings.
  bug: { settings: (parameters) => parameters },
  // The broker rejects a batch that overtakes another, and the client retries in order.
  fix: { settings: { 'enable.idempotence': true, 'max.in.flight.requests.per.connection': 5 } },

  // One request in flight keeps the order, but only idempotence also removes the duplicate of a retry.
  expect(parameters) {
    if (parameters['enable.idempotence'] === 'true') return { bug: [] };
    const canOvertake = parameters['max.in.flight.requests.per.connection'] > 1;
    return { bug: canOvertake ? ['key-order', 'no-duplicates'] : ['no-duplicates'] };
  },
});

/** The practice task starts with these values of the parameters. */
export const practice = { settings: { 'enable.idempotence': false, 'max.in.flight.requests.per.connection': 5 } };
