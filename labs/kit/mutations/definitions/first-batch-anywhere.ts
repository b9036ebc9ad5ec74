import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'first-batch-anywhere',
  file: 'core/log/producer-state.ts',
  find: 'if (verification === undefined || !batch.isTransactional) return null;',
  replace: 'if (verification === undefined || batch.isTransactional) return null;',
  why: 'A producer that the log does not know may begin with any batch, also with one sent after a batch that has to come again.',
  caughtBy: ['REFUSED', 'LIVENESS'],
  scenario: { lab: 'eos', id: 'several-producers' },
};
