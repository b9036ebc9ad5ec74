import { ErrorCode } from '../../protocol/errors.ts';
import { ListOffsets } from '../../protocol/messages/02-list-offsets.ts';
import { brokerError, type ClientError } from '../client-error.ts';
import type { OffsetAndTimestamp } from '../consumer/offsets.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP, MAX_TIMESTAMP } from '../consumer/timestamps.ts';
import { groupByTopic, keyOf, type TopicPartition } from '../consumer/topic-partition.ts';
import type { TopicMetadata } from '../metadata.ts';
import type { AdminCalls, CallOptions } from './admin-calls.ts';
import { asPart, type ItemResult, type ItemResults } from './parts.ts';
import { fetchMetadata, topicsIn } from './topics.ts';

/** Selects an offset of a partition, by name or by timestamp. */
export type OffsetSpec =
  /** The first record at or after this time, in milliseconds since the epoch. */
  | number
  | 'earliest'
  | 'latest'
  /** The record with the largest timestamp. */
  | 'max-timestamp'
  /** The first offset on the broker's local disk (KIP-405). */
  | 'earliest-local'
  /** The last offset in tiered storage (KIP-1005). */
  | 'latest-tiered'
  /** The first offset that is not in tiered storage yet (KIP-1023). */
  | 'earliest-pending-upload';

/** A partition and the offset to look up in it. */
export interface OffsetQuery extends TopicPartition {
  readonly at: OffsetSpec;
}

export interface ListOffsetsOptions extends CallOptions {
  /** With `read_committed`, `latest` is the last stable offset. Default: `read_uncommitted`. */
  readonly isolationLevel?: 'read_uncommitted' | 'read_committed';
  /** Retry while a partition has no leader. Default: return its error immediately. */
  readonly waitForLeader?: boolean;
  /** Current topic metadata, if the caller has it. Default: fetch it. */
  readonly topics?: ItemResults<TopicMetadata>;
}

/** The special timestamps, and the ListOffsets version that introduced each. */
const SPECS = {
  latest: { timestamp: LATEST_TIMESTAMP, versionMin: 1 },
  earliest: { timestamp: EARLIEST_TIMESTAMP, versionMin: 1 },
  'max-timestamp': { timestamp: MAX_TIMESTAMP, versionMin: 7 },
  'earliest-local': { timestamp: -4, versionMin: 8 },
  'latest-tiered': { timestamp: -5, versionMin: 9 },
  'earliest-pending-upload': { timestamp: -6, versionMin: 11 },
} as const;

/** Sends one request per leader. Results are keyed by `topic-partition`. An offset of -1 means no such record. */
export function listOffsetsEach(
  calls: AdminCalls,
  queries: readonly OffsetQuery[],
  options: ListOffsetsOptions,
): Promise<ItemResults<OffsetAndTimestamp>> {
  const byKey = new Map(queries.map((query) => [keyOf(query), query]));
  let { topics } = options;
  return calls.each<OffsetAndTimestamp>(byKey.keys(), options, async (left, settle) => {
    const asked = left.map((key) => byKey.get(key)!);
    const byLeader = new Map<number, OffsetQuery[]>();
    const leaders = await leadersOf(calls, asked, { ...options, topics });
    // A broker that did not respond may no longer be the leader.
    topics = undefined;
    for (const [query, leader] of leaders) {
      if (typeof leader !== 'number') settle(keyOf(query), leader);
      else if (byLeader.has(leader)) byLeader.get(leader)!.push(query);
      else byLeader.set(leader, [query]);
    }
    const askLeader = async (nodeId: number, own: readonly OffsetQuery[]): Promise<void> => {
      for (const [key, result] of await askOffsets(calls, nodeId, own, options)) settle(key, result);
    };
    await Promise.all([...byLeader].map(([nodeId, own]) => askLeader(nodeId, own)));
  });
}

/** Finds the leader of each partition, or the reason that it has none. */
export async function leadersOf<T extends TopicPartition>(
  calls: AdminCalls,
  partitions: readonly T[],
  options: Pick<ListOffsetsOptions, 'waitForLeader'> & {
    readonly topics?: ItemResults<TopicMetadata> | undefined;
  },
): Promise<readonly (readonly [T, number | ClientError])[]> {
  const names = (): string[] => [...new Set(partitions.map(({ topic }) => topic))];
  const topics = options.topics ?? topicsIn(calls, await fetchMetadata(calls, names()));
  const waitForLeader = options.waitForLeader ?? false;
  return partitions.map((each) => [each, leaderOf(each, topics.get(each.topic), waitForLeader)]);
}

function leaderOf(
  place: TopicPartition,
  topic: ItemResult<TopicMetadata> | undefined,
  waitForLeader: boolean,
): number | ClientError {
  if (topic instanceof Error) return topic;
  // Partitions are normally in order. A search for each of them would take quadratic time.
  const likely = topic?.partitions[place.partition];
  const found =
    likely?.index === place.partition ? likely : topic?.partitions.find(({ index }) => index === place.partition);
  const context = `partition ${keyOf(place)}`;
  if (found === undefined) return brokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, context).withoutRetry();
  if (found.leader >= 0) return found.leader;
  const error = brokerError(ErrorCode.LEADER_NOT_AVAILABLE, context);
  return waitForLeader ? error : error.withoutRetry();
}

async function askOffsets(
  calls: AdminCalls,
  nodeId: number,
  queries: readonly OffsetQuery[],
  options: ListOffsetsOptions,
): Promise<ItemResults<OffsetAndTimestamp>> {
  const specs = queries.map(({ at }) => (typeof at === 'number' ? { timestamp: at, versionMin: 1 } : SPECS[at]));
  const topics = [...groupByTopic(queries.map((query, i) => ({ ...query, ...specs[i]! })))].map(([name, own]) => ({
    name,
    partitions: own.map(({ partition, timestamp }) => ({ partitionIndex: partition, timestamp })),
  }));
  const body = {
    replicaId: -1,
    isolationLevel: options.isolationLevel === 'read_committed' ? 1 : 0,
    topics,
    timeoutMs: calls.config['request.timeout.ms'],
  };
  const versionMin = specs.reduce((min, each) => Math.max(min, each.versionMin), body.isolationLevel === 1 ? 2 : 1);
  const results = new Map<string, ItemResult<OffsetAndTimestamp>>();
  const response = await calls.atBroker(nodeId, ListOffsets, body, { versionMin }).catch(asPart);
  if (response instanceof Error) {
    for (const query of queries) results.set(keyOf(query), response);
    return results;
  }
  for (const topic of response.topics) {
    for (const { partitionIndex, errorCode, offset, timestamp, leaderEpoch } of topic.partitions) {
      const key = keyOf({ topic: topic.name, partition: partitionIndex });
      results.set(key, calls.refusal(errorCode, `offset of ${key}`) ?? { offset, timestamp, leaderEpoch });
    }
  }
  return results;
}
