import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'aborted-not-told',
  file: 'core/replica/partition-read.ts',
  find: ': log.abortedTransactions(offset, read.endOffset);',
  replace: ': [];',
  why: 'Fetch responses for read_committed omit the list of aborted transactions.',
  caughtBy: ['ABORTED-READ'],
  scenario: { lab: 'replication', id: 'storm' },
};
