import fc from 'fast-check';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { TimerQueue } from './timer-queue.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'performance'] }));
afterEach(() => void vi.useRealTimers());

test('the timers that are not cancelled fire once, in the order of their due times and never early', () => {
  const timers = fc.array(fc.record({ delayMs: fc.integer({ min: 0, max: 50 }), isCancelled: fc.boolean() }));
  fc.assert(
    fc.property(timers, (planned) => {
      const queue = new TimerQueue();
      const beganMs = performance.now();
      const fired: number[] = [];
      const set = planned.map(({ delayMs }) =>
        queue.add(delayMs, () => {
          expect(performance.now() - beganMs).toBeGreaterThanOrEqual(delayMs);
          fired.push(delayMs);
        }),
      );
      for (const [index, timer] of set.entries()) if (planned[index]!.isCancelled) timer.cancel();
      vi.runAllTimers();
      const expected = planned.filter(({ isCancelled }) => !isCancelled).map(({ delayMs }) => delayMs);
      expect(fired).toEqual(expected.toSorted((a, b) => a - b));
    }),
  );
});

test('timers with the same due time fire in the order in which they were set, unless an earlier one cancels them', () => {
  const queue = new TimerQueue();
  const fired: number[] = [];
  const timers = Array.from({ length: 6 }, (_, index) =>
    queue.add(5, () => {
      fired.push(index);
      timers[3]!.cancel();
    }),
  );
  vi.runAllTimers();
  expect(fired).toEqual([0, 1, 2, 4, 5]);
});

test('cancelling the last timer leaves nothing that keeps the process alive', () => {
  const queue = new TimerQueue();
  for (const timer of [queue.add(60_000, () => {}), queue.add(10, () => {})]) timer.cancel();
  expect(vi.getTimerCount()).toBe(0);
});
