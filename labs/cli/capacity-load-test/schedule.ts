/** Chooses the steps of a load test, and keeps its time and its bytes within bounds. */
import type { TestTopic } from '@mqlab/bench/capacity/load-test/generator.ts';
import { costOf, type Schedule } from '@mqlab/bench/capacity/load-test/steps.ts';
import { durationSeconds, parseSize } from '@mqlab/bench/capacity/model/units.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { percent, size } from '../capacity-text.ts';
import { type LoadTestFlags, STEP_TIME_DEFAULT, STEPS_DEFAULT } from './flags.ts';

const STEPS_MAX = 50;
const FACTOR = { min: 0.01, max: 100 } as const;
const STEP_SECONDS = { min: 1, max: 3600 } as const;
/** The time in which the tasks of a step start and stop, measured with 100 producers per agent. */
const TROGDOR_SECONDS = 15;
const FREE_DISK_SHARE = 0.5;
/** For a cluster that does not report its free space. */
const BYTES_MAX_UNKNOWN = 100e9;

function factorOf(word: string): number {
  const [, number, unit] = /^(\d*\.?\d+)\s*(%|x)$/i.exec(word) ?? [];
  const factor = Number(number) / (unit === '%' ? 100 : 1);
  if (factor >= FACTOR.min && factor <= FACTOR.max) return factor;
  throw new UsageError(`--steps ${word}: expected shares of the peak from 1% to 100x, such as 50%,100%,2x`);
}

/** The peak is always a step, because the verdict is about it. */
export function scheduleOf(flags: LoadTestFlags, p99Ms: number): Schedule {
  const words = (flags.steps ?? STEPS_DEFAULT).split(',').map((word) => word.trim());
  if (words.length > STEPS_MAX) throw new UsageError(`--steps: expected at most ${STEPS_MAX}, got ${words.length}`);
  const factors = [...new Set([...words.map(factorOf), 1])].sort((a, b) => a - b);
  const stepSeconds = durationSeconds('--step-time', flags.stepTime ?? STEP_TIME_DEFAULT);
  if (stepSeconds < STEP_SECONDS.min || stepSeconds > STEP_SECONDS.max)
    throw new UsageError(`--step-time ${flags.stepTime}: expected 1s to 1h`);
  return {
    factors,
    stepSeconds,
    p99Ms,
    warmUps: 1,
    overheadSeconds: flags.trogdor === undefined ? 0 : TROGDOR_SECONDS,
  };
}

export interface ByteLimit {
  readonly bytes: number;
  readonly source: string;
}

/** @param freeBytes Of all brokers. Null if they do not report it. */
export function byteLimitOf({ maxBytes }: LoadTestFlags, freeBytes: number | null): ByteLimit {
  const given = maxBytes === undefined ? null : parseSize('--max-bytes', maxBytes);
  if (given !== null && given <= (freeBytes ?? Infinity)) return { bytes: given, source: '--max-bytes' };
  if (freeBytes === null) return { bytes: BYTES_MAX_UNKNOWN, source: 'the default, as the free disk space is unknown' };
  if (given !== null) throw new UsageError(`--max-bytes ${maxBytes}: only ${size(freeBytes)} of disk space are free`);
  return { bytes: freeBytes * FREE_DISK_SHARE, source: 'half of the free disk space' };
}

/**
 * Leaves out the steps above the peak that would exceed the limit.
 *
 * @throws UsageError if the steps through the peak exceed it.
 */
export function withinLimit(topics: readonly TestTopic[], schedule: Schedule, limit: ByteLimit): Schedule {
  const factors = [...schedule.factors];
  const bytes = (): number => costOf(topics, { ...schedule, factors }).bytes;
  while (bytes() > limit.bytes && factors.at(-1)! > 1) factors.pop();
  if (bytes() <= limit.bytes) return { ...schedule, factors };
  throw new UsageError(
    `The steps up to ${percent(1)} of the peak would write up to ${size(bytes())}, and the limit is ` +
      `${size(limit.bytes)} (${limit.source}). Use a shorter --step-time, fewer --steps, or a higher --max-bytes`,
  );
}
