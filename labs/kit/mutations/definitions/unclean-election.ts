import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'unclean-election',
  file: 'core/controller/partition-change.ts',
  find: "const unclean = lastResort ?? (election === 'unclean' ? replicas.find(isAble) : undefined);",
  replace: 'const unclean = replicas.find(isAble);',
  why: 'An out-of-sync replica is elected although unclean leader election is disabled.',
  caughtBy: ['INVARIANT COMMITTED-PREFIX', 'LOST-WRITE', 'UNSEEN', 'INCONSISTENT-OFFSET'],
  scenario: { lab: 'replication', id: 'storm' },
};
