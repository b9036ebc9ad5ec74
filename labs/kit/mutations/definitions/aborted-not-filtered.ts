import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'aborted-not-filtered',
  file: 'core/client/consumer/fetched-partition.ts',
  find: 'this.aborted = aborted === null ? null : [...aborted].sort((a, b) => a.firstOffset - b.firstOffset);',
  replace: 'this.aborted = null;',
  why: 'A read_committed consumer returns records of aborted transactions.',
  caughtBy: ['ABORTED-READ'],
  scenario: { lab: 'replication', id: 'storm' },
};
