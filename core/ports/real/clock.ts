/**
 * The real clock, based on Node's clocks and timers.
 *
 * Invariant: a timer never fires before its due time on `monotonic()`. Node measures timeouts from the start of the
 * current turn, so a `setTimeout` set late in a long turn fires early. Such a timer is rearmed.
 */
import type { Clock, Timer } from '../clock.ts';

/** The maximum delay of `setTimeout`. Longer delays are split. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;
/** A smaller remainder is rounding between two clocks, not an early timer. */
const EARLY_MS_TOLERATED = 0.01;

class RealTimer implements Timer {
  readonly #dueMs: number;
  readonly #callback: () => void;
  #handle: NodeJS.Timeout | null;

  constructor(delayMs: number, callback: () => void) {
    this.#dueMs = performance.now() + delayMs;
    this.#callback = callback;
    this.#handle = this.#arm(delayMs);
  }

  cancel(): void {
    if (this.#handle !== null) clearTimeout(this.#handle);
    this.#handle = null;
  }

  #arm(remainingMs: number): NodeJS.Timeout {
    return setTimeout(this.#fire, Math.min(Math.ceil(remainingMs), TIMEOUT_MS_MAX));
  }

  #fire = (): void => {
    const remainingMs = this.#dueMs - performance.now();
    if (remainingMs > EARLY_MS_TOLERATED) {
      this.#handle = this.#arm(remainingMs);
      return;
    }
    this.#handle = null;
    this.#callback();
  };
}

export function realClock(): Clock {
  return {
    now: () => Date.now(),
    monotonic: () => performance.now(),
    setTimer(delayMs, callback) {
      if (!(delayMs >= 0 && Number.isFinite(delayMs))) throw new RangeError(`timer delay ${delayMs} ms`);
      return new RealTimer(delayMs, callback);
    },
    defer(callback) {
      setImmediate(callback);
    },
  };
}
