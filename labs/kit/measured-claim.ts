/**
 * Claims that are judged from measurements instead of a search. Each lab lists them in its `verdicts.ts`.
 *
 * Invariant: judging is a pure function of the measurements, and each claim has inputs that make it differ from its
 * expected verdict. `measured-claims.test.ts` checks this for every lab.
 */
import { spreadOf } from '@mqlab/bench/measure/statistics.ts';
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
