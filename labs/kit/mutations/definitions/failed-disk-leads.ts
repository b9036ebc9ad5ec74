import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'failed-disk-leads',
  file: 'core/log/log-manager.ts',
  find: `if (directory.offline !== null) return;
    // At the start`,
  replace: `if (directory !== null) return;
    // At the start`,
  why: 'A broker keeps leading the partitions of a failed disk.',
  caughtBy: [],
  planOfReplicas: 3,
};
