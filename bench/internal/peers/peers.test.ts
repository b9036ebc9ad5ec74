import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { BENCH_PEERS } from './peers.ts';

test('every benchmarked system has a unique name, documented settings and a driver', () => {
  expect(new Set(BENCH_PEERS.map(({ name }) => name)).size).toBe(BENCH_PEERS.length);
  for (const { settings, driver } of BENCH_PEERS) {
    expect(settings.length).toBeGreaterThan(0);
    expect(existsSync(driver)).toBe(true);
  }
});
