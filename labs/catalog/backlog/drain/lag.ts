/**
 * Finds when a consumer has caught up with its partition, from the times at which it finished its records.
 *
 * Lag is counted against the producer's constant rate, so that the result does not depend on the producer's batches.
 */
import type { PartitionLoad } from '../layouts.ts';
import { catchUpMs } from '../model.ts';

export class PartitionLag {
  readonly #load: PartitionLoad;
  /** At index n, the time by which n records were processed. */
  readonly #times: number[] = [0];
  #lastHandlerMs = 0;

  constructor(load: PartitionLoad) {
    this.#load = load;
  }

  get hasCaughtUp(): boolean {
    return this.#lagAfter(this.#times.length - 1) <= 0;
  }

  /** The times are since the restart. */
  processed(beganMs: number, endedMs: number): void {
    if (this.hasCaughtUp) return;
    this.#times.push(endedMs);
    this.#lastHandlerMs = endedMs - beganMs;
  }

  /** When the lag reached zero. If it has not, this extrapolates the recent consume rate, and may be Infinity. */
  get drainMs(): number {
    const count = this.#times.length - 1;
    if (count === 0) return this.hasCaughtUp ? 0 : Infinity;
    const from = this.hasCaughtUp ? count - 1 : Math.floor(count / 2);
    // A fraction of a record is not due yet, so the wait for it does not count.
    const isFraction = this.hasCaughtUp && this.#lagAfter(from) < 1;
    const spanMs = isFraction ? this.#lastHandlerMs : this.#times[count]! - this.#times[from]!;
    const consumeRate = (1000 * (count - from)) / spanMs;
    return this.#times[from]! + catchUpMs(this.#lagAfter(from), consumeRate, this.#load.produceRate);
  }

  #lagAfter(count: number): number {
    return this.#load.backlog.length + (this.#load.produceRate * this.#times[count]!) / 1000 - count;
  }
}
