import type { Clock } from '../ports/clock.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { touch } from './classic-rebalance.ts';
import {
  validateConsumerCommit,
  validateConsumerFetch,
  validateConsumerTransactionalCommit,
} from './consumer-offsets.ts';
import type { TransactionalProducer } from './coordinator-log.ts';
import type { GroupShard } from './group-shard.ts';
import { validateCommit, validateTransactionalCommit } from './offset-store.ts';
import type { CommittedOffset } from './records.ts';
import type { TopicsView } from './topic-partitions.ts';

/**
 * Commits, fetches and deletes offsets for any kind of group. Share groups have no committed offsets, so commits are
 * rejected and fetches find nothing.
 */
export interface MemberIdentity {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationId: number;
}

export interface OffsetToCommit {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
}

interface OffsetView {
  get(topic: string, partition: number): CommittedOffset | undefined;
  /** An open transaction holds a newer offset. */
  isUnstable(topic: string, partition: number): boolean;
  all(): { readonly topic: string; readonly partition: number; readonly value: CommittedOffset }[];
}

const NO_OFFSETS: OffsetView = { get: () => undefined, isUnstable: () => false, all: () => [] };

export class OffsetCalls {
  private readonly clock: Clock;
  private readonly topics: TopicsView;
  /** offset.metadata.max.bytes. As in Kafka, it is compared with the length in UTF-16 characters. */
  private readonly metadataLengthMax: number;
  private readonly shardOf: (groupId: string) => GroupShard | number;

  constructor(parts: {
    readonly clock: Clock;
    readonly topics: TopicsView;
    readonly metadataLengthMax: number;
    readonly shardOf: (groupId: string) => GroupShard | number;
  }) {
    this.clock = parts.clock;
    this.topics = parts.topics;
    this.metadataLengthMax = parts.metadataLengthMax;
    this.shardOf = parts.shardOf;
  }

  /** Returns NONE or an error. On success the group exists. */
  private validateCommit(
    shard: GroupShard,
    groupId: string,
    member: MemberIdentity,
    offsets: readonly OffsetToCommit[],
    apiVersion: number,
  ): number {
    if (shard.shares.groups.has(groupId)) return ErrorCode.GROUP_ID_NOT_FOUND;
    const consumers = shard.consumers.groups.get(groupId);
    if (consumers !== undefined) return validateConsumerCommit(consumers, member, offsets, this.topics, apiVersion);
    const known = shard.groups.get(groupId);
    if (known === undefined && member.generationId >= 0)
      return apiVersion >= 9 ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION;
    const group = known ?? shard.getOrCreate(groupId);
    const errorCode = validateCommit(group, member.memberId, member.groupInstanceId, member.generationId);
    const counts = group.state === 'Stable' || group.state === 'PreparingRebalance';
    if (errorCode === ErrorCode.NONE && counts) touch(group, member.memberId, shard.now());
    shard.renewed(group, member.memberId);
    return errorCode;
  }

  private validateTransactionalCommit(
    shard: GroupShard,
    groupId: string,
    member: MemberIdentity,
    offsets: readonly OffsetToCommit[],
  ): number {
    if (shard.shares.groups.has(groupId)) return ErrorCode.GROUP_ID_NOT_FOUND;
    const consumers = shard.consumers.groups.get(groupId);
    if (consumers !== undefined) return validateConsumerTransactionalCommit(consumers, member, offsets, this.topics);
    const known = shard.groups.get(groupId);
    if (known === undefined && member.generationId >= 0) return ErrorCode.ILLEGAL_GENERATION;
    const { memberId, groupInstanceId, generationId } = member;
    return validateTransactionalCommit(known ?? shard.getOrCreate(groupId), memberId, groupInstanceId, generationId);
  }

  /**
   * Commits offsets. Resolves with a top-level error code and one per offset. An unknown group gets GROUP_ID_NOT_FOUND
   * from v9, and ILLEGAL_GENERATION before.
   */
  async commit(
    groupId: string,
    member: MemberIdentity,
    offsets: readonly OffsetToCommit[],
    options: { readonly apiVersion: number; readonly retentionMs: number | null },
  ): Promise<{ readonly errorCode: number; readonly offsetErrorCodes: readonly number[] }> {
    const all = (errorCode: number) => ({ errorCode, offsetErrorCodes: offsets.map(() => errorCode) });
    const shard = this.shardOf(groupId);
    if (typeof shard === 'number') return all(shard);
    const invalid = this.validateCommit(shard, groupId, member, offsets, options.apiVersion);
    if (invalid !== ErrorCode.NONE) return all(invalid);
    const tooLarge = offsets.map((each) => each.metadata.length > this.metadataLengthMax);
    const expireTimestampMs = options.retentionMs === null ? null : this.clock.now() + options.retentionMs;
    const errorCode = await shard.commitOffsets(
      groupId,
      offsets.filter((_, i) => !tooLarge[i]).map((each) => ({ ...each, expireTimestampMs })),
    );
    return {
      errorCode: ErrorCode.NONE,
      offsetErrorCodes: tooLarge.map((large) => (large ? ErrorCode.OFFSET_METADATA_TOO_LARGE : errorCode)),
    };
  }

  /**
   * Commits offsets in a transaction (KIP-98, KIP-447). The caller has verified that it includes the group's partition.
   */
  async commitTransactional(
    groupId: string,
    member: MemberIdentity,
    offsets: readonly OffsetToCommit[],
    producer: TransactionalProducer,
  ): Promise<readonly number[]> {
    const all = (errorCode: number) => offsets.map(() => errorCode);
    if (groupId === '') return all(ErrorCode.INVALID_GROUP_ID);
    const shard = this.shardOf(groupId);
    if (typeof shard === 'number') return all(shard);
    const invalid = this.validateTransactionalCommit(shard, groupId, member, offsets);
    if (invalid !== ErrorCode.NONE) return all(invalid);
    const tooLarge = offsets.map((each) => each.metadata.length > this.metadataLengthMax);
    const taken = offsets.filter((_, i) => !tooLarge[i]).map((each) => ({ ...each, expireTimestampMs: null }));
    const errorCode = await shard.commitTransactionalOffsets(groupId, taken, producer);
    return tooLarge.map((large) => (large ? ErrorCode.OFFSET_METADATA_TOO_LARGE : errorCode));
  }

  /**
   * Looks up committed offsets. Fails with a coordinator error or, for a consumer protocol member, an unknown member or
   * stale epoch.
   */
  fetch(
    groupId: string,
    member: { readonly memberId: string | null; readonly memberEpoch: number } = { memberId: null, memberEpoch: -1 },
  ): { readonly errorCode: number; readonly offsets: OffsetView } {
    const shard = this.shardOf(groupId);
    if (typeof shard === 'number') return { errorCode: shard, offsets: NO_OFFSETS };
    const consumers = shard.consumers.groups.get(groupId);
    const invalid = consumers && validateConsumerFetch(consumers, member.memberId, member.memberEpoch);
    if (invalid !== undefined && invalid !== ErrorCode.NONE) return { errorCode: invalid, offsets: NO_OFFSETS };
    return {
      errorCode: ErrorCode.NONE,
      offsets: {
        get: (topic, partition) => shard.offsets.get(groupId, topic, partition),
        isUnstable: (topic, partition) => shard.offsets.isPending(groupId, topic, partition),
        all: () => [...shard.offsets.offsetsOf(groupId)],
      },
    };
  }

  /** Handles OffsetDelete. Offsets of subscribed topics are rejected with GROUP_SUBSCRIBED_TO_TOPIC. */
  async delete(
    groupId: string,
    partitions: readonly { readonly topic: string; readonly partition: number }[],
  ): Promise<{ readonly errorCode: number; readonly partitionErrorCodes: readonly number[] }> {
    const shard = this.shardOf(groupId);
    if (typeof shard === 'number') return { errorCode: shard, partitionErrorCodes: [] };
    const group = shard.groups.get(groupId);
    const consumers = shard.consumers.groups.get(groupId);
    if (group === undefined && consumers === undefined)
      return { errorCode: ErrorCode.GROUP_ID_NOT_FOUND, partitionErrorCodes: [] };
    const members = consumers ?? group;
    const subscribed =
      members === undefined || members.members.size === 0 ? new Set<string>() : members.subscribedTopics();
    if (subscribed === null) return { errorCode: ErrorCode.NON_EMPTY_GROUP, partitionErrorCodes: [] };
    const allowed = partitions.filter(({ topic }) => !subscribed.has(topic));
    const held = new Set(shard.offsets.partitionsOf(groupId).map(({ topic, partition }) => `${topic}-${partition}`));
    const stored = allowed.filter(({ topic, partition }) => held.has(`${topic}-${partition}`));
    const errorCode = await shard.removeOffsets(groupId, stored);
    return {
      errorCode: ErrorCode.NONE,
      partitionErrorCodes: partitions.map(({ topic }) =>
        subscribed.has(topic) ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : errorCode,
      ),
    };
  }
}
