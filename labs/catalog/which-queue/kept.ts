/**
 * Computes the share of throughput that a system keeps with more topics.
 *
 * Invariant: each share compares the same round at both topic counts, and is reported as a median and range. A missed
 * count has no share.
 */
import { pairedRatios, type Spread, spreadOf } from '@mqlab/core/support/statistics.ts';
import { formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import type { SystemMeasured } from './measured.ts';

export interface Kept {
  /** A topic count. */
  readonly from: number;
  readonly to: number;
  /** 1 means no loss of throughput. */
  readonly share: Spread;
}

/** Returns null unless both topic counts were fully measured. */
export function keptBetween({ topics }: SystemMeasured, from: number, to: number): Kept | null {
  const [few, many] = [from, to].map((size) => topics.find((one) => one.topics === size && one.missed === null));
  if (few === undefined || many === undefined) return null;
  const shares = pairedRatios(many.recordsPerSecond, few.recordsPerSecond);
  return shares.length === 0 ? null : { from, to, share: spreadOf(shares) };
}

/** The share at each larger topic count, relative to the smallest measured count. */
export function keptOfFewest(system: SystemMeasured): Kept[] {
  const [fewest, ...more] = system.topics.filter(({ missed }) => missed === null);
  return more.flatMap(({ topics }) => keptBetween(system, fewest!.topics, topics) ?? []);
}

/** `87 % (83–108, n = 3)`. */
export function shareText({ median, min, max, samples }: Spread): string {
  const range = `${formatNumber(min * 100)}–${formatNumber(max * 100)}`;
  return `${formatQuantity(median * 100, '%')} (${range}, n = ${samples})`;
}
