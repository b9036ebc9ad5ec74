/**
 * One consumer in the drain model. It divides its time among its partitions, so their work adds up.
 *
 * A group has caught up when its slowest consumer has. Spare time of another consumer does not help that one.
 */

import { largest, maxBy, sum } from '@mqlab/core/support/lists.ts';
import { drainSeconds } from '../../common/drain-time.ts';
import type { Cycle, Partition } from './backlog.ts';
import { firstIdleSeconds, trafficUntil } from './cycle.ts';

/** The work that one partition gives a consumer. */
export interface Load {
  /** Null if the records are in a temporary topic. */
  readonly partition: Partition | null;
  readonly lag: number;
  readonly produceRate: number;
  readonly cycle?: Cycle;
  /** Zero if the partition is not read. */
  readonly consumeRate: number;
  /** Its share of the consumer's fetches, relative to the other partitions. Default: 1. */
  readonly weight?: number;
}

export type Consumer = readonly Load[];

/** Rounding errors must not turn equal rates into a drain of a billion years. */
const SPARE_MIN = 1e-9;
const THROTTLE_STEPS = 50;

export const lagOf = (loads: readonly Pick<Load, 'lag'>[]): number => sum(loads, ({ lag }) => lag);
export const produceRateOf = (loads: readonly Pick<Load, 'produceRate'>[]): number =>
  sum(loads, ({ produceRate }) => produceRate);

/** The lag, and the records that arrive until this time. */
export function recordsUntil(
  { lag, produceRate, cycle }: Pick<Load, 'lag' | 'produceRate' | 'cycle'>,
  seconds: number,
): number {
  return lag + produceRate * trafficUntil(cycle, seconds);
}

/** The seconds of work in the lag. */
export function workOf(consumer: Consumer): number {
  return sum(consumer, ({ lag, consumeRate }) => lag && lag / consumeRate);
}

/** The share of its time that new records take. */
export function utilizationOf(consumer: Consumer): number {
  return sum(consumer, ({ produceRate, consumeRate }) => produceRate && produceRate / consumeRate);
}

/** Infinity if it never catches up, or has no lag yet but falls behind. */
export function secondsOf(consumer: Consumer): number {
  const utilization = utilizationOf(consumer);
  if (utilization > 1 + SPARE_MIN) return Infinity;
  const seconds = drainSeconds(workOf(consumer), 1, utilization > 1 - SPARE_MIN ? 1 : utilization);
  if (seconds === 0 || seconds === Infinity || !consumer.some(({ cycle }) => cycle)) return seconds;
  const byCycle = [...Map.groupBy(consumer, ({ cycle }) => cycle)];
  return firstIdleSeconds(
    workOf(consumer),
    byCycle.map(([cycle, own]) => ({ cycle, utilization: utilizationOf(own) })),
  );
}

export function slowestOf(consumers: readonly Consumer[]): Consumer {
  const behind = consumers.filter((each) => secondsOf(each) === Infinity);
  return behind.length > 0 ? maxBy(behind, utilizationOf) : maxBy(consumers, secondsOf);
}

/** The highest rate at which it processes records before it has caught up. */
export function peakRateOf(consumer: Consumer): number {
  if (secondsOf(consumer) === 0) return produceRateOf(consumer);
  return largest(consumer, ({ lag, produceRate, consumeRate }) => (lag + produceRate > 0 ? consumeRate : 0));
}

/**
 * The records that the consumer has processed, after this time, from a partition of weight 1 that still has lag. Once
 * all have caught up, the result covers the longest partition.
 */
export function progressAt(consumer: Consumer, seconds: number): number {
  for (let progress = 0, left = seconds, behind = consumer; ;) {
    progress = Math.max(progress, left / sum(behind, ({ weight = 1, consumeRate }) => weight / consumeRate));
    const rest = behind.filter((load) => {
      const records = recordsUntil(load, seconds);
      const isDone = records <= progress * (load.weight ?? 1);
      if (isDone) left -= records && records / load.consumeRate;
      return !isDone;
    });
    if (rest.length === 0 || rest.length === behind.length) return progress;
    behind = rest;
  }
}

export function lagAt(consumers: readonly Consumer[], seconds: number): number {
  return sum(consumers, (consumer) => {
    const progress = progressAt(consumer, seconds);
    return sum(consumer, (load) => Math.max(0, recordsUntil(load, seconds) - progress * (load.weight ?? 1)));
  });
}

export function atSpeed(consumer: Consumer, factor: number): Consumer {
  return consumer.map((load) => ({ ...load, consumeRate: load.consumeRate * factor }));
}

/** Slows the consumer down, so that it catches up no earlier than this. */
export function endingAt(consumer: Consumer, seconds: number): Consumer {
  const work = workOf(consumer.map((load) => ({ ...load, lag: recordsUntil(load, seconds) })));
  const factor = seconds === Infinity ? utilizationOf(consumer) : work / seconds;
  // In a quiet part of a cycle, a speed below the mean traffic would be enough, but not for long.
  const least = consumer.some(({ cycle }) => cycle) ? utilizationOf(consumer) * (1 + 2 * SPARE_MIN) : 0;
  return factor > 0 && factor < 1 ? atSpeed(consumer, Math.min(1, Math.max(factor, least))) : consumer;
}

/**
 * Applies a rate limit that all consumers share. It slows them equally, and one that catches up leaves its part to the
 * others. The result has the mean speed of each consumer.
 */
export function throttled(consumers: readonly Consumer[], limit: number): readonly Consumer[] {
  const peak = sum(consumers, peakRateOf);
  if (peak <= limit) return consumers;
  const spare = limit - sum(consumers, produceRateOf);
  if (spare <= limit * SPARE_MIN || largest(consumers, secondsOf) === Infinity)
    return consumers.map((each) => atSpeed(each, limit / peak));
  if (consumers.some((each) => each.some(({ cycle }) => cycle))) {
    // The limit acts as one consumer of all partitions.
    const seconds = secondsOf(consumers.flat().map((load) => ({ ...load, consumeRate: limit })));
    return consumers.map((each) => endingAt(each, seconds));
  }
  const states = consumers.map((each) => {
    const [lag, produceRate] = [lagOf(each), produceRateOf(each)];
    return { lag, produceRate, rate: lag && produceRate + lag / secondsOf(each), end: 0 };
  });
  const least = sum(consumers, lagOf) / spare;
  for (let now = 0, behind = states.filter(({ lag }) => lag > 0); behind.length > 0;) {
    const speed = Math.min(1, (spare + produceRateOf(behind)) / sum(behind, ({ rate }) => rate));
    for (const each of behind) each.end = now + drainSeconds(each.lag, each.rate * speed, each.produceRate);
    if (speed === 1) break;
    const next = Math.max(maxBy(behind, ({ end }) => -end).end, now + least / THROTTLE_STEPS);
    for (const each of behind) each.lag -= (each.rate * speed - each.produceRate) * (next - now);
    behind = behind.filter(({ end }) => end > next);
    now = next;
  }
  return consumers.map((each, at) => endingAt(each, states[at]!.end));
}
