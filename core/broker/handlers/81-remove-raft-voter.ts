import { RemoveRaftVoter } from '../../protocol/messages/81-remove-raft-voter.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';

/** RemoveRaftVoter 0, on the leader: makes a voter an observer. A leader that removes itself resigns afterward. */
export const removeRaftVoterHandler = forwardedHandlerOf(RemoveRaftVoter, (node, request) =>
  node.voterChanges.remove(request.clusterId, request.voterId, request.voterDirectoryId),
);
