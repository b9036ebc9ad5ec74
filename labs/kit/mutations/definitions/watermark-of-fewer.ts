import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'watermark-of-fewer',
  file: 'core/replica/leader-state.ts',
  find: 'if (maximal.includes(follower.brokerId) || this.',
  replace: `if (this.inSync.committed.includes(follower.brokerId)) offset = follower.logEndOffset;
      if (false && this.`,
  why: 'The high watermark does not wait for a replica that is being added to the ISR.',
  caughtBy: [],
  planOfReplicas: 87,
};
