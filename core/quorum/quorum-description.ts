import type { Clock } from '../ports/clock.ts';
import type { Replica } from './leader.ts';
import type { Me } from './peer-messages.ts';
import type { Raft } from './raft.ts';

/** The response to DescribeQuorum. Only the leader knows the replicas. */
interface ReplicaDescription {
  readonly replicaId: number;
  readonly directoryId: string;
  /** −1 until its first fetch. */
  readonly logEndOffset: number;
  /** Milliseconds since the epoch; −1: never. */
  readonly lastFetchTimestamp: number;
  readonly lastCaughtUpTimestamp: number;
}

export interface QuorumDescription {
  readonly isLeader: boolean;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly voters: readonly ReplicaDescription[];
  readonly observers: readonly ReplicaDescription[];
}

export function describeQuorum(raft: Raft, me: Me, clock: Clock): QuorumDescription {
  const { role, leader, highWatermark } = raft;
  const base = { leaderId: leader.leaderId, leaderEpoch: leader.epoch, highWatermark };
  if (role.kind !== 'leader') return { ...base, isLeader: false, voters: [], observers: [] };
  const nowMs = clock.now();
  const sinceMs = clock.monotonic();
  const time = (ms: number) => (ms < 0 ? -1 : Math.round(nowMs - (sinceMs - ms)));
  const describe = ([replicaId, replica]: [number, Replica]): ReplicaDescription => ({
    replicaId,
    directoryId:
      replica.lastFetchMs < 0 ? (raft.voters.get(replicaId)?.directoryId ?? replica.directoryId) : replica.directoryId,
    logEndOffset: replica.endOffset,
    lastFetchTimestamp: time(replica.lastFetchMs),
    lastCaughtUpTimestamp: time(replica.lastCaughtUpMs),
  });
  const self: ReplicaDescription = {
    replicaId: me.nodeId,
    directoryId: me.directoryId,
    logEndOffset: raft.log.endOffset,
    lastFetchTimestamp: nowMs,
    lastCaughtUpTimestamp: nowMs,
  };
  const voters = [...role.voters].map(describe);
  const observers = [...role.observers].map(describe);
  (raft.isVoter ? voters : observers).push(self);
  for (const replicas of [voters, observers]) replicas.sort((a, b) => a.replicaId - b.replicaId);
  return { ...base, isLeader: true, voters, observers };
}
