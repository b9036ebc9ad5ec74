/** Predicts one remedy at one size: its time, its load on the downstream system, and what limits it. */

import { largest, maxBy, sum } from '@mqlab/core/support/lists.ts';
import { drainSeconds } from '../../common/drain-time.ts';
import type { Backlog, FrequentKey, Partition } from './backlog.ts';
import { type Consumer, endingAt, lagOf, peakRateOf, secondsOf, slowestOf, throttled } from './consumer.ts';
import { consumersLayout, consumersMax, currentLayout, fanOutLayout, queuesLayout, skipLayout } from './layouts.ts';
import { busyByShares, busyQueues, QUEUE_CAPACITY_DEFAULT, type Queues } from './queues.ts';

/** `fan-out` and `round-robin` both forward to a temporary topic. The first does so by key. */
export const SCALING_REMEDIES = ['consumers', 'queues', 'fan-out', 'round-robin'] as const;
export type ScalingRemedy = (typeof SCALING_REMEDIES)[number];
export type RemedyName = ScalingRemedy | 'wait' | 'skip';

export interface Limits {
  /** The calls per second that the downstream system accepts, with one call per record. */
  readonly downstreamRate: number;
  /** The records per second that one thread polls and forwards. */
  readonly dispatcherRate: number;
  /** On all brokers together. */
  readonly freeDiskBytes: number;
  readonly queueCapacity?: number;
  /** The handler accepts records in any order. */
  readonly isUnordered?: boolean;
}

export interface Outcome {
  readonly name: RemedyName;
  /** The queues per consumer for `queues`, and otherwise the consumers. A temporary topic has as many partitions. */
  readonly size: number;
  readonly seconds: number;
  readonly callsPerSecond: number;
  /** What keeps it from being much faster at a larger size. */
  readonly limit: 'partitions' | 'hot-key' | 'no-key' | 'key-runs' | 'dispatcher' | 'downstream' | 'disk' | null;
  /** The calls per second to which the consumers must be limited. Null if they cannot exceed the downstream limit. */
  readonly rateLimit: number | null;
  /** Those that run the handler. */
  readonly consumers: readonly Consumer[];
  /** Those that read the original topics. With a temporary topic, these are the dispatchers. */
  readonly readers: readonly Consumer[];
  /** The size of a temporary topic with its replicas. Null if there is none, or the size of a record is unknown. */
  readonly diskBytes: number | null;
}

/** A key limits a remedy if it takes this share of the time by itself. */
const HOT_SHARE_MIN = 0.5;
const PARTITION_SHARE_MIN = 0.9;
/** Runs of one key are the limit if they leave less than this share of the speed. */
const RUNS_SHARE_MAX = 0.7;

export const isByKey = (name: RemedyName, { isUnordered }: Limits): boolean =>
  name === 'queues' ? !isUnordered : name !== 'round-robin';

export const queuesOf = (count: number, limits: Limits): Queues => ({
  count,
  capacity: limits.queueCapacity ?? QUEUE_CAPACITY_DEFAULT,
});

export const usesTemporaryTopic = (name: string): boolean => name === 'fan-out' || name === 'round-robin';

export function outcomeOf(backlog: Backlog, name: RemedyName, size: number, limits: Limits): Outcome {
  const unlimited = layoutOf(backlog, name, size, limits);
  const consumers = throttled(unlimited, limits.downstreamRate);
  const seconds = largest(consumers, secondsOf);
  const peak = sum(unlimited, peakRateOf);
  const limit = peak >= limits.downstreamRate ? 'downstream' : limitOf(backlog, name, size, consumers, limits);
  const callsPerSecond = Math.min(peak, limits.downstreamRate);
  // After a deployment, even a consumer that kept up has some lag, and every queue can be busy for a moment.
  const burst =
    name === 'wait'
      ? peak
      : (name === 'queues' ? size : 1) *
        sum(unlimited, (each) => largest(each, (load) => (load.partition ?? load).consumeRate));
  const outcome: Outcome = {
    name,
    size,
    seconds,
    callsPerSecond,
    limit,
    rateLimit: burst > limits.downstreamRate * (1 + 1e-9) ? limits.downstreamRate : null,
    consumers,
    readers: consumers,
    diskBytes: null,
  };
  return usesTemporaryTopic(name) ? withDispatchers(backlog, outcome, limits) : outcome;
}

function layoutOf(backlog: Backlog, name: RemedyName, size: number, limits: Limits): Consumer[] {
  const running = (): Consumer[] =>
    backlog.consumers > 0 ? currentLayout(backlog) : consumersLayout(backlog, consumersMax(backlog));
  switch (name) {
    case 'wait':
      return currentLayout(backlog);
    case 'consumers':
      return size === backlog.consumers ? currentLayout(backlog) : consumersLayout(backlog, size);
    case 'queues':
      return queuesLayout(
        running(),
        (each) => (isByKey(name, limits) ? busyQueues(each, queuesOf(size, limits)) : size),
        limits.dispatcherRate,
      );
    case 'fan-out':
    case 'round-robin':
      return fanOutLayout(backlog, size, name === 'fan-out');
    case 'skip':
      return skipLayout(running());
  }
}

function limitOf(
  backlog: Backlog,
  name: RemedyName,
  size: number,
  consumers: readonly Consumer[],
  limits: Limits,
): Outcome['limit'] {
  const slowest = slowestOf(consumers);
  if (name === 'consumers') {
    const isOnePartition = slowest.some((load) => secondsOf([load]) >= PARTITION_SHARE_MIN * secondsOf(slowest));
    return size >= consumersMax(backlog) || isOnePartition ? 'partitions' : null;
  }
  if (name === 'fan-out') {
    const least = HOT_SHARE_MIN * secondsOf(slowest);
    if ((hottestKey(backlog)?.seconds ?? -1) >= least) return 'hot-key';
    const isKeyless = backlog.partitions.some((each) => each.keyless && aloneSeconds(each, each.keyless) >= least);
    return isKeyless || keylessLagShare(backlog) >= HOT_SHARE_MIN ? 'no-key' : null;
  }
  if (name !== 'queues') return null;
  const { partition, consumeRate } = maxBy(slowest, (load) => load.lag / load.consumeRate);
  if (consumeRate >= limits.dispatcherRate) return 'dispatcher';
  if (!isByKey(name, limits)) return null;
  const { keys, keyless = 0 } = partition!;
  const busy = busyByShares(partition!, size);
  if (keyless * busy >= HOT_SHARE_MIN) return 'no-key';
  if (busyQueues(partition!, queuesOf(size, limits)) < RUNS_SHARE_MAX * busy) return 'key-runs';
  return (keys[0]?.share ?? 0) * busy >= HOT_SHARE_MIN ? 'hot-key' : null;
}

export const keylessLagShare = ({ partitions }: Backlog): number =>
  sum(partitions, ({ lag, keyless = 0 }) => lag * keyless) / (lagOf(partitions) || 1);

/** The drain time of this share of a partition, with a thread of its own. */
const aloneSeconds = ({ lag, consumeRate, produceRate }: Partition, share: number): number =>
  drainSeconds(lag * share, consumeRate, produceRate * share);

/** Uses enough dispatchers to forward in half of the time, so that the consumers do not wait for them. */
function withDispatchers(backlog: Backlog, outcome: Outcome, { dispatcherRate, freeDiskBytes }: Limits): Outcome {
  const most = consumersMax(backlog);
  const dispatchers = (count: number): Consumer[] =>
    consumersLayout(backlog, count).map((each) =>
      each.map((load) => ({ ...load, consumeRate: Math.max(dispatcherRate, load.consumeRate) })),
    );
  let readers = dispatchers(1);
  while (readers.length < most && largest(readers, secondsOf) > outcome.seconds / 2)
    readers = dispatchers(Math.min(most, 2 * readers.length));
  const seconds = Math.max(outcome.seconds, largest(readers, secondsOf));
  const bytes = sum(backlog.partitions, ({ topic, lag, produceRate }) => {
    const records = lag + produceRate * seconds;
    return records === 0 ? 0 : records * (topic.recordBytes ?? Number.NaN) * topic.replicas;
  });
  const diskBytes = Number.isFinite(bytes) ? bytes : null;
  const isSlower = seconds > outcome.seconds;
  return {
    ...outcome,
    seconds,
    readers,
    diskBytes,
    consumers: isSlower ? outcome.consumers.map((each) => endingAt(each, seconds)) : outcome.consumers,
    callsPerSecond: Math.min(outcome.callsPerSecond, sum(readers, peakRateOf)),
    limit: (diskBytes ?? 0) > freeDiskBytes ? 'disk' : isSlower ? 'dispatcher' : outcome.limit,
  };
}

export interface HotKey extends FrequentKey {
  readonly partition: Partition;
  /** Its drain time with a thread of its own. No remedy that keeps the order of keys is faster. */
  readonly seconds: number;
}

export function hottestKey({ partitions }: Backlog): HotKey | null {
  const found = partitions.flatMap((partition) =>
    partition.keys.slice(0, 1).map((key) => ({ ...key, partition, seconds: aloneSeconds(partition, key.share) })),
  );
  return found.length === 0 ? null : maxBy(found, ({ seconds }) => seconds);
}
