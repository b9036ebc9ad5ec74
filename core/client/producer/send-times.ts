import type { Clock } from '../../ports/clock.ts';

/**
 * Provides record timestamps. Reading the clock costs as much as encoding a small record, so one reading serves a whole
 * `sendAll`, or up to 64 records in one turn of the event loop.
 *
 * Invariant: a reading is reused only until the sender runs, which is at the end of the same turn.
 */
const USES_MAX = 64;

/** The sender state that identifies the current turn of the event loop. */
export interface Turns {
  /** Whether the sender will run at the end of this turn. */
  readonly isWoken: boolean;
  /** The number of times that it has run after a wake-up. */
  readonly turn: number;
}

export class SendTimes {
  private readonly clock: Clock;
  private readonly turns: Turns;
  private timeMs = 0;
  /** The turn in which `timeMs` was read, or -1 if it must not be reused. */
  private turn = -1;
  private usesLeft = 0;
  private inBulk = false;

  constructor(clock: Clock, turns: Turns) {
    this.clock = clock;
    this.turns = turns;
  }

  beginBulk(): void {
    this.read();
    this.inBulk = true;
  }

  endBulk(): void {
    this.inBulk = false;
  }

  /** Milliseconds since the epoch. */
  now(): number {
    if (this.inBulk) return this.timeMs;
    if (this.turn !== this.turns.turn || this.usesLeft === 0) this.read();
    this.usesLeft--;
    return this.timeMs;
  }

  private read(): void {
    this.timeMs = this.clock.now();
    this.turn = this.turns.isWoken ? this.turns.turn : -1;
    this.usesLeft = USES_MAX;
  }
}
