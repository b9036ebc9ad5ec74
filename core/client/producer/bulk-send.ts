import type { ClientError } from '../client-error.ts';

/** Consecutive offsets that `sendAll` wrote to one partition. */
export interface SentRange {
  readonly topic: string;
  readonly partition: number;
  /** -1 if unknown: with acks=0, or for a duplicate whose offset the broker no longer has. */
  readonly baseOffset: number;
  readonly count: number;
}

/**
 * Called once, when all records have completed, with the first error or null, and the offsets of the delivered records.
 */
export type BulkCallback = (error: ClientError | null, ranges: readonly SentRange[]) => void;

/**
 * Tracks the records of one `sendAll` call.
 *
 * Invariant: the callback is called once, after `succeed` and `fail` have counted all records.
 */
export class BulkSend {
  private readonly callback: BulkCallback;
  private readonly ranges: { topic: string; partition: number; baseOffset: number; count: number }[] = [];
  private open: number;
  private error: ClientError | null = null;

  constructor(count: number, callback: BulkCallback) {
    this.open = count;
    this.callback = callback;
  }

  succeed(topic: string, partition: number, baseOffset: number, count: number): void {
    const last = this.ranges[this.ranges.length - 1];
    const isSamePlace = last?.partition === partition && last.topic === topic;
    const next = isSamePlace && last.baseOffset >= 0 ? last.baseOffset + last.count : -1;
    if (isSamePlace && baseOffset === next) last.count += count;
    else this.ranges.push({ topic, partition, baseOffset, count });
    this.settle(count);
  }

  fail(error: ClientError, count: number): void {
    this.error ??= error;
    this.settle(count);
  }

  private settle(count: number): void {
    this.open -= count;
    if (this.open === 0) this.callback(this.error, this.ranges);
  }
}
