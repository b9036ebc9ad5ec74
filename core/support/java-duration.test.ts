import { expect, test } from 'vitest';
import { javaDurationMs } from './java-duration.ts';

test.each([
  ['P2DT3H4M5.006S', 183_845_006],
  ['PT1,5S', 1500],
  ['PT1.S', 1000],
  ['PT1.001S', 1001],
  ['PT0.0019S', 1],
  ['+pt1h-30m', 1_800_000],
  ['PT1M-0.5S', 59_500],
  ['-PT-1S', 1000],
  ['-PT0S', 0],
  ['P1Dt', 86_400_000],
])('%s is parsed as by java.time.Duration', (text, ms) => {
  expect(javaDurationMs(text)).toBe(ms);
});

test('what java.time.Duration rejects is rejected, and so are negative and huge durations', () => {
  const invalid = ['', 'P', 'PT', 'P1DT', 'P1W', 'P1M', 'PT1.5H', 'PT.5S', 'PT1S1M', 'PT0.0123456789S', ' PT1S'];
  for (const text of [...invalid, '-PT0.0001S', 'PT1H-61M', 'P999999999D'])
    expect(javaDurationMs(text), text).toBeNull();
});
