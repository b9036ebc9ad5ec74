import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'leader-epoch-not-raised',
  file: 'core/controller/partition-image.ts',
  find: 'leaderEpoch: isNewLeader ? before.leaderEpoch + 1 : before.leaderEpoch,',
  replace: 'leaderEpoch: before.leaderEpoch,',
  why: 'The leader epoch is not incremented for a new leader.',
  caughtBy: [
    'INVARIANT ONE-LEADER',
    'LIVENESS',
    'INVARIANT COMMITTED-PREFIX',
    'LOST-WRITE',
    'UNSEEN',
    'INCONSISTENT-OFFSET',
  ],
  scenario: { lab: 'replication', id: 'storm' },
};
