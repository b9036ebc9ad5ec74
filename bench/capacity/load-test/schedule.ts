/** Reads the steps and the byte limit of a load test from its flags. */

import { durationSeconds, parseSize } from '@mqlab/core/support/units.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Bound } from '../../common/write-limit/limit.ts';
import { TROGDOR_STEP_SECONDS } from '../../engine/estimate.ts';
import { type LoadTestFlags, STEP_TIME_DEFAULT, STEPS_DEFAULT } from './flags.ts';
import type { Schedule } from './steps.ts';

const STEPS_MAX = 50;
const FACTOR = { min: 0.01, max: 100 } as const;
const STEP_SECONDS = { min: 1, max: 3600 } as const;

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
    overheadSeconds: flags.trogdor === undefined ? 0 : TROGDOR_STEP_SECONDS,
  };
}

export function maxBytesOf({ maxBytes }: LoadTestFlags): Bound | null {
  return maxBytes === undefined ? null : { bytes: parseSize('--max-bytes', maxBytes), source: '--max-bytes' };
}
