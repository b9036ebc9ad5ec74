import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'failed-disk-leads',
  file: 'core/log/log-manager.ts',
  find: `if (directory.offline !== null) return;
    // During startup`,
  replace: `if (directory !== null) return;
    // During startup`,
  why: 'A broker keeps leading the partitions of a failed disk.',
  caughtBy: [],
  planOfReplicas: 3,
};
