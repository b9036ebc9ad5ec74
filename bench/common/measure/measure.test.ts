import { expect, test } from 'vitest';
import { medianFigure } from './median-figure.ts';
import { compared, interleaved, measureRounds } from './rounds.ts';

test('medianFigure() has the median, the range and the number of samples', () => {
  expect(medianFigure([2, 1], 'ms')).toEqual({ value: 1.5, unit: 'ms', label: 'measured', min: 1, max: 2, samples: 2 });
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
