import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'first-batch-anywhere',
  file: 'core/log/producer-state.ts',
  find: 'if (verification === undefined || !batch.isTransactional) return null;',
  replace: 'if (verification === undefined || batch.isTransactional) return null;',
  why: 'An unknown producer may start with any sequence number, even if an earlier batch must be retried.',
  caughtBy: ['REFUSED', 'LIVENESS'],
  scenario: { lab: 'eos', id: 'several-producers' },
};
