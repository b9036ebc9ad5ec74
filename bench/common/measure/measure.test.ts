import { median, medianInterval, pairedRatios, percentile, spreadOf } from '@mqlab/core/support/statistics.ts';
import { expect, test } from 'vitest';
import { medianFigure } from './median-figure.ts';
import { compared, interleaved, measureRounds } from './rounds.ts';

test('the median of an even number of samples is the mean of the middle two', () => {
  expect([median([9, 1, 5]), median([10, 1, 2, 4])]).toEqual([5, 3]);
  expect(spreadOf([10, 1, 2, 4])).toEqual({ median: 3, min: 1, max: 10, samples: 4 });
  expect(medianFigure([2, 1], 'ms')).toEqual({ value: 1.5, unit: 'ms', label: 'measured', min: 1, max: 2, samples: 2 });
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

test('measureRounds() reverses the order of the systems in each round, and discards warm-up results', async () => {
  const calls: string[] = [];
  const results = await measureRounds(['a', 'b', 'c'], { rounds: 2, warmupRounds: 1 }, (name, { index, label }) => {
    calls.push(name);
    return `${index}: ${label}`;
  });
  expect(calls.join('')).toBe('cba' + 'abc' + 'cba');
  expect(results.get('b')).toEqual(['0: round 1 of 2', '1: round 2 of 2']);
});

test('measureRounds() stops measuring a system that throws and keeps its earlier results, or rethrows without onFailure', async () => {
  const failures: string[] = [];
  const measure = (name: string, { index }: { index: number }): number => {
    if (name === 'b' && index === 1) throw new Error('crashed');
    return index;
  };
  const onFailure = (name: string, error: Error): unknown => failures.push(`${name} ${error.message}`);
  const results = await measureRounds(['a', 'b'], { rounds: 3, onFailure }, measure);
  expect(Object.fromEntries(results)).toEqual({ a: [0, 1, 2], b: [0] });
  expect(failures).toEqual(['b crashed']);
  await expect(measureRounds(['a', 'b'], { rounds: 3 }, measure)).rejects.toThrow('crashed');
});

test('measureRounds() runs extra rounds for as long as needsMore() returns true', async () => {
  const results = await measureRounds(['a'], { rounds: 2, needsMore: (_, done) => done < 4 }, (_, { index }) => index);
  expect(results.get('a')).toEqual([0, 1, 2, 3]);
});

test('interleaved() alternates which of two systems runs first, and compared() computes their ratio per pair of runs', async () => {
  const order: string[] = [];
  const pairs = await interleaved(
    3,
    async (pair) => order.push(`a${pair}`) && [1, 10, 100][pair]!,
    async (pair) => order.push(`b${pair}`) && [3, 10, 200][pair]!,
  );
  expect(order).toEqual(['a0', 'b0', 'b1', 'a1', 'a2', 'b2']);
  expect(compared(pairs, (value) => value).ratio).toEqual({ median: 2, min: 1, max: 3, samples: 3 });
});
