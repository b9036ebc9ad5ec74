/**
 * Merges the offsets and the producers' final statuses into one measurement, and decides who caused a shortfall.
 *
 * A slow cluster holds a producer back in only two ways. Records wait for their acknowledgement, which shows as
 * latency. Or the buffer is full, and `send` blocks. If neither happened, the agents did not offer the records.
 */

import { sum } from '@mqlab/core/support/lists.ts';
import type { Measurement } from '../generator.ts';
import type { TaskState } from './coordinator.ts';
import { CLIENT_TIMEOUT_MS, type ProducerTask, throttleFor } from './specs.ts';

/** Totals of all partitions at one moment. `consumed` and `lag` are summed over the groups. */
export interface Sample {
  readonly atMs: number;
  readonly written: number;
  readonly consumed: number;
  readonly lag: number;
}

export interface FinishedProducer {
  readonly task: ProducerTask;
  readonly state: TaskState | undefined;
}

interface StepData {
  /** All clients ran from `first` to `last`. */
  readonly first: Sample;
  readonly last: Sample;
  readonly producers: readonly FinishedProducer[];
  /** The records that the topics gained from before the first task started until the last one had stopped. */
  readonly writtenInAll: number;
  readonly error: string | null;
}

/** `totalSent` and the latencies include the records that failed. */
interface ProducerStatus {
  readonly totalSent: number;
  readonly averageLatencyMs: number;
  readonly p50LatencyMs: number;
  readonly p99LatencyMs: number;
}

/** A smaller shortfall is within the precision of Trogdor's throttle. */
const SHORTFALL_MIN = 0.03;
/** The p99 leaves out the slowest records, so it can be below the delay that the cluster caused. */
const P99_PER_DELAY_MIN = 0.7;
/** A full buffer holds less than its size, because batches are not filled completely. */
const BUFFER_FULL = 0.3;

const count = (value: number): string => Math.round(value).toLocaleString('en-US');

function statusOf({ state }: FinishedProducer): ProducerStatus | null {
  const status = state?.status as Partial<ProducerStatus> | null | undefined;
  if (!status?.totalSent) return null;
  return { totalSent: 0, averageLatencyMs: 0, p50LatencyMs: 0, p99LatencyMs: 0, ...status };
}

export function measure({ first, last, producers, writtenInAll, error: taskError }: StepData): Measurement {
  const seconds = (last.atMs - first.atMs) / 1000;
  const statuses = producers.flatMap((producer) => statusOf(producer) ?? []);
  // Percentiles cannot be merged. That of all records is at most the highest one.
  const highest = (name: keyof ProducerStatus): number | null =>
    statuses.length === 0 ? null : Math.max(...statuses.map((status) => status[name]));
  const p99Ms = highest('p99LatencyMs');
  const failed = sum(statuses.map(({ totalSent }) => totalSent)) - writtenInAll;
  const failure =
    `${count(failed)} records failed, or were not acknowledged within ${CLIENT_TIMEOUT_MS / 1000} s. ` +
    "The agents' logs have the errors.";
  const error = taskError ?? (failed > 0 ? failure : null);

  const offered = sum(producers.map(({ task }) => task.recordsPerSecond)) * seconds;
  const written = last.written - first.written;
  const shortfall = offered === 0 ? 0 : 1 - written / offered;
  // If the missing records were sent, the last of them waited at least this long.
  const delayMs = Math.min(shortfall * seconds * 1000, CLIENT_TIMEOUT_MS);
  const isClusterSlow = error !== null || (p99Ms ?? 0) >= P99_PER_DELAY_MIN * delayMs || producers.some(hadFullBuffer);
  // The interval begins and ends between two bursts of each producer, which matters at low rates.
  const burstRecords = sum(producers.map(({ task }) => throttleFor(task.recordsPerSecond).records));
  const isOnTarget = error === null && Math.abs(offered - written) <= burstRecords;
  const isOverloaded = !isOnTarget && !isClusterSlow && shortfall > SHORTFALL_MIN;
  return {
    acknowledgedPerSecond: (isOnTarget ? offered : written) / seconds,
    consumedPerSecond: (last.consumed - first.consumed) / seconds,
    p50Ms: highest('p50LatencyMs'),
    p99Ms,
    lagRecords: last.lag,
    error,
    overload: isOverloaded
      ? `its agents sent only ${count(written / seconds)} records per second, and the cluster did not hold them back`
      : null,
  };
}

/** By Little's law, the buffer held the producer's rate times its mean latency. */
function hadFullBuffer(producer: FinishedProducer): boolean {
  const { task, state } = producer;
  const status = statusOf(producer);
  const runMs = (state?.doneMs ?? 0) - (state?.startedMs ?? 0);
  if (status === null || runMs <= 0) return false;
  const records = (status.totalSent / runMs) * status.averageLatencyMs;
  return records * task.topic.recordBytes * task.topic.diskRatio >= BUFFER_FULL * task.bufferBytes;
}

/** The measurement of a step in which mqlab could not read the offsets. */
export function unresponsive(reason: string): Measurement {
  return {
    acknowledgedPerSecond: 0,
    consumedPerSecond: 0,
    p50Ms: null,
    p99Ms: null,
    lagRecords: 0,
    error: `The cluster did not return its offsets: ${reason}`,
    overload: null,
  };
}
