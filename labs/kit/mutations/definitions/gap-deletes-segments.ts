import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'gap-deletes-segments',
  file: 'core/log/recovery.ts',
  find: 'const isFlushed = isClean || logEndOffset < recoveryPoint;',
  replace:
    'const isFlushed = (isClean || logEndOffset < recoveryPoint) && (end.problem !== null || isCompacted(config));\n    options = { ...options, isOnlyReplica: false };',
  why: 'Recovery treats the gaps of a formerly compacted topic as lost writes, and deletes all later segments.',
  caughtBy: [],
  isOfStorage: true,
};
