import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'failed-disk-leads',
  file: 'core/log/log-manager.ts',
  find: `if (directory.offline !== null) return;
    // At the start`,
  replace: `if (directory !== null) return;
    // At the start`,
  why: 'A broker goes on leading what its disk takes no more.',
  caughtBy: [],
  planOfReplicas: 3,
};
