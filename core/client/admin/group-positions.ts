import { ErrorCode } from '../../protocol/errors.ts';
import { OffsetDelete } from '../../protocol/messages/47-offset-delete.ts';
import { DescribeShareGroupOffsets } from '../../protocol/messages/90-describe-share-group-offsets.ts';
import { AlterShareGroupOffsets } from '../../protocol/messages/91-alter-share-group-offsets.ts';
import { DeleteShareGroupOffsets } from '../../protocol/messages/92-delete-share-group-offsets.ts';
import type { ResponseOf } from '../../protocol/schema.ts';
import { groupBy } from '../../support/lists.ts';
import { brokerError, connectionError } from '../client-error.ts';
import type { OffsetAndMetadata, PartitionOffset } from '../consumer/offsets.ts';
import { groupByTopic, keyOf, type TopicPartition } from '../consumer/topic-partition.ts';
import { anonymousCommitter, commitOffsets, fetchOffsets, fetchOffsetsOfGroups } from '../group-offsets.ts';
import type { AdminCalls, CallOptions } from './admin-calls.ts';
import { type ItemResult, type ItemResults, partValue } from './parts.ts';

/** Lists, alters and deletes the committed offsets of consumer groups and the start offsets of share groups. */
export type CommittedOffset = TopicPartition & Required<OffsetAndMetadata>;

export interface ShareGroupOffset extends TopicPartition {
  /** All records before this offset are finished. -1 if the group has not started on the partition. */
  readonly startOffset: number;
  /** -1 if the broker does not report it. */
  readonly lag: number;
}

export async function listGroupOffsets(
  calls: AdminCalls,
  groupId: string,
  partitions: readonly TopicPartition[] | null,
): Promise<ReadonlyMap<string, CommittedOffset>> {
  const found = new Map<string, CommittedOffset>();
  await calls.atCoordinator('group', groupId, async (link) => {
    const { errorCode, offsets } = await fetchOffsets(link, groupId, partitions, false).catch((error) => {
      throw connectionError(error, `offsets of group ${groupId}`);
    });
    calls.check(errorCode, `offsets of group ${groupId}`);
    for (const each of offsets) found.set(keyOf(each), each);
  });
  return found;
}

export async function alterGroupOffsets(
  calls: AdminCalls,
  groupId: string,
  offsets: readonly PartitionOffset[],
): Promise<void> {
  await calls.atCoordinator('group', groupId, async (link) => {
    const codes = await commitOffsets(link, anonymousCommitter(groupId), offsets).catch((error) => {
      throw connectionError(error, `offsets of group ${groupId}`);
    });
    for (const [partition, code] of codes) {
      // The coordinator rejects a commit from a non-member only if the group has members.
      if (code === ErrorCode.UNKNOWN_MEMBER_ID) throw brokerError(ErrorCode.NON_EMPTY_GROUP, `group ${groupId}`);
      calls.check(code, `offset of ${partition}`);
    }
  });
}

/** Sends one request per coordinator. Results are keyed by group, then by `topic-partition`. */
export function listGroupOffsetsEach(
  calls: AdminCalls,
  groupIds: readonly string[],
  options: CallOptions,
): Promise<ItemResults<ReadonlyMap<string, CommittedOffset>>> {
  return calls.eachAtCoordinator('group', groupIds, options, async (link, ids) => {
    const fetched = await fetchOffsetsOfGroups(link, ids).catch((error) => {
      throw connectionError(error, 'offsets of groups');
    });
    const listed = [...fetched].map(([id, { errorCode, offsets }]): [string, ItemResult<Positions>] => [
      id,
      calls.refusal(errorCode, `offsets of group ${id}`) ?? new Map(offsets.map((each) => [keyOf(each), each])),
    ]);
    return new Map(listed);
  });
}

type Positions = ReadonlyMap<string, CommittedOffset>;

/** The group must not be subscribed to the topics. Results are keyed by `topic-partition`. */
export async function deleteGroupOffsetsEach(
  calls: AdminCalls,
  groupId: string,
  partitions: readonly TopicPartition[],
  options: CallOptions,
): Promise<ItemResults<true>> {
  const topics = [...groupByTopic(partitions)].map(([name, group]) => ({
    name,
    partitions: group.map(({ partition }) => ({ partitionIndex: partition })),
  }));
  const answers = await calls.eachAtCoordinator('group', [groupId], options, async (link) => {
    const response = await calls.at(link, OffsetDelete, { groupId, topics });
    return new Map([[groupId, calls.refusal(response.errorCode, `group ${groupId}`) ?? response]]);
  });
  const answer = partValue(answers, groupId);
  const results = answer.topics.flatMap(({ name, partitions: own }) =>
    own.map(({ partitionIndex, errorCode }): [string, ItemResult<true>] => {
      const key = keyOf({ topic: name, partition: partitionIndex });
      return [key, calls.refusal(errorCode, `offset of ${key}`) ?? true];
    }),
  );
  return new Map(results);
}

/** Rejects with the first partition error. */
export async function listShareGroupOffsets(
  calls: AdminCalls,
  groupId: string,
): Promise<ReadonlyMap<string, ShareGroupOffset>> {
  const starts = partValue(await listShareGroupOffsetsEach(calls, [groupId], {}), groupId);
  return new Map([...starts.keys()].map((key) => [key, partValue(starts, key)]));
}

/** Sends one request per coordinator. Results are keyed by group, then by `topic-partition`. */
export function listShareGroupOffsetsEach(
  calls: AdminCalls,
  groupIds: readonly string[],
  options: CallOptions,
): Promise<ItemResults<ItemResults<ShareGroupOffset>>> {
  return calls.eachAtCoordinator('group', groupIds, options, async (link, ids) => {
    const groups = ids.map((groupId) => ({ groupId, topics: null }));
    const response = await calls.at(link, DescribeShareGroupOffsets, { groups });
    const listed = response.groups.map((group): [string, ItemResult<ItemResults<ShareGroupOffset>>] => [
      group.groupId,
      calls.refusal(group.errorCode, `offsets of group ${group.groupId}`, group.errorMessage) ??
        startsIn(calls, group.topics),
    ]);
    return new Map(listed);
  });
}

type StartTopics = ResponseOf<typeof DescribeShareGroupOffsets>['groups'][number]['topics'];

function startsIn(calls: AdminCalls, topics: StartTopics): ItemResults<ShareGroupOffset> {
  const starts = new Map<string, ItemResult<ShareGroupOffset>>();
  for (const { topicName, partitions } of topics) {
    for (const { partitionIndex, startOffset, lag, errorCode, errorMessage } of partitions) {
      const place = { topic: topicName, partition: partitionIndex };
      const refusal = calls.refusal(errorCode, `offset of ${keyOf(place)}`, errorMessage);
      starts.set(keyOf(place), refusal ?? { ...place, startOffset, lag });
    }
  }
  return starts;
}

export async function alterShareGroupOffsets(
  calls: AdminCalls,
  groupId: string,
  offsets: readonly PartitionOffset[],
): Promise<void> {
  const topics = groupBy(
    offsets,
    ({ topic }) => topic,
    ({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset }),
  );
  await calls.atCoordinator('group', groupId, async (link) => {
    const response = await calls.at(link, AlterShareGroupOffsets, {
      groupId,
      topics: [...topics].map(([topicName, partitions]) => ({ topicName, partitions })),
    });
    calls.check(response.errorCode, `offsets of group ${groupId}`, response.errorMessage);
    for (const { topicName, partitions } of response.responses)
      for (const { partitionIndex, errorCode, errorMessage } of partitions)
        calls.check(errorCode, `offset of ${topicName}-${partitionIndex}`, errorMessage);
  });
}

/** The group must have no members. Results are keyed by topic. */
export async function deleteShareGroupOffsetsEach(
  calls: AdminCalls,
  groupId: string,
  topics: readonly string[],
  options: CallOptions,
): Promise<ItemResults<true>> {
  const body = { groupId, topics: topics.map((topicName) => ({ topicName })) };
  const answers = await calls.eachAtCoordinator('group', [groupId], options, async (link) => {
    const response = await calls.at(link, DeleteShareGroupOffsets, body);
    const refusal = calls.refusal(response.errorCode, `group ${groupId}`, response.errorMessage);
    return new Map([[groupId, refusal ?? response]]);
  });
  const results = partValue(answers, groupId).responses.map((each): [string, ItemResult<true>] => [
    each.topicName,
    calls.refusal(each.errorCode, `topic ${each.topicName}`, each.errorMessage) ?? true,
  ]);
  return new Map(results);
}
