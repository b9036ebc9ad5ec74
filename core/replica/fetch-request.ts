import { defaultNumber, type NumberOf } from '../config/broker-config-lookup.ts';
import type { Fetch } from '../protocol/messages/01-fetch.ts';
import type { RequestInput } from '../protocol/schema.ts';
import type { SessionRequest, WantedPartition } from './fetcher-session.ts';
import type { Partition } from './partition.ts';

/** The settings of a follower's Fetch requests. */
export interface FetcherSettings {
  /** replica.fetch.wait.max.ms */
  readonly fetchWaitMsMax: number;
  /** replica.fetch.min.bytes */
  readonly fetchMinBytes: number;
  /** replica.fetch.max.bytes, per partition. */
  readonly fetchBytesMax: number;
  /** replica.fetch.response.max.bytes */
  readonly responseBytesMax: number;
  /** replica.fetch.backoff.ms */
  readonly backoffMs: number;
  /** replica.socket.timeout.ms */
  readonly requestTimeoutMs: number;
}

export function fetcherSettingsOf(number: NumberOf): FetcherSettings {
  return {
    fetchWaitMsMax: number('replica.fetch.wait.max.ms'),
    fetchMinBytes: number('replica.fetch.min.bytes'),
    fetchBytesMax: number('replica.fetch.max.bytes'),
    responseBytesMax: number('replica.fetch.response.max.bytes'),
    backoffMs: number('replica.fetch.backoff.ms'),
    requestTimeoutMs: number('replica.socket.timeout.ms'),
  };
}

export const DEFAULT_FETCHER_SETTINGS: FetcherSettings = fetcherSettingsOf(defaultNumber);

const READ_UNCOMMITTED = 0;

export function wantedOf(partition: Partition, key: string, leaderEpoch: number): WantedPartition {
  const { topic, topicId, log } = partition;
  return {
    key,
    topic,
    topicId,
    partition: partition.partition,
    currentLeaderEpoch: leaderEpoch,
    fetchOffset: log.logEndOffset,
    lastFetchedEpoch: log.epochs.latestEpoch,
    logStartOffset: log.logStartOffset,
  };
}

export function fetchRequest(
  { sessionId, sessionEpoch, named, forgotten }: SessionRequest,
  replicaId: number,
  replicaEpoch: number,
  settings: FetcherSettings,
): RequestInput<typeof Fetch> {
  return {
    replicaId,
    replicaState: { replicaId, replicaEpoch },
    maxWaitMs: settings.fetchWaitMsMax,
    minBytes: settings.fetchMinBytes,
    maxBytes: settings.responseBytesMax,
    isolationLevel: READ_UNCOMMITTED,
    sessionId,
    sessionEpoch,
    topics: byTopic(named, (each) => ({
      partition: each.partition,
      currentLeaderEpoch: each.currentLeaderEpoch,
      fetchOffset: each.fetchOffset,
      lastFetchedEpoch: each.lastFetchedEpoch,
      logStartOffset: each.logStartOffset,
      partitionMaxBytes: settings.fetchBytesMax,
    })),
    forgottenTopicsData: byTopic(forgotten, (each) => each.partition),
  };
}

/** Groups adjacent partitions of a topic. The order is kept: the leader fills its response in this order. */
function byTopic<Entry>(wanted: readonly WantedPartition[], entryOf: (partition: WantedPartition) => Entry) {
  const topics: { readonly topic: string; readonly topicId: string; readonly partitions: Entry[] }[] = [];
  for (const each of wanted) {
    const last = topics.at(-1);
    if (last?.topicId === each.topicId) last.partitions.push(entryOf(each));
    else topics.push({ topic: each.topic, topicId: each.topicId, partitions: [entryOf(each)] });
  }
  return topics;
}
