import { Latencies } from '../../common/measure/latency.ts';

/**
 * An open loop. Record i is due at `startMs + i / rate`, regardless of earlier responses.
 *
 * Invariant (no coordinated omission): every due record is in the histogram exactly once, measured from its due time.
 * If too many records are outstanding, sending pauses but their clocks keep running. Records that are incomplete at the
 * end are recorded with their wait so far, and counted as `unfinished`.
 *
 * The only side effects are `now` and `send`. The owner calls `tick` after the delay that it returned, or when a record
 * completes.
 */
interface OpenLoopOptions {
  readonly ratePerSecond: number;
  /** A timestamp of `now`. */
  readonly startMs: number;
  /** The length of the period in which records are due. */
  readonly forMs: number;
  readonly outstandingMax: number;
  readonly now: () => number;
  /** Sends record `index`. The implementation must call `done(index, …)` exactly once. */
  readonly send: (index: number, dueMs: number) => void;
}

export interface OpenLoopResult {
  readonly due: number;
  readonly acknowledged: number;
  readonly failed: number;
  /** Records that were neither acknowledged nor failed by the end. Their latencies are lower bounds. */
  readonly unfinished: number;
  /** Records acknowledged before the sending period ended. This gives the achieved rate. */
  readonly acknowledgedInWindow: number;
  readonly latencies: Latencies;
  /** The load generator's delay, from the due time to the send call. */
  readonly lateness: Latencies;
}

/** The limit on sends per tick, so that responses are processed in between. */
const TICK_RECORDS_MAX = 2_000;
/** The loop keeps eight bytes per record. */
const OPEN_LOOP_RECORDS_MAX = 50_000_000;

export class OpenLoop {
  private readonly options: OpenLoopOptions;
  private readonly total: number;
  private readonly endMs: number;
  /**
   * Latency by record index, or NaN while outstanding. Histograms are built at the end, because recording a value costs
   * more than sending a small record.
   */
  private readonly doneAfterMs: Float32Array;
  private readonly sentAfterMs: Float32Array;
  private next = 0;
  private open = 0;
  private failed = 0;
  private acknowledgedInWindow = 0;

  constructor(options: OpenLoopOptions) {
    if (!(options.ratePerSecond > 0)) throw new RangeError(`Expected a rate above 0, got ${options.ratePerSecond}`);
    this.options = options;
    this.endMs = options.startMs + options.forMs;
    this.total = Math.ceil((options.forMs / 1000) * options.ratePerSecond);
    if (this.total > OPEN_LOOP_RECORDS_MAX)
      throw new RangeError(
        `An open loop supports at most ${OPEN_LOOP_RECORDS_MAX} records, got ${this.total}. Use a shorter run or more producers.`,
      );
    this.doneAfterMs = new Float32Array(this.total).fill(Number.NaN);
    this.sentAfterMs = new Float32Array(this.total);
  }

  get outstanding(): number {
    return this.open;
  }

  get isDone(): boolean {
    return this.next >= this.total && this.open === 0;
  }

  private dueMsOf(index: number): number {
    return this.options.startMs + (index / this.options.ratePerSecond) * 1000;
  }

  /**
   * Sends the due records and returns the delay in ms until the next call. Infinity means that a record must complete
   * first, or that all were sent.
   */
  tick(): number {
    const { now, outstandingMax, send } = this.options;
    let budget = TICK_RECORDS_MAX;
    let nowMs = now();
    while (this.next < this.total) {
      const dueMs = this.dueMsOf(this.next);
      if (dueMs > nowMs) return dueMs - nowMs;
      if (this.open >= outstandingMax) return Number.POSITIVE_INFINITY;
      if (budget-- === 0) return 0;
      const index = this.next++;
      this.open++;
      this.sentAfterMs[index] = nowMs - dueMs;
      send(index, dueMs);
      if ((budget & 63) === 0) nowMs = now();
    }
    return Number.POSITIVE_INFINITY;
  }

  done(index: number, ok: boolean): void {
    if (!Number.isNaN(this.doneAfterMs[index]!)) throw new Error(`Record ${index} completed twice`);
    const nowMs = this.options.now();
    const dueMs = this.dueMsOf(index);
    this.open--;
    this.doneAfterMs[index] = nowMs - dueMs;
    if (!ok) this.failed++;
    else if (nowMs < this.endMs) this.acknowledgedInWindow++;
  }

  /** Ends the loop. Outstanding records and unsent due records are recorded with their wait so far. */
  finish(): OpenLoopResult {
    const nowMs = this.options.now();
    const latencies = new Latencies();
    const lateness = new Latencies();
    let due = 0;
    let unfinished = 0;
    for (let index = 0; index < this.total; index++) {
      const dueMs = this.dueMsOf(index);
      if (dueMs > nowMs) break;
      due++;
      const doneAfterMs = this.doneAfterMs[index]!;
      const isOpen = Number.isNaN(doneAfterMs);
      if (isOpen) unfinished++;
      latencies.record(isOpen ? nowMs - dueMs : doneAfterMs);
      lateness.record(index < this.next ? this.sentAfterMs[index]! : nowMs - dueMs);
    }
    const { failed, acknowledgedInWindow } = this;
    const acknowledged = due - unfinished - failed;
    return { due, acknowledged, failed, unfinished, acknowledgedInWindow, latencies, lateness };
  }
}
