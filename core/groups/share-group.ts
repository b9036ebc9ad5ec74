import type { ShareGroupRecord } from './share-group-records.ts';
import type { ShareMember, SharePartitionStates } from './share-member.ts';
import { NO_PARTITIONS, type TopicPartitions } from './topic-partitions.ts';

/**
 * A share group (KIP-932): its members, their target and current assignments, and which partitions have state.
 *
 *     group epoch ──── a new target is computed ───► assignment epoch ──── next heartbeat ───► member epoch
 *
 * Partitions are shared, so there is no revocation and a member reaches its target in one step. A partition is assigned
 * only after its state is initialized (`share-partition-states.ts`).
 *
 * Invariant: only `replay` changes a group, and member objects are immutable. Transitions are in `share-heartbeat.ts`.
 * Deadlines are not stored, and are kept in `share-groups.ts`.
 */

export const JOIN_EPOCH = 0;
export const LEAVE_EPOCH = -1;
const NO_EPOCH = -1;
/** The group epoch and assignment epoch of a new, empty group. */
const FIRST_EPOCH = 1;

export const NO_PARTITION_STATES: SharePartitionStates = {
  initializing: new Map(),
  initialized: new Map(),
  deleting: new Map(),
};

type ShareGroupState = 'Empty' | 'Stable';

export function newShareMember(memberId: string): ShareMember {
  return {
    rackId: null,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: [],
    memberId,
    memberEpoch: JOIN_EPOCH,
    previousMemberEpoch: NO_EPOCH,
    assigned: NO_PARTITIONS,
  };
}

export class ShareGroup {
  readonly groupId: string;
  groupEpoch = FIRST_EPOCH;
  /** A hash of the subscribed topics' ids and partition counts. */
  metadataHash = 0n;
  assignmentEpoch = FIRST_EPOCH;
  /** When the last target was computed, in wall-clock ms, or 0. */
  assignmentTimestampMs = 0;
  readonly members = new Map<string, ShareMember>();
  readonly targets = new Map<string, TopicPartitions>();
  /** Null until the first such record is stored. */
  partitionStates: SharePartitionStates | null = null;
  /** When `partitionStates` last changed, in wall-clock ms. A slow initialization is retried. */
  partitionStatesAtMs = 0;

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  copy(): ShareGroup {
    const copy = new ShareGroup(this.groupId);
    copy.groupEpoch = this.groupEpoch;
    copy.metadataHash = this.metadataHash;
    copy.assignmentEpoch = this.assignmentEpoch;
    copy.assignmentTimestampMs = this.assignmentTimestampMs;
    copy.partitionStates = this.partitionStates;
    copy.partitionStatesAtMs = this.partitionStatesAtMs;
    for (const [id, member] of this.members) copy.members.set(id, member);
    for (const [id, target] of this.targets) copy.targets.set(id, target);
    return copy;
  }

  get state(): ShareGroupState {
    return this.members.size === 0 ? 'Empty' : 'Stable';
  }

  /** The union of all members' subscriptions. */
  subscribedTopics(): Set<string> {
    const topics = new Set<string>();
    for (const member of this.members.values()) for (const topic of member.subscribedTopicNames) topics.add(topic);
    return topics;
  }

  replay(record: ShareGroupRecord, wallNowMs: number): void {
    switch (record.type) {
      case 'shareGroup':
        this.groupEpoch = record.value?.epoch ?? FIRST_EPOCH;
        this.metadataHash = record.value?.metadataHash ?? 0n;
        return;
      case 'shareMember': {
        const { memberId, value } = record;
        if (value === null) this.members.delete(memberId);
        else this.members.set(memberId, { ...(this.members.get(memberId) ?? newShareMember(memberId)), ...value });
        return;
      }
      case 'shareTargetEpoch':
        this.assignmentEpoch = record.value?.epoch ?? FIRST_EPOCH;
        this.assignmentTimestampMs = record.value?.timestampMs ?? 0;
        return;
      case 'shareTargetMember':
        if (record.value === null) this.targets.delete(record.memberId);
        else this.targets.set(record.memberId, record.value);
        return;
      case 'shareCurrentAssignment': {
        const { memberId, value } = record;
        const before = this.members.get(memberId);
        if (before === undefined && value === null) return;
        const left = { memberEpoch: LEAVE_EPOCH, previousMemberEpoch: LEAVE_EPOCH, assigned: NO_PARTITIONS };
        this.members.set(memberId, { ...(before ?? newShareMember(memberId)), ...(value ?? left) });
        return;
      }
      case 'sharePartitionStates':
        this.partitionStates = record.value;
        this.partitionStatesAtMs = wallNowMs;
        return;
    }
  }
}

/**
 * A working copy of a group while one event is handled. Emitted records apply to the copy immediately, and the group
 * itself is unchanged.
 */
export class ShareGroupDraft {
  group: ShareGroup;
  readonly records: ShareGroupRecord[] = [];
  private readonly wallNowMs: number;

  constructor(group: ShareGroup, wallNowMs: number) {
    this.group = group;
    this.wallNowMs = wallNowMs;
  }

  emit(record: ShareGroupRecord): void {
    if (this.records.length === 0) this.group = this.group.copy();
    this.records.push(record);
    this.group.replay(record, this.wallNowMs);
  }
}
