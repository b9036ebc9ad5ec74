import { DeleteRecords } from '../../protocol/messages/21-delete-records.ts';
import { ElectLeaders } from '../../protocol/messages/43-elect-leaders.ts';
import { AlterPartitionReassignments } from '../../protocol/messages/45-alter-partition-reassignments.ts';
import { ListPartitionReassignments } from '../../protocol/messages/46-list-partition-reassignments.ts';
import type { ClientError } from '../client-error.ts';
import { groupByTopic, keyOf, type TopicPartition } from '../consumer/topic-partition.ts';
import type { AdminCalls, CallOptions } from './admin-calls.ts';
import { leadersOf } from './log-ends.ts';
import { asPart, type ItemResult, type ItemResults } from './parts.ts';

/** A partition and the offset before which its records are deleted. */
export interface DeletionPoint extends TopicPartition {
  /** Records before this offset are deleted. -1 means the high watermark. */
  readonly beforeOffset: number;
}

/** Returns the new log start offset of each partition. */
export function deleteRecordsEach(
  calls: AdminCalls,
  points: readonly DeletionPoint[],
  options: CallOptions,
): Promise<ItemResults<number>> {
  const byKey = new Map(points.map((point) => [keyOf(point), point]));
  return calls.each<number>(byKey.keys(), options, async (left, settle) => {
    const byLeader = new Map<number, DeletionPoint[]>();
    const asked = left.map((key) => byKey.get(key)!);
    for (const [point, leader] of await leadersOf(calls, asked, { waitForLeader: true })) {
      if (typeof leader !== 'number') settle(keyOf(point), leader);
      else byLeader.set(leader, [...(byLeader.get(leader) ?? []), point]);
    }
    const ask = async (nodeId: number, own: readonly DeletionPoint[]): Promise<void> => {
      const topics = [...groupByTopic(own)].map(([name, group]) => ({
        name,
        partitions: group.map(({ partition, beforeOffset }) => ({ partitionIndex: partition, offset: beforeOffset })),
      }));
      const body = { topics, timeoutMs: calls.config['request.timeout.ms'] };
      const response = await calls.atBroker(nodeId, DeleteRecords, body).catch(asPart);
      if (response instanceof Error) {
        for (const point of own) settle(keyOf(point), response);
        return;
      }
      for (const { name, partitions } of response.topics) {
        for (const { partitionIndex, lowWatermark, errorCode } of partitions) {
          const key = keyOf({ topic: name, partition: partitionIndex });
          settle(key, calls.refusal(errorCode, `partition ${key}`) ?? lowWatermark);
        }
      }
    };
    await Promise.all([...byLeader].map(([nodeId, own]) => ask(nodeId, own)));
  });
}

export interface Reassignment extends TopicPartition {
  /** The target replicas, with the preferred leader first. Null cancels the reassignment in progress. */
  readonly replicas: readonly number[] | null;
}

export interface ReassignmentOptions extends CallOptions {
  /** Whether the replication factor may change (KIP-860). Default: true. */
  readonly allowReplicationFactorChange?: boolean;
}

/** A result is `true` if the reassignment started or was canceled. */
export function alterReassignmentsEach(
  calls: AdminCalls,
  reassignments: readonly Reassignment[],
  options: ReassignmentOptions,
): Promise<ItemResults<true>> {
  const byKey = new Map(reassignments.map((each) => [keyOf(each), each]));
  const allowReplicationFactorChange = options.allowReplicationFactorChange ?? true;
  return calls.each<true>(byKey.keys(), options, async (left, settle) => {
    const topics = [...groupByTopic(left.map((key) => byKey.get(key)!))].map(([name, group]) => ({
      name,
      partitions: group.map(({ partition, replicas }) => ({ partitionIndex: partition, replicas })),
    }));
    const body = { timeoutMs: calls.config['request.timeout.ms'], allowReplicationFactorChange, topics };
    const response = await calls.atController(AlterPartitionReassignments, body, {
      versionMin: allowReplicationFactorChange ? 0 : 1,
    });
    calls.check(response.errorCode, 'reassignment', response.errorMessage);
    for (const { name, partitions } of response.responses) {
      for (const { partitionIndex, errorCode, errorMessage } of partitions) {
        const key = keyOf({ topic: name, partition: partitionIndex });
        settle(key, calls.refusal(errorCode, `partition ${key}`, errorMessage) ?? true);
      }
    }
  });
}

export interface OngoingReassignment extends TopicPartition {
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}

/** Null means all partitions. Those without a reassignment in progress are omitted. */
export function listReassignments(
  calls: AdminCalls,
  partitions: readonly TopicPartition[] | null,
): Promise<ReadonlyMap<string, OngoingReassignment>> {
  return calls.retrying('list reassignments', async () => {
    const topics =
      partitions === null
        ? null
        : [...groupByTopic(partitions)].map(([name, group]) => ({
            name,
            partitionIndexes: group.map(({ partition }) => partition),
          }));
    const body = { timeoutMs: calls.config['request.timeout.ms'], topics };
    const response = await calls.atController(ListPartitionReassignments, body);
    calls.check(response.errorCode, 'reassignments', response.errorMessage);
    const ongoing = response.topics.flatMap(({ name, partitions: own }) =>
      own.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => {
        const place = { topic: name, partition: partitionIndex };
        return [keyOf(place), { ...place, replicas, addingReplicas, removingReplicas }] as const;
      }),
    );
    return new Map(ongoing);
  });
}

const ELECTIONS = { preferred: 0, unclean: 1 } as const;
export type ElectionType = keyof typeof ELECTIONS;

/**
 * Null means all partitions, and omits those that need no election. A named partition that needs none gets
 * ELECTION_NOT_NEEDED.
 */
export async function electLeadersEach(
  calls: AdminCalls,
  type: ElectionType,
  partitions: readonly TopicPartition[] | null,
  options: CallOptions,
): Promise<ItemResults<true>> {
  const topicPartitions =
    partitions === null
      ? null
      : [...groupByTopic(partitions)].map(([topic, group]) => ({
          topic,
          partitions: group.map(({ partition }) => partition),
        }));
  const body = { electionType: ELECTIONS[type], topicPartitions, timeoutMs: calls.config['request.timeout.ms'] };
  const ask = async () => {
    const response = await calls.atController(ElectLeaders, body, { versionMin: type === 'preferred' ? 0 : 1 });
    calls.check(response.errorCode, 'leader election');
    return response.replicaElectionResults;
  };
  const elected = await calls.retrying('elect leaders', ask, options.timeoutMs);
  const results = elected.flatMap(({ topic, partitionResult }) =>
    partitionResult.map(({ partitionId, errorCode, errorMessage }): [string, ItemResult<true>] => {
      const key = keyOf({ topic, partition: partitionId });
      const refusal: ClientError | null = calls.refusal(errorCode, `partition ${key}`, errorMessage);
      return [key, refusal ?? true];
    }),
  );
  return new Map(results);
}
