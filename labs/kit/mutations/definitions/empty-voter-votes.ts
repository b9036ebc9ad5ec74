import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'empty-voter-votes',
  file: 'core/quorum/raft.ts',
  find: 'const ABSTENTION_FETCH_TIMEOUTS = 3;',
  replace: 'const ABSTENTION_FETCH_TIMEOUTS = 0;',
  why: 'A voter with an empty disk votes at once, and elects a controller that lacks committed metadata.',
  caughtBy: [],
  isOfStorage: true,
};
