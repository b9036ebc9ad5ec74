/** The real clock, based on Node's clocks and timers. */
import type { Clock } from '../clock.ts';
import { TimerQueue } from './timer-queue.ts';

export function realClock(): Clock {
  const timers = new TimerQueue();
  return {
    now: () => Date.now(),
    monotonic: () => performance.now(),
    setTimer(delayMs, callback) {
      if (!(delayMs >= 0 && Number.isFinite(delayMs))) throw new RangeError(`timer delay ${delayMs} ms`);
      return timers.add(delayMs, callback);
    },
    defer(callback) {
      setImmediate(callback);
    },
  };
}
