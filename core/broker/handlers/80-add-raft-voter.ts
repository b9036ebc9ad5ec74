import { AddRaftVoter } from '../../protocol/messages/80-add-raft-voter.ts';
import { dynamicVoter } from '../../quorum/voters.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';

/**
 * AddRaftVoter 0–1, on the leader: makes a caught-up observer a voter. A controller that adds itself asks for an early
 * response (v1), because in Kafka it cannot fetch while it waits.
 */
export const addRaftVoterHandler = forwardedHandlerOf(AddRaftVoter, (node, request) => {
  const { clusterId, timeoutMs, voterId, voterDirectoryId, listeners, ackWhenCommitted } = request;
  const voter = dynamicVoter(voterId, voterDirectoryId, listeners);
  return node.voterChanges.add(clusterId, voter, { timeoutMs, ackWhenCommitted });
});
