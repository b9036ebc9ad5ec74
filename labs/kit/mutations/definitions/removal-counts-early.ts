import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'removal-counts-early',
  file: 'core/replica/leader-state.ts',
  find: 'if (maximal.includes(follower.brokerId) || this.',
  replace: `if ((this.inSync.pending?.wanted ?? this.inSync.committed).includes(follower.brokerId)) offset = follower.logEndOffset;
      if (false && this.`,
  why: 'The high watermark ignores a replica before the controller has removed it from the ISR.',
  caughtBy: [],
  planOfReplicas: 6,
};
