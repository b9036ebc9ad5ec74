import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'divergence-not-told',
  file: 'core/replica/partition-read.ts',
  find: 'return known.epoch < lastFetchedEpoch || known.endOffset < offset ? known : null;',
  replace: 'return null;',
  why: 'The leader does not return the diverging epoch to a follower.',
  caughtBy: ['INVARIANT COMMITTED-PREFIX', 'LOST-WRITE', 'UNSEEN', 'INCONSISTENT-OFFSET', 'LIVENESS'],
  scenario: { lab: 'replication', id: 'storm' },
  planOfReplicas: 21,
};
