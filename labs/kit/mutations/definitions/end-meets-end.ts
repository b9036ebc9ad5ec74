import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'end-meets-end',
  file: 'core/transactions/transitions.ts',
  find: `function endWithEpochBump(transaction: Transaction, event: EndEvent, context: DecisionContext): Decision {
`,
  replace: `function endWithEpochBump(transaction: Transaction, event: EndEvent, context: DecisionContext): Decision {
  if (isPrepared(transaction)) return refuse(ErrorCode.PRODUCER_FENCED);
`,
  why: 'A producer that aborts while its previous transaction is completing is treated as fenced.',
  caughtBy: ['REFUSED'],
  scenario: { lab: 'eos', id: 'several-producers' },
};
