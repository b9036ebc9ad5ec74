import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { ListOffsets } from '../../protocol/messages/02-list-offsets.ts';
import { brokerError, type ClientError, connectionError } from '../client-error.ts';
import type { Connections } from '../connections.ts';
import type { Metadata } from '../metadata.ts';
import { groupByTopic, keyOf, type TopicPartition } from './topic-partition.ts';

/** The result of an offset lookup by timestamp. */
export interface OffsetAndTimestamp {
  /** -1 if no record is at or after the time. */
  readonly offset: number;
  readonly timestamp: number;
  readonly leaderEpoch: number;
}

export interface OffsetLookup {
  readonly found: ReadonlyMap<string, OffsetAndTimestamp>;
  /** The partitions to retry. A metadata update has been requested. */
  readonly retry: readonly TopicPartition[];
}

export interface TimeQuery extends TopicPartition {
  readonly timestamp: number;
}

/** Makes one ListOffsets attempt at each leader. Throws ClientError for non-retriable errors. */
export async function lookUpOffsets(
  connections: Connections,
  metadata: Metadata,
  queries: readonly TimeQuery[],
  isolationLevel: 0 | 1,
): Promise<OffsetLookup> {
  const found = new Map<string, OffsetAndTimestamp>();
  const retry: TopicPartition[] = [];
  const byNode = new Map<number, TimeQuery[]>();
  for (const query of queries) {
    const leader = metadata.partition(query.topic, query.partition)?.leader ?? -1;
    if (leader < 0 || connections.link(leader) === null) retry.push(query);
    else byNode.set(leader, [...(byNode.get(leader) ?? []), query]);
  }
  let fatal: ClientError | null = null;
  const ask = async (nodeId: number, group: readonly TimeQuery[]) => {
    const topics = [...groupByTopic(group)].map(([name, partitions]) => ({
      name,
      partitions: partitions.map(({ partition, timestamp }) => ({
        partitionIndex: partition,
        currentLeaderEpoch: metadata.partition(name, partition)?.leaderEpoch ?? -1,
        timestamp,
      })),
    }));
    let answered = new Set<string>();
    try {
      const body = { replicaId: -1, isolationLevel, topics, timeoutMs: 30_000 };
      const response = await connections.link(nodeId)!.request(ListOffsets, body);
      for (const topic of response.topics) {
        for (const each of topic.partitions) {
          const place = { topic: topic.name, partition: each.partitionIndex };
          answered.add(keyOf(place));
          if (each.errorCode === ErrorCode.NONE) {
            const { offset, timestamp, leaderEpoch } = each;
            found.set(keyOf(place), { offset, timestamp, leaderEpoch });
          } else if (errorOf(each.errorCode).retriable) retry.push(place);
          else fatal ??= brokerError(each.errorCode, `offsets of ${keyOf(place)}`);
        }
      }
    } catch (error) {
      const failure = connectionError(error, `offsets at broker ${nodeId}`);
      if (!failure.retriable) throw failure;
      answered = new Set();
    }
    for (const query of group) if (!answered.has(keyOf(query))) retry.push(query);
  };
  await Promise.all([...byNode].map(([nodeId, group]) => ask(nodeId, group)));
  if (fatal !== null) throw fatal as ClientError;
  if (retry.length > 0) metadata.requestUpdate();
  return { found, retry };
}

/** A committed offset. */
export interface OffsetAndMetadata {
  /** The offset of the next record to consume. */
  readonly offset: number;
  /** The leader epoch of the previous record, or -1 if unknown. */
  readonly leaderEpoch?: number;
  readonly metadata?: string;
}

/** An offset to commit, with its partition. */
export interface PartitionOffset extends TopicPartition, OffsetAndMetadata {}
