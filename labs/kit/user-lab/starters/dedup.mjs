// A consumer must apply each payment exactly once, although Kafka delivers it at least once.
// Run it with `mqlab lab run FILE`. Then try `--sweep ttl=1s,5s,1min`, or put your own strategy into `fix`.
import { defineLab } from 'mqlab';

export default defineLab({
  title: 'Deduplication with an expiring mark',
  parameters: {
    ttl: { about: 'How long a mark is kept.', unit: 'ms', min: 1, max: 86_400_000, default: 3_600_000 },
  },
  // Each record gets an id (r1, r2, …), which stays the same when it is delivered again.
  records: [
    { key: 'alice', value: { amount: 10 } },
    { key: 'bob', value: { amount: 20 } },
  ],
  // Also available: restart, rebalance, slow-store, store-error, send-error, commit-error.
  faults: ['crash', 'pause', 'resend'],
  // Also available: key-order, no-rewind, no-stall, or a function of the final state.
  checks: ['no-duplicates', 'no-loss'],

  // The payment and its mark are two writes. A crash between them repeats the payment.
  async bug({ consumer, store, parameters }) {
    while (consumer.running) {
      const records = await consumer.poll();
      for (const record of records) {
        if (await store.get(`done:${record.id}`)) continue;
        await store.apply(record); // The business effect, which the checks count.
        await store.set(`done:${record.id}`, true, { ttlMs: parameters.ttl });
      }
      await consumer.commit(records);
    }
  },

  // One transaction writes both. This holds as long as the mark outlives the redelivery.
  async fix({ consumer, store, parameters }) {
    while (consumer.running) {
      const records = await consumer.poll();
      for (const record of records) {
        await store.transaction(async (tx) => {
          if (await tx.get(`done:${record.id}`)) return;
          await tx.apply(record);
          await tx.set(`done:${record.id}`, true, { ttlMs: parameters.ttl });
        });
      }
      await consumer.commit(records);
    }
  },

  // A fault lasts up to 10 s, and a run has up to three. A mark that is shorter than that can expire too early.
  expect: ({ ttl }) => ({ fix: ttl <= 10_000 ? 'fail' : ttl < 40_000 ? 'either' : 'pass' }),
});
