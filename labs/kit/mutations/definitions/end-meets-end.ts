import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'end-meets-end',
  file: 'core/transactions/transitions.ts',
  find: `function endWithEpochBump(transaction: Transaction, event: EndEvent, context: DecisionContext): Decision {
`,
  replace: `function endWithEpochBump(transaction: Transaction, event: EndEvent, context: DecisionContext): Decision {
  if (isPrepared(transaction)) return refuse(ErrorCode.PRODUCER_FENCED);
`,
  why: 'Who gives a transaction up while the last one still ends is taken for a producer that was fenced.',
  caughtBy: ['REFUSED'],
  scenario: { lab: 'eos', id: 'several-producers' },
};
