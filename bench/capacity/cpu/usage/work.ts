/**
 * Counts the work that a topic causes per second on brokers with spare CPU: requests, batches, records and bytes.
 *
 * Invariant: no count falls as the load grows, and none grows faster than the number of leaders.
 */
import type { TopicLoad } from '../../model/question.ts';
import { DEFAULT_BATCHING } from '../batching.ts';

/** A batch also stays open until the sender thread takes it. Derived from the request counts of the fit workloads. */
const SENDER_MS = 0.5;

export const WORK_NAMES = [
  ...['produceRequests', 'followerFetches', 'consumerFetches', 'moreBatches', 'records'],
  ...['producedBytes', 'replicatedBytes', 'consumedBytes', 'tlsRequests', 'tlsBytes'],
  ...['gzip', 'snappy', 'lz4', 'zstd'],
] as const;

/** `moreBatches` are appends beyond the first of a request. A codec counts the payload bytes that the leader checks. */
export type Work = Record<(typeof WORK_NAMES)[number], number>;

/** CPU seconds per unit of work, and per second of an idle broker. `fetchSeconds` is for `combinedShare`. */
export type CpuCosts = Readonly<Work & { idleBrokers: number; fetchSeconds: number }>;

interface Placement {
  /** The payload per second. */
  readonly bytesPerSecond: number;
  /** Log bytes per payload byte. */
  readonly diskRatio: number;
  readonly partitions: number;
  /** The brokers that lead the partitions. */
  readonly leaders: number;
  readonly tls: boolean;
}

/**
 * A producer sends a request when a batch is full or has lingered. Without keys, it fills one partition at a time. With
 * keys, it has an open batch for every partition, and a request carries all those of one leader.
 */
function requestsOf(topic: TopicLoad, at: Placement): readonly [requests: number, batches: number] {
  const { producers = DEFAULT_BATCHING.producers, batchBytes = DEFAULT_BATCHING.batchBytes } = topic;
  const records = at.bytesPerSecond / topic.recordBytes;
  const fullBatch = Math.max(1, batchBytes / (topic.recordBytes * at.diskRatio));
  const [leaders, perLeader] = topic.isKeyed ? [at.leaders, at.partitions / at.leaders] : [1, 1];
  const waitSeconds = ((topic.lingerMs ?? DEFAULT_BATCHING.lingerMs) + SENDER_MS) / 1000;
  const perRequest = Math.min(fullBatch * perLeader, 1 + (records / producers / leaders) * waitSeconds);
  const partitionsHit = perLeader * (1 - (1 - 1 / perLeader) ** perRequest);
  const requests = records / perRequest;
  return [requests, requests * Math.max(1, partitionsHit)];
}

/** Every append completes the waiting fetch of each follower and of each consumer group. */
export function workOf(topic: TopicLoad, at: Placement): Work {
  const { replicas, consumerGroups, compression } = topic;
  const [requests, batches] = requestsOf(topic, at);
  const bytes = at.bytesPerSecond * at.diskRatio;
  // A follower's traffic is encrypted by one broker and decrypted by another.
  const tlsEnds = at.tls ? 1 + 2 * (replicas - 1) + consumerGroups : 0;
  return {
    produceRequests: requests,
    followerFetches: requests * (replicas - 1),
    consumerFetches: requests * consumerGroups,
    moreBatches: (batches - requests) * replicas,
    records: at.bytesPerSecond / topic.recordBytes,
    producedBytes: bytes,
    replicatedBytes: bytes * (replicas - 1),
    consumedBytes: bytes * consumerGroups,
    tlsRequests: requests * tlsEnds,
    tlsBytes: bytes * tlsEnds,
    gzip: compression === 'gzip' ? at.bytesPerSecond : 0,
    snappy: compression === 'snappy' ? at.bytesPerSecond : 0,
    lz4: compression === 'lz4' ? at.bytesPerSecond : 0,
    zstd: compression === 'zstd' ? at.bytesPerSecond : 0,
  };
}

/**
 * Returns the share of the followers' fetches that are not sent, because another one returns their batches. A broker
 * has one fetch in flight to each leader, and its response has everything that was appended in the meantime.
 *
 * Each broker is taken to follow two leaders, as in the measured cluster. With one fetcher per pair of brokers, adding
 * a broker could add CPU time per broker, which the searches do not allow.
 *
 * @param fetches Per second, if each append completed one fetch of every follower.
 * @param fetchSeconds The time for which a follower has no fetch waiting at the leader.
 */
export function combinedShare(fetches: number, brokers: number, fetchSeconds: number): number {
  return 1 - 1 / (1 + (fetches / (2 * brokers)) * fetchSeconds);
}
