// A leader is cut off from the cluster, but not from its producer. When it returns, it truncates its log to match the
// new leader's. The replicas agree again, and the question is whether the truncated records were acknowledged.
import { defineLab } from 'mqlab';

export default defineLab({
  title: 'Replication and leader election',
  parameters: {
    acks: { about: 'Which replicas have a record before its acknowledgement.', choices: ['1', 'all'], default: '1' },
    'cut-off-for': {
      about: 'How long the leader is cut off. The controller replaces it after 3 s.',
      unit: 'ms',
      min: 100,
      max: 60_000,
      default: 5000,
    },
  },
  brokers: 3,
  settings: { 'min.insync.replicas': 2 },
  records: ['order-17', 'order-18'].map((key) => ({ key, value: { amount: 10 } })),
  faults: ['disconnect-broker'],
  faultMs: (parameters) => parameters['cut-off-for'],
  maxFaults: 1,
  checks: ['no-loss', 'no-duplicates'],

  async producer({ source, producer }) {
    while (source.running) {
      for (const order of await source.poll()) {
        await producer.send('orders', order);
        await source.accept(order); // The 200 response.
      }
    }
  },

  // The old leader does not know that it has been replaced, and acknowledges what only it has.
  bug: { settings: ({ acks }) => ({ acks }) },
  // It cannot acknowledge without a follower, so the producer retries at the new leader.
  fix: { settings: { acks: 'all' } },

  // The 3 s count from the leader's last heartbeat, which can be a second old.
  expect: ({ acks, 'cut-off-for': ms }) => ({
    bug: acks === 'all' || ms < 1500 ? 'pass' : ms > 3500 ? ['no-loss'] : 'either',
  }),
});

/** The practice task starts with these values of the parameters. */
export const practice = { settings: { acks: 1 } };
