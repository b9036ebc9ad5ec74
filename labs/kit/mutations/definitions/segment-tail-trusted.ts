import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'segment-tail-trusted',
  file: 'core/log/index-check.ts',
  find: 'return tailProblem(segment) ?? lastTimestampProblem(segment);',
  replace: 'return null;',
  why: 'Recovery does not compare the end of a segment with its indexes.',
  caughtBy: [],
  isOfStorage: true,
};
