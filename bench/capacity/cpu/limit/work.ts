/**
 * Counts the work that a topic causes per second on brokers that only just keep up.
 *
 * A busy broker responds later, so records collect in the producers, and batches collect between two fetches. Requests
 * merge until the latency goal is reached. The waits and the exponent of that were chosen with the fit.
 *
 * Invariants: no count falls as the load or the partitions grow, and none grows faster than the leaders. Each grows at
 * least with the fourth root of the load, so 1 % more cost or fewer cores take at most 4 % of the capacity.
 */
import type { TopicLoad } from '../../model/question.ts';
import { DEFAULT_BATCHING } from '../batching.ts';

/** The shares of the latency goal for which records collect in a producer, and batches between two fetches. */
const WAIT_SHARES = { produce: 0.5, fetch: 0.05 } as const;
/** What a follower costs per byte, relative to the leader, in the measurements of CPU use. */
const FOLLOWER_SHARE = 0.69;

export const LIMIT_WORK_NAMES = [
  ...['produceRequests', 'consumerFetches', 'partitionReads', 'writtenBytes', 'consumedBytes'],
  ...['tlsRequests', 'tlsBytes'],
] as const;

/** A partition read is one partition with data in the response to a follower or a consumer. */
export type LimitWork = Readonly<Record<(typeof LIMIT_WORK_NAMES)[number], number>>;

export interface Conditions {
  /** The payload per second. */
  readonly bytesPerSecond: number;
  /** Log bytes per payload byte. */
  readonly diskRatio: number;
  readonly partitions: number;
  /** The brokers that lead the partitions. */
  readonly leaders: number;
  /** Per group. */
  readonly consumers: number;
  readonly tls: boolean;
  readonly p99Ms: number;
}

type Shape = Pick<
  TopicLoad,
  'recordBytes' | 'replicas' | 'consumerGroups' | 'producers' | 'batchBytes' | 'lingerMs' | 'isKeyed'
>;

/** Returns how many requests per second carry `rate` items, which are spread over `streams`. */
function merged(rate: number, streams: number, waitSeconds: number, itemsMax: number): number {
  // The exponent is 3/4. With 1, the cost would stop growing with the load, and capacity would jump.
  const root = Math.sqrt(1 + (rate / streams) * waitSeconds);
  return rate / Math.min(itemsMax, root * Math.sqrt(root));
}

/** The Java consumer's `max.partition.fetch.bytes`, and the brokers' `replica.fetch.max.bytes`. */
export const FETCH_BYTES = 2 ** 20;

/** Rates of log bytes per second. */
interface Flows {
  readonly produced: number;
  readonly replicated: number;
  readonly consumed: number;
}

export function workOfRates(
  requests: Pick<LimitWork, 'produceRequests' | 'consumerFetches' | 'partitionReads'>,
  { produced, replicated, consumed }: Flows,
  tls: boolean,
): LimitWork {
  const { produceRequests, consumerFetches, partitionReads } = requests;
  return {
    produceRequests,
    consumerFetches,
    partitionReads,
    writtenBytes: produced + replicated * FOLLOWER_SHARE,
    consumedBytes: consumed,
    tlsRequests: tls ? produceRequests + consumerFetches : 0,
    // A follower's traffic is encrypted by one broker and decrypted by another.
    tlsBytes: tls ? produced + 2 * replicated + consumed : 0,
  };
}

/** Without keys, a producer fills one partition at a time. With keys, it has an open batch for every partition. */
export function limitWorkOf(topic: Shape, at: Conditions): LimitWork {
  const { producers = DEFAULT_BATCHING.producers, batchBytes = DEFAULT_BATCHING.batchBytes } = topic;
  const { replicas, consumerGroups, isKeyed } = topic;
  const [records, bytes] = [at.bytesPerSecond / topic.recordBytes, at.bytesPerSecond * at.diskRatio];
  const logBytes = topic.recordBytes * at.diskRatio;
  const fetchWait = (at.p99Ms * WAIT_SHARES.fetch) / 1000;
  const produceWait = (at.p99Ms * WAIT_SHARES.produce + (topic.lingerMs ?? DEFAULT_BATCHING.lingerMs)) / 1000;
  const fullBatch = Math.max(1, batchBytes / logBytes);
  const produceRequests = merged(records, producers * (isKeyed ? at.leaders : 1), produceWait, fullBatch);
  const batches = isKeyed ? merged(records, producers * at.partitions, produceWait, fullBatch) : produceRequests;
  const fullFetches = bytes / Math.max(FETCH_BYTES, batchBytes, logBytes);
  const reads = Math.max(fullFetches, merged(batches, at.partitions, fetchWait, Infinity));
  const connections = Math.max(at.leaders, Math.min(at.partitions, at.consumers));
  const requests = {
    produceRequests,
    consumerFetches: merged(produceRequests, connections, fetchWait, Infinity) * consumerGroups,
    partitionReads: reads * (replicas - 1 + consumerGroups),
  };
  return workOfRates(
    requests,
    { produced: bytes, replicated: bytes * (replicas - 1), consumed: bytes * consumerGroups },
    at.tls,
  );
}
