// What does acks=1 lose? The producer is correct, and the bug lies in the settings alone.
// Try `--sweep acks=0,1,all --sweep min.insync.replicas=1,2`.
import { defineLab } from 'mqlab';

export default defineLab({
  title: 'Does the broker lose data?',
  parameters: {
    acks: {
      about: 'Which replicas have a record before its acknowledgement.',
      choices: ['0', '1', 'all'],
      default: '1',
    },
    'min.insync.replicas': { about: 'The smallest ISR with which acks=all succeeds.', min: 1, max: 3, default: 1 },
    'unclean.leader.election.enable': {
      about: 'Whether a replica outside the ISR can become the leader.',
      choices: ['false', 'true'],
      default: 'false',
    },
  },
  brokers: 3, // The topic `orders` has one partition, with a replica on each broker.
  records: ['order-17', 'order-18'].map((key) => ({ key, value: { amount: 10 } })),
  // Also available: disconnect-broker, power-loss-all, outage, lost-response, crash and more.
  faults: ({ 'unclean.leader.election.enable': isUnclean }) => [
    'lagging-followers',
    'kill-broker',
    'power-loss',
    ...(isUnclean === 'true' ? (['kill-broker-all'] as const) : []), // An unclean election needs an empty ISR.
  ],
  // Without a consumer, a record is lost if the producer has accepted it and it is not in the topic at the end.
  checks: ['no-loss'],

  // The source stands for requests. Accepting one is the 200 response, which promises that the record is safe.
  async producer({ source, producer }) {
    while (source.running) {
      for (const record of await source.poll()) {
        await producer.send('orders', record);
        await source.accept(record);
      }
    }
  },

  // The parameters have the names of Kafka's settings.
  bug: { settings: (parameters) => parameters },
  fix: { settings: { acks: 'all', 'min.insync.replicas': 2, 'unclean.leader.election.enable': false } },

  // An acknowledged record is safe if two replicas have it, and only a replica that has it can become the leader.
  // With min.insync.replicas=1, the ISR can shrink to the leader, and acks=all then waits for nobody else.
  // With unclean elections, a replica without the record takes over when those that have it are down.
  // Only one broker loses power here. Against several, only flush.messages=1 helps.
  expect(parameters) {
    const copies = parameters.acks === 'all' ? parameters['min.insync.replicas'] : Number(parameters.acks);
    const needed = parameters['unclean.leader.election.enable'] === 'true' ? 3 : 2;
    return { bug: copies < needed ? ['no-loss'] : [] };
  },
});

/** The practice task starts with these values of the parameters. */
export const practice = { settings: { acks: 1, 'min.insync.replicas': 1 } };
