import { expect, test } from 'vitest';
import { isStillStarting } from './explain-setup.ts';

test.for([
  ['prints until the limit', true, 118_000, 120_000, true],
  ['has been silent for a minute', true, 60_000, 120_000, false],
  ['prints that it cannot connect, long before the limit', true, 20_000, 21_000, false],
  ['has exited', false, 118_000, 120_000, false],
] as const)('a service that %s is called slow only if it may be', ([, isAlive, signAtMs, nowMs, expected]) => {
  expect(isStillStarting({ isAlive, startedAtMs: 0, signAtMs }, nowMs)).toBe(expected);
});
