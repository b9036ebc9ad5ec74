import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CLOCK, withoutStarvation } from './clock.ts';

test('time in which the event loop was starved does not count, even before the next timer fires', () => {
  let [realMs, beat] = [0, () => {}];
  const clock = withoutStarvation({ ...CLOCK, now: () => realMs, every: (_, callback) => (beat = callback) });
  for (; realMs < 1000; beat()) realMs += 25;
  expect(clock.now()).toBe(1000);
  realMs += 30_000;
  const starved = clock.now();
  expect(starved).toBeLessThan(1100);
  beat();
  realMs += 20;
  expect(clock.now()).toBeCloseTo(starved + 20);
});

test('a wait for the next beat ends with that beat, or when the clock stops', async () => {
  let beat = () => {};
  const clock = withoutStarvation({ ...CLOCK, every: (_, callback) => (beat = callback) });
  const first = clock.nextBeat!();
  beat();
  await first;
  const second = clock.nextBeat!();
  expect(await Promise.race([second, 'waiting'])).toBe('waiting');
  clock.stop();
  await second;
  expect(clock.nextBeat!()).toBeUndefined();
});

test.for([
  ['plan,run,search,sources,faults,judge,brokers,rig', /\b(performance|Date)\.now\b/],
  ['plan,run,search,sources,faults,judge,brokers', /\bset(Timeout|Interval)\b|\bCLOCK\b/],
] as const)('%s use the clock of the rig, and not %s', ([directories, pattern]) => {
  const cwd = import.meta.dirname;
  const files = globSync(`{${directories}}/**/*.ts`, { cwd }).filter((path) => !/\btest\b/.test(path));
  expect(files.length).toBeGreaterThan(50);
  expect(files.filter((path) => pattern.test(readFileSync(join(cwd, path), 'utf8')))).toEqual([]);
});
