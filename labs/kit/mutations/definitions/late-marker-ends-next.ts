import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'late-marker-ends-next',
  file: 'core/broker/transactions/local-markers.ts',
  find: "origin: transactionVersion >= 2 ? 'coordinatorV2' : 'coordinator',",
  replace: "origin: transactionVersion >= 2 ? 'coordinator' : 'coordinator',",
  why: 'A delayed marker ends the next transaction of the same producer.',
  caughtBy: ['ABORTED-READ', 'TORN', 'REFUSED'],
  scenario: { lab: 'eos', id: 'several-producers' },
};
