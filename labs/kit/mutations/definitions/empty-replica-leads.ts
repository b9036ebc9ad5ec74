import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'empty-replica-leads',
  file: 'core/broker/controller-link/replica-directories.ts',
  find: 'lost.push({ topicId, partition, directoryId: LOST_DIRECTORY });',
  replace: '',
  why: 'A broker with an empty disk does not report its missing logs, and is elected leader.',
  caughtBy: [],
  isOfStorage: true,
};
