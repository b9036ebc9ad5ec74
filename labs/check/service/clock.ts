/** The time of a check. Every timestamp in a history, and every wait for the service, comes from one clock. */
import { setTimeout as sleep } from 'node:timers/promises';

export interface Clock {
  /** Monotonic, in milliseconds. */
  now(): number;
  /** The same in real time, for the time limit and for the durations in a report. */
  real(): number;
  sleep(ms: number): Promise<void>;
  /** These two do not keep the process alive. They return a function that cancels the timer. */
  after(ms: number, callback: () => void): () => void;
  every(ms: number, callback: () => void): () => void;
}

export const CLOCK: Clock = {
  now: () => performance.now(),
  real: () => performance.now(),
  sleep: (ms) => sleep(ms),
  after(ms, callback) {
    const timer = setTimeout(callback, ms).unref();
    return () => clearTimeout(timer);
  },
  every(ms, callback) {
    const timer = setInterval(callback, ms).unref();
    return () => clearInterval(timer);
  },
};
