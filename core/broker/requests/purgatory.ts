import type { Clock, Timer } from '../../ports/clock.ts';
import { Listeners } from '../../ports/listeners.ts';
import type { Caller } from '../caller.ts';

/**
 * The purgatory holds parked requests: fetches that wait for data, and produce requests that wait for the high
 * watermark.
 *
 * Invariant: a parked request is released exactly once, when its condition holds, it times out, or its connection
 * closes. Conditions are checked at most once per tick. Beyond `parkedMax`, requests complete immediately with the
 * current result.
 */
type Released = 'condition' | 'timeout' | 'disconnected' | 'full';

/** Notifies when the condition may have changed. */
export interface Watched {
  subscribe(listener: () => void): () => void;
}

interface Parking {
  readonly partitions: readonly Watched[];
  readonly timeoutMs: number;
  readonly connection: Caller;
  isSatisfied(): boolean;
}

export const PARKED_MAX = 100_000;

export class Purgatory {
  private readonly clock: Clock;
  private parkedMax: number;
  private readonly parked = new Listeners();
  /** The checks of the requests that were woken in this tick. Null if each is deferred separately. */
  private woken: (() => void)[] | null;

  /** @param checksTogether Requests that complete in one tick are released together, so that they can share a write. */
  constructor(clock: Clock, parkedMax = PARKED_MAX, checksTogether = false) {
    this.woken = checksTogether ? [] : null;
    this.clock = clock;
    this.parkedMax = parkedMax;
  }

  get size(): number {
    return this.parked.size;
  }

  park(parking: Parking): Promise<Released> {
    if (this.parked.size >= this.parkedMax) return Promise.resolve('full');
    return new Promise((resolve) => {
      const undo: (() => void)[] = [];
      let isReleased = false;
      let isLooking = false;
      const release = (released: Released): void => {
        if (isReleased) return;
        isReleased = true;
        for (const each of undo) each();
        resolve(released);
      };
      const timeout = (): void => release('timeout');
      const look = (): void => {
        isLooking = false;
        if (!isReleased && parking.isSatisfied()) release('condition');
      };
      const wake = (): void => {
        if (isLooking || isReleased) return;
        isLooking = true;
        this.checkSoon(look);
      };
      const timer: Timer = this.clock.setTimer(parking.timeoutMs, timeout);
      undo.push(() => timer.cancel());
      for (const partition of parking.partitions) undo.push(partition.subscribe(wake));
      undo.push(this.parked.add(timeout));
      // This releases the request immediately if the connection has already closed.
      undo.push(parking.connection.whenClosed(() => release('disconnected')));
    });
  }

  private checkSoon(check: () => void): void {
    if (this.woken === null) this.clock.defer(check);
    else if (this.woken.push(check) === 1) this.clock.defer(this.checkWoken);
  }

  private readonly checkWoken = (): void => {
    const checks = this.woken!;
    this.woken = [];
    for (const check of checks) check();
  };

  /** Completes all parked requests with their current result, and parks no more. */
  close(): void {
    this.parkedMax = 0;
    this.parked.notify();
  }
}
