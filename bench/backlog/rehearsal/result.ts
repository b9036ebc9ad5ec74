/** What a rehearsal reports. `labs/rehearsal` runs it, because it needs the labs' consumers and checkers. */
import type { Point } from '../model/backlog.ts';
import type { Scaled } from './scale.ts';

export interface Counts {
  readonly produced: number;
  /** The produced records without a key. */
  readonly keyless: number;
  readonly lost: number;
  readonly duplicated: number;
  /** The duplicates that the consumers dropped by their source offset. */
  readonly deduplicated: number;
  /** Within their key. Within their partition if they have no key, or the remedy promises that order. */
  readonly reordered: number;
}

export interface Kill {
  readonly role: 'consumer' | 'dispatcher';
  readonly seconds: number;
}

export interface Rehearsal extends Counts {
  readonly run: Scaled;
  /** Null if it had not caught up after twice the predicted time. */
  readonly measuredSeconds: number | null;
  /** The highest mean rate since the start, at the user's scale. */
  readonly callsPerSecond: number;
  /** The promises that the remedy broke. */
  readonly failures: readonly ('loss' | 'order' | 'downstream')[];
  readonly kills: readonly Kill[];
  /** The lag by seconds. */
  readonly points: readonly Point[];
}

/** Follows the scaled remedy on a local broker. */
export type Rehearse = (run: Scaled, onProgress: (seconds: number, lag: number) => void) => Promise<Rehearsal>;
