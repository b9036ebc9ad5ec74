/**
 * Compares noisy measurements with a threshold. Pure.
 *
 * Invariant: a comparison fails only if every sample fails it, so one slow round cannot refute a claim.
 */
import type { Figure } from '@mqlab/reports/run-data.ts';

/** A median with the range of its samples. A value without a range is exact. */
export type Sampled = Pick<Figure, 'value' | 'min' | 'max'>;

export type Comparison = 'yes' | 'no' | 'noisy';

/** If the samples fall on both sides of the threshold, the median must pass it by this factor. */
const MARGIN = 1.1;

export function atLeast({ value, min = value, max = value }: Sampled, threshold: number): Comparison {
  if (min >= threshold) return 'yes';
  if (max < threshold) return 'no';
  return value >= threshold * MARGIN ? 'yes' : 'noisy';
}

export function atMost({ value, min = value, max = value }: Sampled, threshold: number): Comparison {
  if (max <= threshold) return 'yes';
  if (min > threshold) return 'no';
  return value <= threshold / MARGIN ? 'yes' : 'noisy';
}

export function allOf(...comparisons: readonly Comparison[]): Comparison {
  if (comparisons.includes('no')) return 'no';
  return comparisons.includes('noisy') ? 'noisy' : 'yes';
}

/** The ratio of the medians, with the widest range that the samples allow. */
export function ratioOf(above: Sampled, below: Sampled): Required<Sampled> {
  return {
    value: above.value / below.value,
    min: (above.min ?? above.value) / (below.max ?? below.value),
    max: (above.max ?? above.value) / (below.min ?? below.value),
  };
}
