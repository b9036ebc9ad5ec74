import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'missing-data-ignored',
  file: 'core/log/missing-data.ts',
  find: 'if (missing !== null) return missing;',
  replace: '',
  why: 'A broker whose segments were truncated after a clean shutdown registers as clean.',
  caughtBy: [],
  isOfStorage: true,
};
