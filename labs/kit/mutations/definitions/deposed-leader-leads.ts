import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'deposed-leader-leads',
  file: 'core/replica/partition.ts',
  find: 'const isLeader = leadership.leader === this.context.nodeId;',
  replace: 'const isLeader = leadership.leader === this.context.nodeId || this.leading !== null;',
  why: 'A deposed leader keeps acting as leader in the epoch of its successor.',
  caughtBy: ['INVARIANT ONE-LEADER'],
  scenario: { lab: 'replication', id: 'storm' },
  planOfReplicas: 0,
};
