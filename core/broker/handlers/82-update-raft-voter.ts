import { UpdateRaftVoter } from '../../protocol/messages/82-update-raft-voter.ts';
import { dynamicVoter } from '../../quorum/voters.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/** UpdateRaftVoter 0, on the leader: records the new listeners of a voter. */
export const updateRaftVoterHandler = nodeHandlerOf(UpdateRaftVoter, async ({ voterChanges, quorum }, request) => {
  const { clusterId, currentLeaderEpoch, voterId, voterDirectoryId, listeners } = request;
  const voter = dynamicVoter(voterId, voterDirectoryId, listeners);
  const { errorCode } = await voterChanges.update(clusterId, currentLeaderEpoch, voter);
  const { leaderId, epoch: leaderEpoch } = quorum.leader;
  const address = (leaderId < 0 ? null : quorum.addresses.addressOf(leaderId)) ?? { host: '', port: 0 };
  return { errorCode, currentLeader: { leaderId, leaderEpoch, ...address } };
});
