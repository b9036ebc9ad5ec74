/**
 * Claims that are judged from measurements instead of a search. Each lab lists them in its `verdicts.ts`.
 *
 * Invariant: judging is a pure function of the measurements, and each claim has inputs that make it differ from its
 * expected verdict. `measured-claims.test.ts` checks this for every lab.
 */
import { spreadOf } from '@mqlab/core/support/statistics.ts';
import { formatQuantity, formatSpread } from '@mqlab/reports/format.ts';
import type { ClaimVerdict, Measurement } from '@mqlab/reports/run-data.ts';
import type { Comparison, Sampled } from './noise.ts';

export interface Judgement {
  /** `inconclusive` if the values are too noisy. `not measurable here` skips the claim, and `scope` says why. */
  readonly verdict: ClaimVerdict;
  /** States the measured values. It must be true whatever they are. */
  readonly scope: string;
  /** Default: `measured`. */
  readonly basis?: Measurement['basis'];
  /** Default: 1. */
  readonly runs?: number;
  /** The verdict of a timed claim that follows from a count or an event. A busy machine explains only `inconclusive`. */
  readonly isExact?: boolean;
}

export interface MeasuredClaim<Values> {
  readonly claim: string;
  /** Distinguishes several checks of one claim. */
  readonly aspect?: string;
  /** Any other verdict fails the run. Empty if no run can measure the claim. */
  readonly expected: readonly ClaimVerdict[];
  /** Default: `after`. */
  readonly variant?: 'before' | 'after';
  /** The check is an invariant and not a quantity, so its row says `holds` instead of `measured`. */
  readonly isInvariant?: boolean;
  /** The verdict depends on how long real processes take. See `excuseMachine`. */
  readonly isTimed?: boolean;
  /** @returns Null if these values come from a target that does not measure the claim. */
  judge(values: Values): Judgement | null;
}

/** Returns `ifYes` or `ifNo`, or `inconclusive` if the comparison is too noisy. */
export function verdictIf(
  comparison: Comparison | boolean,
  ifYes: ClaimVerdict,
  ifNo: ClaimVerdict = 'refuted',
): ClaimVerdict {
  if (comparison === 'noisy') return 'inconclusive';
  return comparison === true || comparison === 'yes' ? ifYes : ifNo;
}

/** The verdict of a claim that was tried without and with a fix. */
export function verdictOfFix(holdsWithout: boolean, holdsWith: boolean): ClaimVerdict {
  return verdictIf(holdsWith, holdsWithout ? 'confirmed' : 'conditional');
}

/** A machine is busy if a bare loop gets less than this share of a core. */
const IDLE_CPU_SHARE_MIN = 0.7;

/** The reason for skipping a result if a bare loop got this share of a core. Null if the machine is idle. */
export function busyReason(cpuShare: number): string | null {
  if (cpuShare >= IDLE_CPU_SHARE_MIN) return null;
  return `this machine is too busy to decide, as a bare loop got only ${Math.round(cpuShare * 100)} % of a core`;
}

/**
 * Skips a timed claim that this machine cannot decide: its rounds disagree, or they contradict the claim while a bare
 * loop is starved too. On an idle machine, rounds that agree still contradict it.
 *
 * @param cpuShare Measures the bare loop. It is called only for a contradiction.
 */
export function excuseMachine(
  expected: readonly ClaimVerdict[],
  judgement: Judgement,
  cpuShare: () => number,
): Judgement {
  const { outcome, basis } = measurementOf(expected, judgement);
  if ((judgement.isExact === true && outcome !== 'inconclusive') || basis !== 'measured') return judgement;
  const skipped = (why: string): Judgement => ({
    ...judgement,
    verdict: 'not measurable here',
    scope: `${why}: ${judgement.scope}`,
  });
  if (outcome === 'inconclusive' && judgement.isExact !== true)
    return skipped('timing on this machine is too noisy to decide');
  const reason = outcome === 'differs' || outcome === 'inconclusive' ? busyReason(cpuShare()) : null;
  return reason === null ? judgement : skipped(reason);
}

export function measurementOf(expected: readonly ClaimVerdict[], judgement: Judgement): Measurement {
  const { verdict: found, scope: detail, basis = 'measured' } = judgement;
  return { outcome: outcomeOf(expected, found), expected: [...expected], found, basis, detail };
}

function outcomeOf(expected: readonly ClaimVerdict[], found: ClaimVerdict): Measurement['outcome'] {
  if (found === 'not measurable here') return 'skipped';
  if (found === 'inconclusive') return 'inconclusive';
  return expected.includes(found) ? 'as expected' : 'differs';
}

export function sampled(samples: readonly number[]): Required<Sampled> & { readonly samples: number } {
  const { median: value, ...range } = spreadOf(samples);
  return { value, ...range };
}

/** For example `2.5× (2.2–3)`. */
export function sampledText(values: Sampled, unit: string): string {
  const { value, min, max } = values;
  const range = min === max ? '' : ` ${formatSpread({ value, min, max, unit })}`;
  return formatQuantity(value, unit) + range;
}
