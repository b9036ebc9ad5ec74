import { ZERO_UUID } from '../protocol/writer.ts';
import type { MetadataRecord, NewMetadataRecord } from './records/metadata-record.ts';

/**
 * The state of a partition in the metadata, and how records change it.
 *
 * Invariant: the leader, if any, is in the ISR, and the ISR is a subset of the replicas. The leader epoch increases
 * whenever a record sets the leader, even to the same broker. The partition epoch increases with every change.
 */
export interface PartitionImage {
  readonly partition: number;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  /** The ELR: replicas outside the ISR that have every committed record (KIP-966). */
  readonly eligibleLeaderReplicas: readonly number[];
  /** While there is no leader: the replicas to elect once ISR and ELR are empty. Normally the last leader. */
  readonly lastKnownElr: readonly number[];
  /** −1 if there is no leader. */
  readonly leader: number;
  /** RECOVERED, or RECOVERING after an unclean election until the leader reports that it has recovered. */
  readonly leaderRecoveryState: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly directories: readonly string[];
  /** The replicas that an ongoing reassignment adds and removes. */
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}

export const NO_LEADER = -1;
const LEADER_UNCHANGED = -2;
export const RECOVERED = 0;
export const RECOVERING = 1;
const RECOVERY_STATE_UNCHANGED = -1;

/** The directory id of a replica that the broker has not placed yet (KIP-858). Older partitions use the zero id. */
export const UNASSIGNED_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAQ';

/** Assigned by a broker to a replica whose log it no longer has (KIP-858). */
export const LOST_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAg';

/** The log directory of a broker's replica, or the zero id if it has none yet. */
export function directoryIdOf({ replicas, directories }: PartitionImage, brokerId: number): string {
  const directoryId = directories[replicas.indexOf(brokerId)] ?? ZERO_UUID;
  return directoryId === UNASSIGNED_DIRECTORY ? ZERO_UUID : directoryId;
}

type PartitionRecord = Extract<MetadataRecord, { kind: 'partition' }>;
type PartitionChange = Extract<NewMetadataRecord, { kind: 'partitionChange' }>;

export function newPartitionImage(record: PartitionRecord): PartitionImage {
  return {
    partition: record.partitionId,
    replicas: record.replicas,
    inSyncReplicas: record.isr,
    eligibleLeaderReplicas: record.eligibleLeaderReplicas ?? [],
    lastKnownElr: record.lastKnownElr ?? [],
    leader: record.leader,
    leaderRecoveryState: record.leaderRecoveryState,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
    directories: record.directories,
    addingReplicas: record.addingReplicas,
    removingReplicas: record.removingReplicas,
  };
}

/** Fields that the record omits are unchanged. */
export function changedPartitionImage(before: PartitionImage, record: PartitionChange): PartitionImage {
  const { leader = LEADER_UNCHANGED, leaderRecoveryState = RECOVERY_STATE_UNCHANGED } = record;
  const isNewLeader = leader !== LEADER_UNCHANGED;
  return {
    partition: before.partition,
    replicas: record.replicas ?? before.replicas,
    inSyncReplicas: record.isr ?? before.inSyncReplicas,
    eligibleLeaderReplicas: record.eligibleLeaderReplicas ?? before.eligibleLeaderReplicas,
    lastKnownElr: record.lastKnownElr ?? before.lastKnownElr,
    leader: isNewLeader ? leader : before.leader,
    leaderRecoveryState:
      leaderRecoveryState === RECOVERY_STATE_UNCHANGED ? before.leaderRecoveryState : leaderRecoveryState,
    leaderEpoch: isNewLeader ? before.leaderEpoch + 1 : before.leaderEpoch,
    partitionEpoch: before.partitionEpoch + 1,
    directories: record.directories ?? before.directories,
    addingReplicas: record.addingReplicas ?? before.addingReplicas,
    removingReplicas: record.removingReplicas ?? before.removingReplicas,
  };
}

/** The effect of a ClearElrRecord. */
export function withoutElr(before: PartitionImage): PartitionImage {
  if (before.eligibleLeaderReplicas.length + before.lastKnownElr.length === 0) return before;
  return { ...before, eligibleLeaderReplicas: [], lastKnownElr: [], partitionEpoch: before.partitionEpoch + 1 };
}
