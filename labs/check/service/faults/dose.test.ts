import { expect, test } from 'vitest';
import { backlogSizeOf, deepSizeWithin, sizeWithin } from './dose.ts';
import { initialProfile, type Search } from './profile.ts';

const USUAL = {
  pollIntervalMs: Infinity,
  prefetch: 0,
  fetchBytes: [1 << 20, 50 << 20],
  bytes: 30,
  outageMs: 10_000,
  load: 0,
};

function searchOf(messageMs: number, given: Partial<typeof USUAL> = {}): Search {
  const { bytes, outageMs, load, ...traits } = { ...USUAL, ...given };
  const rig = {
    settings: { outageMs },
    machine: { load: () => load },
    conversation: { traits },
    supports: () => traits.prefetch === 0,
  };
  const feed = { sent: [{ value: 'x'.repeat(bytes) }] };
  return { rig, feed, profile: { ...initialProfile(1000), messageMs } } as unknown as Search;
}

test.for([
  [1, {}, 5000],
  [2, {}, 600],
  [50, {}, 600],
  [100, {}, 50],
  [100, { load: 2 }, 50],
  [100, { load: 4 }, 600],
  [100, { load: 10, outageMs: 3000 }, 50],
  [250, { load: 100 }, 20],
  [30, { load: 10, bytes: 1024 }, 1413],
  [100, { outageMs: 20_000 }, 600],
  [100, { pollIntervalMs: 10_000 }, 160],
  [2, { bytes: 1024 }, 1413],
  [8, { bytes: 1024 }, 1413],
  [40, { bytes: 1024 }, 600],
  [10, { prefetch: 1000 }, 1200],
  [10, { prefetch: 65_535 }, 600],
] as const)('at %d ms per message and with %o, the backlog has %d messages', ([messageMs, given, size]) => {
  expect(backlogSizeOf(searchOf(messageMs, given), messageMs, messageMs)).toBe(size);
});

test('a machine that is several times slower gets traffic and a backlog beyond the same limits', () => {
  for (const messageMs of [10, 50]) expect(sizeWithin(searchOf(messageMs), 3000)).toBeGreaterThan(100);
  for (const messageMs of [2, 10]) expect(deepSizeWithin(searchOf(messageMs), 6000)).toBeGreaterThan(1000);
});
