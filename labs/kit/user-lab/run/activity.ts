/**
 * Decides how long a run waits for the application. Ending too early would report a loss that is only a delay.
 *
 * A run continues for `idleMs` after each call. Between two advances, such as the first effect of a record, only a
 * limited number of calls extend it. A timer or a retry loop therefore cannot keep it alive for ever.
 */
import type { Clock } from '@mqlab/core/ports/clock.ts';

const CALLS_PER_RECORD = 10;

export class Activity {
  /** The ids of the records that were applied or dead-lettered. */
  readonly handled = new Set<string>();
  readonly #clock: Clock;
  readonly #idleMs: number;
  readonly #callsMax: number;
  #calls = 0;
  #activeUntilMs = 0;

  constructor(clock: Clock, idleMs: number, records: number) {
    this.#clock = clock;
    this.#idleMs = idleMs;
    this.#callsMax = CALLS_PER_RECORD * (records + 1);
  }

  /** Something new has happened, and lasts for `ms`. */
  advance(ms = 0): void {
    this.#calls = 0;
    this.call(ms);
  }

  handle(id: string): void {
    if (!this.handled.has(id)) this.advance();
    this.handled.add(id);
  }

  call(ms = 0): void {
    if (this.#calls++ < this.#callsMax)
      this.#activeUntilMs = Math.max(this.#activeUntilMs, this.#clock.monotonic() + ms);
  }

  get isOver(): boolean {
    return this.#clock.monotonic() > this.#activeUntilMs + this.#idleMs;
  }
}
