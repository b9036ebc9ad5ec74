import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'few-handles-break-disk',
  file: 'core/log/log.ts',
  find: `if (error.isPassing) return rejected(ErrorCode.KAFKA_STORAGE_ERROR, \`\${error.message}. Try again.\`);`,
  replace: '',
  why: 'Temporary exhaustion of file descriptors is treated as a disk failure.',
  caughtBy: [],
  planOfReplicas: 9,
};
