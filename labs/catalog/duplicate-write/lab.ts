// The broker stores a record, and its response is lost. The producer cannot know that, and retries.
// Try `--sweep enable.idempotence=false,true --sweep resend=never,on-error`.
import { defineLab, type LabOutcome } from 'mqlab';

export default defineLab({
  title: 'Duplicate writes',
  parameters: {
    'enable.idempotence': {
      about: 'Whether the broker recognizes a retry by its producer id and sequence number.',
      choices: ['false', 'true'],
      default: 'false',
    },
    resend: {
      about: 'Whether the application sends again after an error.',
      choices: ['never', 'on-error'],
      default: 'never',
    },
  },
  brokers: 3,
  settings: { acks: 'all', 'min.insync.replicas': 2 },
  records: ['order-17', 'order-18'].map((key) => ({ key, value: { amount: 10 } })),
  // With send-error, the client gives up on a send that may have been written, as after delivery.timeout.ms.
  // Add 'crash' to see that idempotence does not outlive its process.
  faults: ['lost-response', 'kill-broker', 'send-error'],
  checks: ['no-duplicates', 'no-loss'],

  async producer({ source, producer, parameters }) {
    while (source.running) {
      for (const order of await source.poll()) {
        const send = (): Promise<void> => producer.send('orders', order); // The client retries inside this call.
        try {
          await (parameters.resend === 'on-error' ? send().catch(send) : send());
          await source.accept(order);
        } catch {
          // The order is not accepted, and its caller gets an error.
        }
      }
    }
  },

  // Nothing tells the broker that the retry is a batch that it already has.
  bug: { settings: (parameters) => ({ 'enable.idempotence': parameters['enable.idempotence'] }) },
  // The client retries with the same sequence number, so the broker discards the copy.
  fix: { settings: { 'enable.idempotence': true } },

  // Idempotence covers the client's own retries. A second send is a new record with a new sequence number.
  expect: ({ resend, 'enable.idempotence': isIdempotent }) => ({
    bug: isIdempotent === 'true' && resend === 'never' ? [] : ['no-duplicates'],
    fix: resend === 'never' ? [] : ['no-duplicates'],
  }),
});

/** An order is refused only if the client has given up on it. */
function acceptsAll({ records, accepted, faults }: LabOutcome): true | string {
  const refused = records.find(({ id }) => !accepted.some((order) => order.id === id));
  return (
    refused === undefined || faults.includes('send-error') || `The customer who ordered ${refused.id} got an error.`
  );
}

/** In the practice task, doing without retries is no way out. */
export const practice = { settings: { 'enable.idempotence': false }, checks: ['no-duplicates', 'no-loss', acceptsAll] };
