/**
 * The open and closed loops of a producer thread, independent of the client.
 *
 * Invariants: at most `outstandingMax` records are outstanding. The closed loop allocates nothing per record. Open-loop
 * latency counts from the due time.
 *
 * Timers are too coarse for records that are due less than 1 ms apart. The open loop then blocks its thread for at
 * least 0.2 ms, after pending writes have left. The resulting delay is included in the latencies and also reported
 * separately.
 */
import { monotonicMs } from '../../common/measure/monotonic.ts';
import { OpenLoop, type OpenLoopResult } from './open-loop.ts';
import type { ProducerReport, Start } from './worker-messages.ts';

interface LoopOptions {
  /** The rate of this producer. `max` selects the closed loop. */
  readonly recordsPerSecond: number | 'max';
  readonly warmupMs: number;
  readonly measureMs: number;
  readonly drainMsMax: number;
  readonly outstandingMax: number;
  /** The mean value size. */
  readonly recordBytes: number;
  /** `dueMs` is null in a closed loop. */
  readonly send: (dueMs: number | null, settled: (error: Error | null) => void) => void;
}

type LoopReport = Pick<
  ProducerReport,
  | 'due'
  | 'acknowledged'
  | 'failed'
  | 'unfinished'
  | 'acknowledgedInWindow'
  | 'bytesInWindow'
  | 'latencies'
  | 'lateness'
  | 'failure'
>;

/**
 * Sends per event loop iteration in the closed loop. This is a batch or two, because I/O happens between iterations.
 */
const TURN_RECORDS_MAX = 1_000;
/** The resolution of Node.js timers. */
const TIMER_MS_MIN = 1;
/** The shortest sleep of an open loop, so that wakeups do not occupy a core. */
const NAP_MS_MIN = 0.2;
const nap = new Int32Array(new SharedArrayBuffer(4));
/**
 * The share of the warm-up in which records are sent. The rest drains the backlog that built up while the code was
 * cold.
 */
const WARMUP_SENDING_SHARE = 0.7;

export async function runLoop(options: LoopOptions, start: Start): Promise<LoopReport> {
  const rate = options.recordsPerSecond;
  return rate === 'max' ? closedLoop(options, start) : openLoop(options, rate, start);
}

async function openLoop(options: LoopOptions, rate: number, start: Start): Promise<LoopReport> {
  const { startMs, measureFromMs, measureUntilMs } = start;
  const { warmupMs, measureMs, drainMsMax, recordBytes } = options;
  const failures = new FirstFailure();
  if (warmupMs > 0)
    await runOpenLoop(options, rate, startMs, warmupMs * WARMUP_SENDING_SHARE, measureFromMs - 5, failures);
  const lastMs = measureUntilMs + drainMsMax;
  const result = await runOpenLoop(options, rate, measureFromMs, measureMs, lastMs, failures);
  const { latencies, lateness, ...counts } = result;
  return {
    ...counts,
    bytesInWindow: counts.acknowledgedInWindow * recordBytes,
    latencies: latencies.toText(),
    lateness: lateness.toText(),
    failure: failures.message,
  };
}

class FirstFailure {
  message: string | null = null;

  note(error: Error): void {
    this.message ??= error.message;
  }
}

/** Sends the records that are due in the `forMs` after `startMs`, and waits for them until `lastMs`. */
async function runOpenLoop(
  { outstandingMax, send }: LoopOptions,
  ratePerSecond: number,
  startMs: number,
  forMs: number,
  lastMs: number,
  failures: FirstFailure,
): Promise<OpenLoopResult> {
  let wake = (): void => {};
  const loop: OpenLoop = new OpenLoop({
    ratePerSecond,
    startMs,
    forMs,
    outstandingMax,
    now: monotonicMs,
    send: (index, dueMs) => {
      send(dueMs, (error) => {
        if (error !== null) failures.note(error);
        loop.done(index, error === null);
        wake();
      });
    },
  });
  await new Promise<void>((resolve) => {
    let timer: NodeJS.Timeout | null = null;
    let immediate = false;
    const turn = (): void => {
      timer = null;
      immediate = false;
      if (loop.isDone || monotonicMs() >= lastMs) return resolve();
      const waitMs = loop.tick();
      if (waitMs === 0) soon();
      else if (waitMs < TIMER_MS_MIN) napThenTurn(waitMs);
      else timer ??= setTimeout(turn, Math.min(waitMs, 100));
    };
    const napThenTurn = (waitMs: number): void => {
      if (immediate) return;
      immediate = true;
      // Runs after the client's work in this iteration, so that pending records are written before the sleep.
      setImmediate(() => {
        Atomics.wait(nap, 0, 0, Math.max(waitMs, NAP_MS_MIN));
        setImmediate(turn);
      });
    };
    const soon = (): void => {
      if (immediate) return;
      immediate = true;
      if (timer !== null) clearTimeout(timer);
      timer = null;
      setImmediate(turn);
    };
    // A response frees a slot, so a waiting sender continues in the same event loop iteration.
    wake = () => {
      if (loop.isDone || loop.outstanding === outstandingMax - 1) soon();
    };
    turn();
  });
  return loop.finish();
}

async function closedLoop(options: LoopOptions, { measureFromMs, measureUntilMs }: Start): Promise<LoopReport> {
  const { outstandingMax, recordBytes, send } = options;
  const failures = new FirstFailure();
  let outstanding = 0;
  let acknowledged = 0;
  let failed = 0;
  let scheduled = false;
  // Updated once per iteration and at the first response after it. Reading the clock per record would add 10 % to the
  // cost of a small send.
  let nowMs = monotonicMs();
  await new Promise<void>((resolve) => {
    const turn = (): void => {
      scheduled = false;
      nowMs = monotonicMs();
      if (nowMs >= measureUntilMs) {
        if (outstanding === 0) resolve();
        return;
      }
      for (let i = 0; i < TURN_RECORDS_MAX && outstanding < outstandingMax; i++) {
        outstanding++;
        send(null, settled);
      }
      if (outstanding < outstandingMax) soon();
    };
    const soon = (): void => {
      if (scheduled) return;
      scheduled = true;
      setImmediate(turn);
    };
    const settled = (error: Error | null): void => {
      outstanding--;
      if (!scheduled) nowMs = monotonicMs();
      const isInWindow = nowMs >= measureFromMs && nowMs < measureUntilMs;
      if (error !== null) {
        failed++;
        failures.note(error);
      } else if (isInWindow) acknowledged++;
      soon();
    };
    turn();
  });
  return {
    due: acknowledged,
    acknowledged,
    failed,
    unfinished: 0,
    acknowledgedInWindow: acknowledged,
    bytesInWindow: acknowledged * recordBytes,
    latencies: null,
    lateness: null,
    failure: failures.message,
  };
}
