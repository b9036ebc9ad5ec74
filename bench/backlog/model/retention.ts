/**
 * Predicts the unread records that retention deletes.
 *
 * The result is the worst case: a record is gone as soon as the policy allows. Kafka deletes whole segments at
 * intervals, and a consumer still processes what it has fetched. So the real loss starts later, and can be smaller.
 */

import { largest, maxBy, sum } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import type { Partition, Point, Retention, Topic } from './backlog.ts';
import { type Consumer, type Load, produceRateOf, progressAt, recordsUntil, secondsOf } from './consumer.ts';
import { bendsOf } from './cycle.ts';
import { valueAt } from './points.ts';

export interface Loss {
  /** The time until the first unread record can be deleted. */
  readonly seconds: number;
  readonly partition: Partition;
  readonly cause: 'retention.ms' | 'retention.bytes';
  /** With `auto.offset.reset=earliest`. Infinity if the loss never ends. */
  readonly records: number;
  /** What the first reset of each partition skips with `auto.offset.reset=latest`. */
  readonly recordsIfLatest: number;
  readonly topics: readonly Topic[];
}

/** Ten years stand for "never". */
const HORIZON_SECONDS = 10 * 365 * DAY_SECONDS;
const TIMES = 32;

/** Null if every record is read in time. */
export function lossOf(consumers: readonly Consumer[]): Loss | null {
  const losses = consumers.flatMap((consumer) => {
    const end = Math.min(secondsOf(consumer), HORIZON_SECONDS);
    const atRisk = consumer.filter((load) => load.partition !== null && expiredAt(load, end) >= 1);
    if (atRisk.length === 0) return [];
    const steps = consumer.length === 1 ? 2 : TIMES;
    const progress = Array.from({ length: steps + 1 }, (_, at): Point => {
      const seconds = end < HORIZON_SECONDS ? (end * at) / steps : at && end / 2 ** (steps - at);
      return [seconds, progressAt(consumer, seconds)];
    });
    return atRisk.flatMap((load) => lossIn(load, progress) ?? []);
  });
  if (losses.length === 0) return null;
  return {
    ...maxBy(losses, ({ seconds }) => -seconds),
    records: sum(losses, ({ records }) => records),
    recordsIfLatest: sum(losses, ({ recordsIfLatest }) => recordsIfLatest),
    topics: [...new Set(losses.map(({ partition }) => partition.topic))],
  };
}

function expiredByTime(partition: Partition, seconds: number): number {
  const { topic, written } = partition;
  const cutoff = seconds - topic.retention.seconds;
  if (cutoff >= 0) return recordsUntil(partition, cutoff);
  return written.length === 0 ? 0 : valueAt(written, cutoff);
}

function expiredBySize(partition: Partition, seconds: number): number {
  const { topic } = partition;
  return topic.recordBytes === null ? 0 : recordsUntil(partition, seconds) - topic.retention.bytes / topic.recordBytes;
}

/** When the log start offset, at the rate that was seen, reaches today's log end offset. */
const secondsToLogEnd = ({ lag, logStart }: Partition): number =>
  logStart === undefined ? Infinity : (logStart.gap + lag) / logStart.rate;

/** Older traffic can have had another rate than today's, and the limit may not be the assumed one. */
function expiredAsSeen(partition: Partition, seconds: number): number {
  const { logStart } = partition;
  if (logStart === undefined) return 0;
  const later = seconds - secondsToLogEnd(partition);
  return later > 0 ? recordsUntil(partition, later) : logStart.rate * seconds - logStart.gap;
}

/** How far the log start offset can be ahead of today's position. */
export function expiredAt(load: Load, seconds: number): number {
  const { partition } = load;
  const expired = Math.max(
    expiredByTime(partition!, seconds),
    expiredBySize(partition!, seconds),
    expiredAsSeen(partition!, seconds),
  );
  return Math.min(expired, recordsUntil(load, seconds));
}

function causeOf(partition: Partition, seconds: number): Loss['cause'] {
  const { logStart, lag, produceRate, topic } = partition;
  const byTime = expiredByTime(partition, seconds);
  if (expiredBySize(partition, seconds) > byTime) return 'retention.bytes';
  if (logStart === undefined || expiredAsSeen(partition, seconds) <= byTime) return 'retention.ms';
  // A log that is far shorter than the retention time is limited by its size.
  const logSeconds = (logStart.gap + lag) / Math.min(logStart.rate, produceRate || Infinity);
  return topic.retention.seconds > 2 * logSeconds ? 'retention.bytes' : 'retention.ms';
}

/** A consumer that is overtaken continues at the log start offset, so it loses the largest lead of that offset. */
function lossIn(load: Load, progress: readonly Point[]): Omit<Loss, 'topics'> | null {
  const partition = load.partition!;
  const end = progress.at(-1)![0];
  const { retention, recordBytes } = partition.topic;
  const processedAt = (seconds: number): number => valueAt(progress, seconds) * (load.weight ?? 1);
  const leadAt = (seconds: number): number => expiredAt(load, seconds) - processedAt(seconds);
  // The lead is largest where one of the curves bends.
  const times = [
    ...progress.map(([seconds]) => seconds),
    ...partition.written.map(([seconds]) => seconds + retention.seconds),
    ...bendsOf(partition.cycle).flatMap((seconds) => [seconds, seconds + retention.seconds]),
    retention.seconds,
    secondsToLogEnd(partition),
    retention.bytes / (recordBytes ?? 0) / partition.produceRate,
  ]
    .filter((seconds) => seconds >= 0 && seconds <= end)
    .sort((a, b) => a - b);
  const first = times.findIndex((seconds) => leadAt(seconds) >= 1);
  if (first < 0) return null;
  let [before, seconds] = [times[first - 1] ?? 0, times[first]!];
  while (seconds - before > 0.01 + seconds / 1e4) {
    const middle = (before + seconds) / 2;
    if (leadAt(middle) >= 1) seconds = middle;
    else before = middle;
  }
  const isEndless = end === HORIZON_SECONDS && leadAt(end) > Math.max(0, leadAt(end / 2)) + 1;
  return {
    seconds,
    partition,
    cause: causeOf(partition, seconds),
    records: isEndless ? Infinity : largest(times, leadAt),
    recordsIfLatest: recordsUntil(load, seconds) - processedAt(seconds),
  };
}

export interface LongerRetention extends Retention {
  readonly topic: Topic;
  /** The additional disk space on all brokers, or null if the size of a record is unknown. */
  readonly diskBytes: number | null;
}

/** The age of the oldest unread record after this time, rounded up to hours. */
export function ageAfter(partitions: readonly Partition[], seconds: number): number {
  const ageOf = ({ written, lag, logStart }: Partition): number =>
    Math.max(-(written[0]?.[0] ?? 0), logStart === undefined ? 0 : lag / logStart.rate);
  return Math.ceil((largest(partitions, ageOf) + seconds) / 3600) * 3600;
}

/** The limits with which a topic deletes no unread record for this time. They are never below the current ones. */
export function retentionFor(partitions: readonly Partition[], seconds: number): LongerRetention {
  const { topic } = partitions[0]!;
  const { retention, recordBytes, replicas } = topic;
  const bytes = (recordBytes ?? 0) * largest(partitions, (each) => recordsUntil(each, seconds));
  const longer = Math.max(retention.seconds, ageAfter(partitions, seconds));
  return {
    topic,
    seconds: longer,
    bytes: Math.max(retention.bytes, Math.ceil(bytes / 1e6) * 1e6),
    diskBytes: recordBytes === null ? null : produceRateOf(partitions) * seconds * recordBytes * replicas,
  };
}
