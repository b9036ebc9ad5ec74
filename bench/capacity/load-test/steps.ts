/**
 * Runs the steps of a load test and judges them.
 *
 * Invariants: the test stops at the first step that is not sustained, so every lower step was. The cluster is blamed
 * only if the generator had the capacity to offer the load. A step that the write limit interrupts is not judged.
 */
import type { Generator, Measurement, TestTopic } from './generator.ts';
import { bytesPerSecondOf, readsPerSecondOf, recordsPerSecondOf } from './workload.ts';

export interface Schedule {
  /** Multiples of the peak, in ascending order. */
  readonly factors: readonly number[];
  readonly stepSeconds: number;
  readonly p99Ms: number;
  /** The first step runs this many times before it is judged. */
  readonly warmUps: number;
  /** How long a generator that starts its clients for each step also writes before and after it. */
  readonly overheadSeconds?: number;
  /** The longest time for which the phases run the peak after the steps. */
  readonly phaseSeconds?: number;
}

export type Shortfall = 'error' | 'throughput' | 'lag' | 'latency';

export interface Step extends Measurement {
  readonly factor: number;
  /** The payload that was offered, before compression. */
  readonly bytesPerSecond: number;
  readonly recordsPerSecond: number;
  /** `lagRecords` as seconds of this step's load. */
  readonly lagSeconds: number;
  /** Null if the step was sustained. */
  readonly shortfall: Shortfall | null;
}

export interface Outcome {
  readonly verdict: 'held' | 'not-held' | 'inconclusive';
  /** The highest step that was sustained. */
  readonly sustained: Step | null;
  /** The step that ended the test. Null if all were sustained. */
  readonly failed: Step | null;
  readonly limitedBy: 'cluster' | 'generator' | null;
}

/** A step may fall short of the offered rate by this share, besides the records that are in flight at its end. */
const THROUGHPUT_TOLERANCE = 0.03;
/** A consumer reads a record shortly after its acknowledgement, so some lag is normal. */
const LAG_SECONDS_MIN = 1;
/** So that one pause of a JVM does not end the test. The limit bounds its duration and its bytes. */
export const REPEATS_MAX = 2;

export function lagSecondsMax(p99Ms: number): number {
  return Math.max(LAG_SECONDS_MIN, (2 * p99Ms) / 1000);
}

export function judge(topics: readonly TestTopic[], schedule: Schedule, factor: number, measured: Measurement): Step {
  const { stepSeconds, p99Ms } = schedule;
  const recordsPerSecond = recordsPerSecondOf(topics) * factor;
  const reads = readsPerSecondOf(topics) * factor;
  // One record per group is allowed for, which matters at a few records per second.
  const lagSeconds = reads === 0 ? 0 : Math.max(0, measured.lagRecords - reads / recordsPerSecond) / reads;
  const inFlight = Math.min(p99Ms / 1000, stepSeconds / 4) * recordsPerSecond;
  const expected = recordsPerSecond * stepSeconds * (1 - THROUGHPUT_TOLERANCE) - inFlight - 1;
  const shortfalls: readonly (readonly [Shortfall, boolean])[] = [
    ['error', measured.error !== null],
    ['throughput', measured.acknowledgedPerSecond * stepSeconds < expected],
    ['lag', lagSeconds > lagSecondsMax(p99Ms)],
    ['latency', measured.p99Ms === null || measured.p99Ms > p99Ms],
  ];
  const shortfall = shortfalls.find(([, isShort]) => isShort)?.[0] ?? null;
  const bytesPerSecond = bytesPerSecondOf(topics) * factor;
  return { ...measured, factor, bytesPerSecond, recordsPerSecond, lagSeconds, shortfall };
}

export function outcomeOf(steps: readonly Step[]): Outcome {
  const sustained = steps.findLast(({ shortfall }) => shortfall === null) ?? null;
  const last = steps.at(-1);
  const failed = last === undefined || last.shortfall === null ? null : last;
  const limitedBy = failed === null ? null : failed.overload === null ? 'cluster' : 'generator';
  if (sustained !== null && sustained.factor >= 1) return { verdict: 'held', sustained, failed, limitedBy };
  const isRefuted = limitedBy === 'cluster' && failed!.factor <= 1;
  return { verdict: isRefuted ? 'not-held' : 'inconclusive', sustained, failed, limitedBy };
}

/** Returns the factor of each run, if every step is sustained and the highest ones are repeated. */
export function runsOf({ factors, warmUps }: Schedule): number[] {
  return [...Array(warmUps).fill(factors[0]), ...factors, ...factors.slice(-REPEATS_MAX)];
}

/** The most that the warm-up and the steps can take. */
export function secondsOf(schedule: Schedule): number {
  return runsOf(schedule).length * (schedule.stepSeconds + (schedule.overheadSeconds ?? 0));
}

export interface StepObserver {
  /** `index` is -1 during the warm-up. */
  onStart(index: number, factor: number): void;
  onEnd(step: Step): void;
}

/**
 * Returns every judged run. A step that missed only the latency goal is run once more, and so appears twice.
 *
 * @param isStopped Whether the write limit has stopped the producers.
 */
export async function runSteps(
  generator: Generator,
  topics: readonly TestTopic[],
  schedule: Schedule,
  observer: StepObserver,
  isStopped: () => boolean,
): Promise<Step[]> {
  const { factors, stepSeconds, warmUps } = schedule;
  const measure = async (index: number, factor: number): Promise<Measurement | null> => {
    observer.onStart(index, factor);
    try {
      const measured = await generator.runStep(factor, stepSeconds);
      return isStopped() ? null : measured;
    } catch (error) {
      if (isStopped()) return null;
      throw error;
    }
  };
  const steps: Step[] = [];
  for (let i = 0; i < warmUps; i++) if ((await measure(-1, factors[0]!)) === null) return steps;
  let repeats = 0;
  for (const [index, factor] of factors.entries()) {
    const runs: Step[] = [];
    do {
      const measured = await measure(index, factor);
      // A missed latency goal does not count without its repeat.
      if (measured === null) return steps;
      runs.push(judge(topics, schedule, factor, measured));
      observer.onEnd(runs.at(-1)!);
    } while (runs.length === 1 && runs[0]!.shortfall === 'latency' && repeats++ < REPEATS_MAX);
    steps.push(...runs);
    if (runs.at(-1)!.shortfall !== null) break;
  }
  return steps;
}
