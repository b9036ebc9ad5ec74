/**
 * Decides which points are better than others by more than the noise.
 *
 * A round gives a range for the true value. It is open at one end if the generator or the byte limit may have set the
 * value. A point beats another if its worst round is better than the other's best round, by a margin.
 *
 * Invariant: with `roundsNeeded` rounds, equal points are told apart in at most 4 % of the sweeps, whatever the
 * distribution of the noise.
 */
import { countedRounds, mainStep, type Point, type Ranking, type Run } from './result.ts';

type Metric = NonNullable<Ranking['by']>;
/** Higher is better. */
type Range = readonly [low: number, high: number];

const CHANCE_MAX = 0.04;
const ROUNDS_MIN = 5;
/** With fewer rounds than needed, the noise is unknown, and only a large difference counts. */
const MARGINS = { load: { enough: 1.05, few: 1.5 }, latency: { enough: 1.1, few: 2 } } as const;
/** The resolution of the generator's timers. */
const LATENCY_MS_MIN = 1;

/** The fewest rounds with which any two of these points are unlikely to separate by chance. */
export function roundsNeeded(points: number): number {
  const pairs = (points * (points - 1)) / 2;
  // Of the C(2n, n) orders of two points' n rounds, two separate them.
  for (let [rounds, orders] = [1, 2]; ; orders *= (2 * (2 * rounds + 1)) / ++rounds)
    if (rounds >= ROUNDS_MIN && (2 * pairs) / orders <= CHANCE_MAX) return rounds;
}

export function hasEnoughRounds(points: readonly Point[]): boolean {
  return points.every(({ rounds }) => countedRounds(rounds).length >= roundsNeeded(points.length));
}

/** Whether the cluster might sustain more with these settings than the run shows. */
export const isOpenEnded = ({ limitedBy }: Pick<Run, 'limitedBy'>): boolean =>
  limitedBy !== 'cluster' && limitedBy !== 'quota' && limitedBy !== 'setting';

function rangeOf(run: Run, metric: Metric): Range {
  if (metric === 'load')
    return [
      run.isConfirmed ? run.sustained!.bytesPerSecond : 0,
      isOpenEnded(run) ? Infinity : run.failed!.bytesPerSecond,
    ];
  const step = mainStep(run);
  const ms = step?.[metric === 'p99' ? 'p99Ms' : 'p50Ms'] ?? null;
  if (step === null || ms === null) return [0, Infinity];
  const keptUp = step.shortfall === null || step.shortfall === 'latency';
  const isOwn = step.overload === null && step.error === null;
  return [keptUp ? 1 / Math.max(ms, LATENCY_MS_MIN) : 0, isOwn ? 1 / Math.max(ms, LATENCY_MS_MIN) : Infinity];
}

/** Only points with the same goal, and at a fixed rate with the same load, can be compared. */
export function areComparable(points: readonly Point[]): boolean {
  const loadOf = ({ topic, settings }: Point): string =>
    (topic.recordsPerSecond * topic.recordBytes * Number(settings.topics)).toPrecision(6);
  return new Set(points.map((each) => (each.mode === 'search' ? `within ${each.p99Ms}` : loadOf(each)))).size === 1;
}

export function rankingOf(points: readonly Point[]): Ranking {
  const amount = hasEnoughRounds(points) ? 'enough' : 'few';
  const beats = (a: Point, b: Point, metric: Metric): boolean => {
    const [own, other] = [a, b].map(({ rounds }) => countedRounds(rounds).map((run) => rangeOf(run, metric)));
    const margin = MARGINS[metric === 'load' ? 'load' : 'latency'][amount];
    const [worst, best] = [Math.min(...own!.map(([low]) => low)), Math.max(...other!.map(([, high]) => high))];
    return own!.length > 0 && other!.length > 0 && worst > best * margin;
  };
  // The p99 of a single round varies too much.
  const metrics: Metric[] = points[0]!.mode === 'search' ? ['load'] : amount === 'enough' ? ['p99', 'p50'] : ['p50'];
  for (const by of areComparable(points) ? metrics : []) {
    const best = points.filter((each) => !points.some((other) => beats(other, each, by))).map(({ label }) => label);
    if (best.length < points.length) return { by, best, winner: best.length === 1 ? best[0]! : null };
  }
  return { by: null, best: points.map(({ label }) => label), winner: null };
}
