/**
 * The time of a check. Every timestamp in a history, and every wait for the service, comes from one clock.
 *
 * mqlab is the service's broker and its proxies. While mqlab's event loop is starved, the service cannot make progress,
 * so that time does not count as its silence.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { BEAT_MS, LAG_MS_MAX } from './timing.ts';

/** Not 0, so that the events of a starved period keep their order. */
const STARVED_RATE = 0.001;

export interface Clock {
  /** Monotonic, in milliseconds. */
  now(): number;
  /** The same in real time, for the time limit and for the durations in a report. */
  real(): number;
  /** The time of day, for a lease on a server. Unlike the other two, it continues while the machine is suspended. */
  wall(): number;
  sleep(ms: number): Promise<void>;
  /** Resolves with the next beat of the clock's own timer, if it has one. Polling then needs no second timer. */
  nextBeat?(): Promise<void> | undefined;
  /** These two do not keep the process alive. They return a function that cancels the timer. */
  after(ms: number, callback: () => void): () => void;
  every(ms: number, callback: () => void): () => void;
}

/** A clock that nearly stops whenever its own timer is overdue. `stop` ends that timer. */
export function withoutStarvation(base: Clock): Clock & { stop(): void } {
  let beat = { baseMs: base.now(), ownMs: base.now() };
  const at = (baseMs: number): number => {
    const gapMs = baseMs - beat.baseMs;
    return beat.ownMs + gapMs - (1 - STARVED_RATE) * Math.max(0, gapMs - BEAT_MS - LAG_MS_MAX);
  };
  let waiting: (() => void)[] | undefined = [];
  const wake = (): void => {
    for (const resolve of waiting?.splice(0) ?? []) resolve();
  };
  const cancel = base.every(BEAT_MS, () => {
    const baseMs = base.now();
    beat = { baseMs, ownMs: at(baseMs) };
    wake();
  });
  const stop = (): void => {
    cancel();
    wake();
    waiting = undefined;
  };
  const nextBeat = (): Promise<void> | undefined => waiting && new Promise((resolve) => waiting!.push(resolve));
  return { ...base, now: () => at(base.now()), nextBeat, stop };
}

export const CLOCK: Clock = {
  now: () => performance.now(),
  real: () => performance.now(),
  wall: () => Date.now(),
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
