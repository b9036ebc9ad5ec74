/** A peak does what the notes say. */
import { expect, test } from 'vitest';
import { SEED } from '../../kit/test/simulated-plans.ts';
import { simulateShop } from './simulate.ts';

test('a queue answers at once, loses no request of a peak, and drains in the time that the arithmetic says', async () => {
  const { calls, queue, peakAlone, peakQueued, idleFetches } = await simulateShop({
    profile: 'quick',
    seed: SEED,
    input: [],
    options: {},
  });
  expect(calls.answeredMs).toBeGreaterThan(953);
  expect(calls.answeredMs).toBeLessThan(970);
  expect(queue.answeredMs).toBeLessThan(20);
  expect(queue.doneMs).toBeGreaterThan(450);
  expect(peakQueued.failed).toBe(0);
  expect(peakAlone.failed / peakAlone.sent).toBeGreaterThan(0.8);
  // 900 too many, and 90 a second to spare.
  expect(peakQueued.recoveredMs / 1000).toBeCloseTo(10, 0);
  expect(idleFetches['0']).toBeGreaterThan(100 * idleFetches['500']);
});
