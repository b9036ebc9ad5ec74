/**
 * The measurement loop of all benchmarks and labs.
 *
 * Contenders run one at a time, and the order is reversed in every other round: A B C, C B A, A B C. Background load
 * and drift of the machine then affect all contenders alike.
 */
import { pairedRatios, type Spread, spreadOf } from '@mqlab/core/support/statistics.ts';

/** Above this share of the CPUs used by other programs, the machine counts as shared. */
export const BACKGROUND_LOAD_MAX = 0.2;

export interface Round {
  /** Measured rounds count from 0. Warm-up rounds have negative indexes. */
  readonly index: number;
  readonly isWarmup: boolean;
  /** For progress messages: `warm-up` or `round 2 of 5`. */
  readonly label: string;
}

/** The results of each contender, indexed by round. Warm-up results are not included. */
export type Results<Contender, Result> = ReadonlyMap<Contender, readonly Result[]>;

interface RoundsOptions<Contender, Result> {
  /** The number of measured rounds. */
  readonly rounds: number;
  /** Rounds that run first and are discarded. Default: 0. */
  readonly warmupRounds?: number;
  /** Called after the planned rounds, and after each extra round. Returning true adds a round. The caller bounds it. */
  readonly needsMore?: (results: Results<Contender, Result>, roundsDone: number) => boolean;
  /**
   * Called when a contender throws. That contender drops out and keeps its earlier results, and the others continue.
   * Without this callback, the first error rejects the whole measurement.
   */
  readonly onFailure?: (contender: Contender, error: Error) => unknown;
}

/**
 * Measures each contender once per round.
 *
 * @example
 * const rates = await measureRounds(['gzip', 'zstd'], { rounds: 5, warmupRounds: 1 }, (codec) => produceWith(codec));
 * const speedup = spreadOf(pairedRatios(rates.get('zstd')!, rates.get('gzip')!));
 */
export async function measureRounds<Contender, Result>(
  contenders: readonly Contender[],
  options: NoInfer<RoundsOptions<Contender, Result>>,
  measure: (contender: Contender, round: Round) => Result | Promise<Result>,
): Promise<Results<Contender, Result>> {
  const { rounds, warmupRounds = 0, needsMore, onFailure } = options;
  const results = new Map(contenders.map((contender): [Contender, Result[]] => [contender, []]));
  const active = new Set(contenders);
  // Not `-warmupRounds`, which can be -0.
  for (let index = 0 - warmupRounds; active.size > 0 && (index < rounds || needsMore?.(results, index)); index++) {
    const isWarmup = index < 0;
    const label = isWarmup ? 'warm-up' : `round ${index + 1} of ${Math.max(rounds, index + 1)}`;
    for (const contender of inRound([...active], index)) {
      try {
        const result = await measure(contender, { index, isWarmup, label });
        if (!isWarmup) results.get(contender)!.push(result);
      } catch (error) {
        if (onFailure === undefined) throw error;
        active.delete(contender);
        await onFailure(contender, error as Error);
      }
    }
  }
  return results;
}

/** Returns the order of a round: as given in even rounds, reversed in odd rounds. */
export function inRound<T>(all: readonly T[], round: number): T[] {
  return round % 2 === 0 ? [...all] : all.toReversed();
}

/** The results of two contenders in one round. */
export interface Pair<T> {
  readonly a: T;
  readonly b: T;
}

/** Runs `measureRounds` with two contenders. Each function receives the index of the round. */
export async function interleaved<T>(
  pairs: number,
  a: (pair: number) => Promise<T>,
  b: (pair: number) => Promise<T>,
  warmupRounds = 0,
): Promise<Pair<T>[]> {
  const sides = [a, b];
  const results = await measureRounds([0, 1], { rounds: pairs, warmupRounds }, (side, { index }) =>
    sides[side]!(index),
  );
  return results.get(0)!.map((result, pair) => ({ a: result, b: results.get(1)![pair]! }));
}

export interface Comparison {
  readonly a: Spread;
  readonly b: Spread;
  /** b / a, computed per pair. */
  readonly ratio: Spread;
}

/** Summarizes one metric of the pairs. */
export function compared<T>(pairs: readonly Pair<T>[], metric: (result: T) => number): Comparison {
  const a = pairs.map((pair) => metric(pair.a));
  const b = pairs.map((pair) => metric(pair.b));
  return { a: spreadOf(a), b: spreadOf(b), ratio: spreadOf(pairedRatios(b, a)) };
}
