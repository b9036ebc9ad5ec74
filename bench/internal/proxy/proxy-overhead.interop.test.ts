import { expect, test } from 'vitest';
import { measureProxyOverhead } from './proxy-overhead.ts';

test('measureProxyOverhead() warms up, then reports the median latency that `mqlab proxy` adds to a direct connection', async () => {
  const steps: string[] = [];
  const result = await measureProxyOverhead({ pairs: 1, measureMs: 100, progress: (text) => steps.push(text) });
  expect(steps).toEqual(['proxy, warm-up', 'direct, warm-up', 'direct, round 1 of 1', 'proxy, round 1 of 1']);
  const { a, b } = result.runs[0]!;
  for (const value of [...Object.values(a), ...Object.values(b)]) expect(value).toBeGreaterThan(0);
  expect(result.addedLatencyMs.median).toBe(b.latencyP50Ms - a.latencyP50Ms);
});
