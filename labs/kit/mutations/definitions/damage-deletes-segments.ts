import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'damage-deletes-segments',
  file: 'core/log/recovery.ts',
  find: 'const removed = problem === null || isFlushed ? [] : bases.slice(index + 1);',
  replace: 'const removed = problem === null ? [] : bases.slice(index + 1);',
  why: 'A truncated segment below the recovery point makes recovery delete all later segments.',
  caughtBy: [],
  isOfStorage: true,
};
