import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'next-shut-out',
  file: 'core/log/producer-verifications.ts',
  find: 'if (!isOfEarlierEnd) this.all.delete(batch.producerId);',
  replace: 'this.all.delete(batch.producerId);',
  why: 'The marker of a producer’s previous transaction invalidates the verification of its next one.',
  caughtBy: ['REFUSED'],
  scenario: { lab: 'eos', id: 'several-producers' },
};
