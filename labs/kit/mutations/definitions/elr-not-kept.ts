import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'elr-not-kept',
  file: 'core/controller/partition-change.ts',
  find: 'const eligible = complete.filter((id) => !isr.includes(id) && id !== uncleanReplica);',
  replace: 'const eligible = [];',
  why: 'Replicas that leave an ISR below min.insync.replicas do not enter the ELR.',
  caughtBy: [],
  isOfStorage: true,
};
