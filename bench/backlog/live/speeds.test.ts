import { expect, test } from 'vitest';
import type { Commits } from './commits.ts';
import { speedsOf } from './speeds.ts';

/** One busy member that commits these records every five seconds. */
function speedsFrom(...commits: Record<string, number>[]) {
  const intervals = commits.map((records) => ({ seconds: 5, records: new Map(Object.entries(records)), isBusy: true }));
  const { members, weights } = speedsOf([{ intervals } as unknown as Commits], 0.25);
  return (topic: string) => members[0]!.rate / weights.get(topic)!;
}

test('a topic has its own rate even if every commit of it also covers another topic', () => {
  const rateOf = speedsFrom({ slow: 250 }, { slow: 100, fast: 600 }, { slow: 150, fast: 400 }, { slow: 250 });
  expect(rateOf('slow') / 50).toBeCloseTo(1, 1);
  expect(Math.abs(rateOf('fast') / 200 - 1)).toBeLessThan(0.1);
});

test('a last commit that is one poll ahead of the work hardly changes the rate', () => {
  expect(speedsFrom(...Array.from({ length: 8 }, () => ({ a: 1000 })), { a: 1500 })('a')).toBeLessThan(205);
});

test('a seek does not count as work', () => {
  expect(speedsFrom({ a: 500 }, { a: 500 }, { a: 900_000 }, { a: 500 })('a')).toBeCloseTo(100);
});
