import { ErrorCode } from '../protocol/errors.ts';
import { OffsetCommit } from '../protocol/messages/08-offset-commit.ts';
import { OffsetFetch } from '../protocol/messages/09-offset-fetch.ts';
import type { ResponseOf } from '../protocol/schema.ts';
import type { Link } from '../rpc/link.ts';
import type { OffsetAndMetadata, PartitionOffset } from './consumer/offsets.ts';
import { groupByTopic, keyOf, type TopicPartition } from './consumer/topic-partition.ts';

/**
 * OffsetCommit and OffsetFetch requests, shared by the consumer and the admin client. Each call makes one attempt.
 * Versions above 9 identify topics by ID, but callers have names, so they are not used.
 */
const VERSION_MAX = 9;

/** The group member that commits. Generation -1 means a non-member, which only an empty group accepts. */
export interface Committer {
  readonly groupId: string;
  readonly memberId: string;
  readonly generation: number;
  readonly groupInstanceId: string | null;
}

export function anonymousCommitter(groupId: string): Committer {
  return { groupId, memberId: '', generation: -1, groupInstanceId: null };
}

/** Returns each partition's error code, 0 on success. Rejects with RpcError. */
export async function commitOffsets(
  coordinator: Link,
  committer: Committer,
  offsets: readonly PartitionOffset[],
): Promise<ReadonlyMap<string, number>> {
  const topics = [...groupByTopic(offsets)].map(([name, partitions]) => ({
    name,
    partitions: partitions.map((each) => ({
      partitionIndex: each.partition,
      committedOffset: each.offset,
      committedLeaderEpoch: each.leaderEpoch ?? -1,
      committedMetadata: each.metadata ?? '',
    })),
  }));
  const response = await coordinator.request(
    OffsetCommit,
    {
      groupId: committer.groupId,
      generationIdOrMemberEpoch: committer.generation,
      memberId: committer.memberId,
      groupInstanceId: committer.groupInstanceId,
      topics,
    },
    { versionMax: VERSION_MAX },
  );
  const codes = new Map<string, number>();
  for (const topic of response.topics) {
    for (const each of topic.partitions) {
      codes.set(keyOf({ topic: topic.name, partition: each.partitionIndex }), each.errorCode);
    }
  }
  return codes;
}

export interface FetchedOffsets {
  /** The top-level error, or else the first partition error. */
  readonly errorCode: number;
  /** Omits partitions without a committed offset. */
  readonly offsets: readonly (TopicPartition & Required<OffsetAndMetadata>)[];
}

const MANY_GROUPS_VERSION = 8;

/**
 * Fetches all offsets of several groups on one coordinator, in one request if it supports that (KIP-709). Rejects with
 * RpcError.
 */
export async function fetchOffsetsOfGroups(
  coordinator: Link,
  groupIds: readonly string[],
): Promise<ReadonlyMap<string, FetchedOffsets>> {
  const connection = await coordinator.connect();
  if ((connection.versionOf(OffsetFetch) ?? 0) < MANY_GROUPS_VERSION) {
    const fetched = new Map<string, FetchedOffsets>();
    for (const groupId of groupIds) fetched.set(groupId, await fetchOffsets(coordinator, groupId, null, false));
    return fetched;
  }
  const groups = groupIds.map((groupId) => ({ groupId, topics: null }));
  const body = { groupId: '', topics: null, groups, requireStable: false };
  const response = await connection.send(OffsetFetch, body, { versionMax: VERSION_MAX });
  return new Map(response.groups.map((group) => [group.groupId, committedIn(group)]));
}

/** If `partitions` is null, fetches all offsets of the group. Rejects with RpcError. */
export async function fetchOffsets(
  coordinator: Link,
  groupId: string,
  partitions: readonly TopicPartition[] | null,
  requireStable: boolean,
  reader: Committer | null = null,
): Promise<FetchedOffsets> {
  const topics =
    partitions === null
      ? null
      : [...groupByTopic(partitions)].map(([name, group]) => ({
          name,
          partitionIndexes: group.map((each) => each.partition),
        }));
  const asMember = reader === null ? {} : { memberId: reader.memberId, memberEpoch: reader.generation };
  const response = await coordinator.request(
    OffsetFetch,
    { groupId, topics, groups: [{ groupId, topics, ...asMember }], requireStable },
    { versionMax: VERSION_MAX },
  );
  return committedIn(response.groups[0] ?? response);
}

function committedIn(group: Pick<ResponseOf<typeof OffsetFetch>, 'errorCode' | 'topics'>): FetchedOffsets {
  let { errorCode } = group;
  const offsets: (TopicPartition & Required<OffsetAndMetadata>)[] = [];
  for (const topic of group.topics) {
    for (const each of topic.partitions) {
      if (each.errorCode !== ErrorCode.NONE && errorCode === ErrorCode.NONE) errorCode = each.errorCode;
      if (each.errorCode !== ErrorCode.NONE || each.committedOffset < 0) continue;
      offsets.push({
        topic: topic.name,
        partition: each.partitionIndex,
        offset: each.committedOffset,
        leaderEpoch: each.committedLeaderEpoch,
        metadata: each.metadata ?? '',
      });
    }
  }
  return { errorCode, offsets };
}
