/** The phases that follow the steps, and the time limit of each stage. These limits bound what the phases write. */
import type { TestTopic } from '../../../engine/generator.ts';
import { bytesPerSecondOf } from '../../../engine/generator.ts';
import { REPEATS_MAX } from '../steps.ts';

export interface PhasePlan {
  /** How long the consumers pause. Null without a catch-up. */
  readonly backlogSeconds: number | null;
  readonly losesBroker: boolean;
}

export const BASELINES_MAX = 1 + REPEATS_MAX;
/** From the start of the kill command until the clients have caught up. It is the default `delivery.timeout.ms`. */
export const FAILOVER_SECONDS_MAX = 120;
export const TAIL_SECONDS = 2;

export const warmUpSeconds = (stepSeconds: number): number => Math.min(5, stepSeconds);
export const recoverySecondsMax = (stepSeconds: number): number => Math.max(180, 4 * stepSeconds);
/** After a stage, the time for the records that are still in flight. */
export const flushSecondsMax = (p99Ms: number): number => p99Ms / 1000 + 1;

export function drainSecondsMax(backlogSeconds: number, stepSeconds: number): number {
  return Math.max(30, 2 * backlogSeconds, 2 * stepSeconds);
}

/** The payload rate at which a backlog grows. A record counts once, however many groups read it. */
export function backlogBytesPerSecondOf(topics: readonly TestTopic[]): number {
  return bytesPerSecondOf(topics.filter(({ consumerGroups }) => consumerGroups > 0));
}

/** The longest time for which the phases write at the peak rate. */
export function phaseSecondsOf({ backlogSeconds, losesBroker }: PhasePlan, stepSeconds: number, p99Ms: number): number {
  const baselines: number[] = Array(BASELINES_MAX).fill(stepSeconds);
  const stages = [
    warmUpSeconds(stepSeconds),
    ...(backlogSeconds === null ? [] : [...baselines, backlogSeconds, drainSecondsMax(backlogSeconds, stepSeconds)]),
    ...(losesBroker ? [...baselines, FAILOVER_SECONDS_MAX, stepSeconds, recoverySecondsMax(stepSeconds)] : []),
  ];
  return stages.reduce((total, seconds) => total + seconds + flushSecondsMax(p99Ms), TAIL_SECONDS);
}
