import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'first-epoch-kept',
  file: 'core/replica/partition.ts',
  find: 'this.log.append(records, this.leaderEpoch, origin)',
  replace: 'this.log.append(records, (this.firstEpoch ??= this.leaderEpoch), origin)',
  why: 'A leader appends with the epoch in which it first became leader.',
  caughtBy: [],
  planOfReplicas: 2,
};
