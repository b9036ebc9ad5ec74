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

  constructor(load: PartitionLoad) {
    this.#load = load;
  }

  get hasCaughtUp(): boolean {
    return this.#lagAfter(this.#times.length - 1) <= 0;
  }

  /** @param ms The time since the restart. */
  processed(ms: number): void {
    if (!this.hasCaughtUp) this.#times.push(ms);
  }

  /** When the lag reached zero. If it has not, this extrapolates the recent consume rate, and may be Infinity. */
  get drainMs(): number {
    const count = this.#times.length - 1;
    if (count === 0) return this.hasCaughtUp ? 0 : Infinity;
    const from = this.hasCaughtUp ? count - 1 : Math.floor(count / 2);
    const consumeRate = (1000 * (count - from)) / (this.#times[count]! - this.#times[from]!);
    return this.#times[from]! + catchUpMs(this.#lagAfter(from), consumeRate, this.#load.produceRate);
  }

  #lagAfter(count: number): number {
    return this.#load.backlog.length + (this.#load.produceRate * this.#times[count]!) / 1000 - count;
  }
}
