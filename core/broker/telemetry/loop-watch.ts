import type { Clock } from '../../ports/clock.ts';
import type { LoopUse } from '../../ports/real/loop-use.ts';
import type { BrokerMetrics } from './metrics.ts';

/**
 * Detects when the event loop is the broker's bottleneck. It can use only one core.
 *
 * Invariant: `metrics.eventLoopBusy` covers the last complete window. Saturation is logged once, and again only after a
 * window below the limit and at least `LINE_MS_MIN` later.
 */
const WINDOW_MS = 10_000;
const BUSY = 0.95;
const BUSY_RESET = 0.8;
const LINE_MS_MIN = 600_000;
/** If the thread was runnable for more than a tenth of the time without a core, other processes are the bottleneck. */
const RAN_MIN = 0.9;

interface LoopWatchParts {
  readonly clock: Clock;
  readonly use: () => LoopUse;
  readonly metrics: BrokerMetrics;
  readonly onLog: (message: string) => void;
}

/** Returns a function that stops it. */
export function watchLoop({ clock, use, metrics, onLog }: LoopWatchParts): () => void {
  let before = { atMs: clock.monotonic(), ...use() };
  let isAtLimit = false;
  let saidAtMs = -Infinity;
  const look = (): void => {
    const now = { atMs: clock.monotonic(), ...use() };
    const busyMs = now.busyMs - before.busyMs;
    const busy = busyMs / (now.atMs - before.atMs);
    const ran = now.ranMs === null || before.ranMs === null ? 1 : (now.ranMs - before.ranMs) / busyMs;
    before = now;
    metrics.eventLoopBusy = busy;
    if (busy < BUSY_RESET) isAtLimit = false;
    if (busy >= BUSY && !isAtLimit) {
      isAtLimit = true;
      if (now.atMs - saidAtMs >= LINE_MS_MIN) {
        saidAtMs = now.atMs;
        onLog(wordsOf(busy, ran));
      }
    }
    timer = clock.setTimer(WINDOW_MS, look);
  };
  let timer = clock.setTimer(WINDOW_MS, look);
  return () => timer.cancel();
}

function wordsOf(busy: number, ran: number): string {
  const percent = (share: number): string => `${Math.round(share * 100)} %`;
  const found = `the event loop was busy for ${percent(Math.min(1, busy))} of the last ${WINDOW_MS / 1000} s`;
  if (ran < RAN_MIN)
    return `${found}, but had CPU time for only ${percent(ran)} of that: other processes on this machine are limiting this broker`;
  return `${found}: this broker is saturating its CPU core. Run one broker per core (mqlab cluster --brokers cores) and spread the partitions with mqlab reassign`;
}
