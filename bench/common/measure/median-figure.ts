import { spreadOf } from '@mqlab/core/support/statistics.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';

/** Returns the median and the range in the form that reports display. */
export function medianFigure(samples: readonly number[], unit: string, source?: string): Figure {
  const { median: value, ...range } = spreadOf(samples);
  return { value, unit, label: 'measured', ...range, ...(source === undefined ? {} : { source }) };
}
