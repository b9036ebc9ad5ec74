import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'end-offset-moves-back',
  file: 'core/log/recovery.ts',
  find: 'return isOnlyReplica ? recoveryPoint : logEndOffset;',
  replace: 'return logEndOffset;',
  why: 'The only replica reuses the offsets of flushed records that it lost.',
  caughtBy: [],
  isOfStorage: true,
};
