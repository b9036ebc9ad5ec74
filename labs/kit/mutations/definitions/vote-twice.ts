import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'vote-twice',
  file: 'core/quorum/raft-requests.ts',
  find: 'if (votedId >= 0) return votedId === request.candidateId && votedDirectoryId === request.candidateDirectoryId;',
  replace: '',
  why: 'A voter grants every vote request, even twice in one epoch.',
  caughtBy: ['INVARIANT ONE-CONTROLLER', 'INVARIANT METADATA-PREFIX'],
  scenario: { lab: 'replication', id: 'storm' },
};
