import { expect, test } from 'vitest';
import { mean, median, medianInterval, pairedRatios, percentile, spreadOf } from './statistics.ts';

test('the median of an even number of samples is the mean of the middle two', () => {
  expect([median([9, 1, 5]), median([10, 1, 2, 4])]).toEqual([5, 3]);
  expect(spreadOf([10, 1, 2, 4])).toEqual({ median: 3, min: 1, max: 10, samples: 4 });
  expect(() => median([])).toThrow('at least one sample');
});

test('medianInterval() returns the 90 % confidence interval of the median, or null for fewer than five samples', () => {
  const ranks = (count: number) => medianInterval(Array.from({ length: count }, (_, i) => count - i));
  // The ranks are those of the sign test at 90 %.
  expect([0, 4, 5, 7, 8, 15, 100].map(ranks)).toEqual([null, null, [1, 5], [1, 7], [2, 7], [4, 12], [42, 59]]);
});

test('percentiles use the nearest rank', () => {
  const thousand = Array.from({ length: 1000 }, (_, i) => 1000 - i);
  expect([0, 50, 99, 99.9, 100].map((percent) => percentile(thousand, percent))).toEqual([1, 500, 990, 999, 1000]);
  expect([30, 40, 50, 99].map((percent) => percentile([15, 20, 35, 40, 50], percent))).toEqual([20, 20, 35, 50]);
  expect(() => percentile([1], 101)).toThrow('from 0 to 100, got 101');
});

test('pairedRatios() skips rounds in which a value is missing or the divisor is zero', () => {
  expect(pairedRatios([2, undefined, 9, 5, 7], [1, 4, 3, 0])).toEqual([2, 3]);
});

test('p50 of an even number of samples is the lower of the middle two', () => {
  expect(percentile([10, 1, 2, 4], 50)).toBe(2);
});

test('the mean of no samples is NaN', () => {
  expect([mean([10, 1, 2, 4]), mean([])]).toEqual([4.25, Number.NaN]);
});
