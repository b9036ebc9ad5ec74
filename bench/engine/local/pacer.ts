/**
 * An open loop. Record i is due at `startMs + i / rate`, whatever happened to earlier ones.
 *
 * Invariants (no coordinated omission): a record's latency counts from the time when it was due, also if too many
 * records were outstanding to send it then. After `finish`, every due record is in a histogram exactly once.
 */
import { Latencies } from '../../load/latency.ts';

export interface PacerOptions {
  readonly recordsPerSecond: number;
  readonly startMs: number;
  /** The period in which records are due. It may be infinite. */
  readonly forMs: number;
  readonly now: () => number;
  /** How many more records may be outstanding. */
  readonly room: () => number;
  /** Must call `settled` once, when the record is acknowledged or has failed. */
  readonly send: (dueMs: number, settled: () => void) => void;
}

/** Responses are processed between two bursts. */
const BURST_RECORDS_MAX = 1000;
const UNSENT_GROUPS_MAX = 2000;

export class Pacer {
  /** How late records were sent, not counting the time in which the cluster held them back. One value per ms. */
  readonly lateness = new Latencies();
  readonly #options: PacerOptions;
  readonly #recordsPerMs: number;
  readonly #total: number;
  /** The bursts that have outstanding records, oldest first. */
  readonly #bursts = new Set<{ readonly dueMs: number; outstanding: number }>();
  #latencies: Latencies | null = null;
  #sent = 0;
  #heldMs = 0;

  constructor(options: PacerOptions) {
    this.#options = options;
    this.#recordsPerMs = options.recordsPerSecond / 1000;
    this.#total = this.#recordsPerMs === 0 ? 0 : Math.ceil(options.forMs * this.#recordsPerMs);
  }

  get isDone(): boolean {
    return this.#sent >= this.#total && this.#bursts.size === 0;
  }

  /** Sends the records that are due. Returns true if more are due already. */
  tick(): boolean {
    const { now, room, send } = this.#options;
    const nowMs = now();
    const [due, free] = [this.#unsentBy(nowMs), room()];
    const count = Math.min(due, free, BURST_RECORDS_MAX);
    if (free < Math.min(due, BURST_RECORDS_MAX)) this.#heldMs = nowMs;
    if (count <= 0) return false;
    const burst = { dueMs: this.#dueMsOf(this.#sent), outstanding: count };
    this.#bursts.add(burst);
    const lastDueMs = this.#dueMsOf(this.#sent + count - 1);
    for (let ms = burst.dueMs; ms <= lastDueMs; ms++) this.lateness.record(nowMs - Math.max(ms, this.#heldMs));
    for (let i = 0; i < count; i++) {
      const dueMs = this.#dueMsOf(this.#sent++);
      send(dueMs, () => {
        this.#record(now() - dueMs, 1);
        if (--burst.outstanding === 0) this.#bursts.delete(burst);
      });
    }
    return count === BURST_RECORDS_MAX;
  }

  /** The time since the oldest unacknowledged record was due. */
  waitMs(): number {
    const [oldest] = this.#bursts;
    const dueMs = oldest?.dueMs ?? (this.#sent < this.#total ? this.#dueMsOf(this.#sent) : Infinity);
    return Math.max(0, this.#options.now() - dueMs);
  }

  /** The unacknowledged records that were due more than `ms` ago. */
  overdue(ms: number): number {
    const beforeMs = this.#options.now() - ms;
    let count = this.#unsentBy(beforeMs);
    for (const { dueMs, outstanding } of this.#bursts) if (dueMs < beforeMs) count += outstanding;
    return count;
  }

  /** Returns the latencies of the records that completed since the last call, or null if none did. */
  takeLatencies(): Latencies | null {
    const taken = this.#latencies;
    this.#latencies = null;
    return taken;
  }

  /** Like `takeLatencies`, and adds the records that are incomplete, with their wait so far. */
  finish(): Latencies | null {
    const nowMs = this.#options.now();
    for (const { dueMs, outstanding } of this.#bursts) this.#record(nowMs - dueMs, outstanding);
    const unsent = this.#unsentBy(nowMs);
    const group = Math.ceil(unsent / UNSENT_GROUPS_MAX);
    for (let at = 0; at < unsent; at += group)
      this.#record(nowMs - this.#dueMsOf(this.#sent + at), Math.min(group, unsent - at));
    return this.takeLatencies();
  }

  #record(ms: number, count: number): void {
    this.#latencies ??= new Latencies();
    this.#latencies.record(ms, count);
  }

  #dueMsOf(index: number): number {
    return this.#options.startMs + index / this.#recordsPerMs;
  }

  #unsentBy(ms: number): number {
    const due = Math.floor((ms - this.#options.startMs) * this.#recordsPerMs) + 1;
    return Math.max(0, Math.min(due, this.#total) - this.#sent);
  }
}
