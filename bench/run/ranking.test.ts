import { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import { expect, test } from 'vitest';
import type { Measurement } from '../engine/generator.ts';
import { pointAnswer, rankingSentences } from './answer.ts';
import { rankingOf, roundsNeeded } from './ranking.ts';
import { type Point, runOf } from './result.ts';
import { type Model, pointOf, searched, stepOf } from './test/model.ts';

function fixed(label: string, p99s: readonly number[], own: Partial<Measurement> = {}): Point {
  return pointOf(
    label,
    p99s.map((p99Ms) => runOf([stepOf({}, 'fixed', 1, 5, { p99Ms, p50Ms: p99Ms / 2, ...own })], 'finished')),
  );
}

const found = async (label: string, model: Model, rounds = 5): Promise<Point> =>
  pointOf(label, Array(rounds).fill(await searched(model)));
const said = (...points: Point[]): string => rankingSentences(points, rankingOf(points)).join(' ');

test.each([2, 3, 6, 16])('%d equal points are told apart in at most one of twenty sweeps, however noisy', (count) => {
  const random = new SimRandom(117, 'noise');
  const noisy = (_: unknown, at: number): Point =>
    fixed(
      String(at),
      Array.from({ length: roundsNeeded(count) }, () => 2 ** (random.integer(2000) / 100)),
    );
  const sweeps = Array.from({ length: 200 }, () => rankingOf(Array.from({ length: count }, noisy)));
  expect(sweeps.filter(({ by }) => by !== null).length).toBeLessThanOrEqual(10);
});

test('more points need more rounds', () => {
  expect([2, 3, 4, 6, 7, 16].map(roundsNeeded)).toEqual([5, 5, 6, 6, 7, 8]);
});

test('a point wins at a fixed rate only if all its rounds are faster', () => {
  const fast = fixed('fast', [10, 11, 12, 10, 13]);
  expect(said(fast, fixed('slow', [20, 25, 30, 21, 22]))).toBe(
    'fast has the lowest p99: 11 ms, against 22 ms for slow.',
  );
  expect(said(fast, fixed('slow', [20, 25, 30, 12, 22]))).toBe('No winner: the differences are within the noise.');
  expect(said(fast, fixed('same', [11, 11, 11, 11, 11]), fixed('slow', [40, 41, 42, 43, 44]))).toBe(
    'No single winner among fast and same: the differences are within the noise. The p99 is higher with slow.',
  );
});

test('with one round, only a large difference counts', () => {
  expect(said(fixed('a', [10]), fixed('b', [18]))).toBe(
    'No winner: the differences are too small for so few rounds. Use --rounds 5.',
  );
  expect(rankingOf([fixed('a', [10]), fixed('b', [30])]).winner).toBe('a');
});

test.each([{ error: 'rejected' }, { lagRecords: 1e9 }])('low latencies do not win with %o', (problem) => {
  expect(rankingOf([fixed('a', [2, 2, 2, 2, 2], problem), fixed('b', [9, 9, 9, 9, 9])]).winner).not.toBe('a');
});

test('a point that the generator limited can win, but cannot lose', async () => {
  const [none, fast, slow] = await Promise.all([
    found('none', { cluster: 10 }),
    found('lz4', { generator: 30 }),
    found('gzip', { generator: 5 }),
  ]);
  expect(said(none, fast)).toMatch(/^lz4 sustains the most: at least 29\.3 MB\/s, which is 3 times as much as none/);
  expect(said(none, slow)).toMatch(/^No winner: the load generator was overloaded with gzip/);
});

test('a point that was never measured leaves the sweep without a winner', async () => {
  expect(rankingOf([await found('a', { cluster: 10 }), pointOf('b', [])]).winner).toBeNull();
});

test('rounds that disagree are part of the answer', async () => {
  const rounds = await Promise.all([8.1, 16.1, 64.1].map((cluster) => searched({ cluster })));
  expect(pointAnswer(pointOf('', rounds))[0]).toContain('the median of 3 rounds, which sustained 8 MB/s to 64 MB/s');
  expect(pointAnswer(fixed('', [10, 90, 10, 90, 10]))[0]).toContain('The goal was missed in 2 of 5 rounds');
});
