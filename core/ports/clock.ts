/**
 * The clock port: wall time, monotonic time and timers.
 *
 * Invariant: a timer never fires synchronously inside `setTimer`, or after `cancel`. In the simulator, timers with the
 * same due time fire in the order they were set, and time advances only between events.
 */
export interface Clock {
  /** Wall time in whole milliseconds since the epoch. It can jump, and a simulated clock can be skewed. */
  now(): number;
  /** Monotonic time in fractional milliseconds, from an arbitrary origin. */
  monotonic(): number;
  /** Calls `callback` once, `delayMs` (≥ 0, fractional allowed) from now. */
  setTimer(delayMs: number, callback: () => void): Timer;
  /** Calls `callback` at the end of this tick, after the events that are already due. Used for batching. */
  defer(callback: () => void): void;
}

export interface Timer {
  /** Safe to call twice, or after the timer has fired. */
  cancel(): void;
}

/** A promise that resolves `delayMs` from now. */
export function sleep(clock: Clock, delayMs: number): Promise<void> {
  return new Promise((resolve) => {
    clock.setTimer(delayMs, resolve);
  });
}
