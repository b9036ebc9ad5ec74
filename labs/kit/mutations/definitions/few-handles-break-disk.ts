import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'few-handles-break-disk',
  file: 'core/log/log.ts',
  find: `if (error.isPassing) return rejected(ErrorCode.KAFKA_STORAGE_ERROR, \`\${error.message}. Try again.\`);`,
  replace: '',
  why: 'A moment without file handles is taken for a broken disk.',
  caughtBy: [],
  planOfReplicas: 9,
};
