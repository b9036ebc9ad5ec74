import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'removal-counts-early',
  file: 'core/replica/leader-state.ts',
  find: 'if (maximal.includes(follower.brokerId) || this.',
  replace: `if ((this.inSync.pending?.wanted ?? this.inSync.committed).includes(follower.brokerId)) offset = follower.logEndOffset;
      if (false && this.`,
  why: 'Who is to leave the in-sync replicas holds up nobody any more, before the controller has made it so.',
  caughtBy: [],
  planOfReplicas: 6,
};
