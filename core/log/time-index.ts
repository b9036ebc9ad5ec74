import type { Files } from '../ports/files.ts';
import { readInt64, writeInt64 } from '../protocol/big-endian.ts';
import { IndexFile } from './index-file.ts';

/**
 * The sparse time index of a segment. An entry (timestamp, offset) means that no record up to that offset has a later
 * timestamp.
 *
 *     entry: timestamp i64 (the max so far, ms) | relativeOffset i32 (that batch's last offset minus the base offset)
 *
 * Invariant: timestamps strictly increase, and offsets never decrease.
 */
const ENTRY_BYTES = 12;
export const NO_TIMESTAMP = -1;

export interface TimestampOffset {
  readonly timestamp: number;
  readonly offset: number;
}

export class TimeIndex {
  readonly baseOffset: number;
  readonly entries: IndexFile;
  private lastTimestamp: number;

  /** `lastTimestamp` is that of the last entry, if the caller knows it. */
  constructor(
    files: Files,
    path: string,
    baseOffset: number,
    bytesMax: number,
    foundBytes: number | null,
    lastTimestamp?: number,
  ) {
    this.baseOffset = baseOffset;
    this.entries = new IndexFile(files, path, ENTRY_BYTES, bytesMax, foundBytes);
    this.lastTimestamp = lastTimestamp ?? this.last().timestamp;
  }

  /** Adds an entry if its timestamp is above that of the last entry. */
  maybeAppend(timestamp: number, offset: number): void {
    if (timestamp <= this.lastTimestamp) return;
    this.lastTimestamp = timestamp;
    const { buffer, at } = this.entries.next();
    writeInt64(buffer, timestamp, at);
    buffer.writeInt32BE(offset - this.baseOffset, at + 8);
  }

  /** An offset at or before the first record with `timestamp` or later: the base offset when no entry is low enough. */
  offsetFor(timestamp: number): number {
    const count = this.entries.countWhile((buffer, at) => readInt64(buffer, at) < timestamp);
    return count === 0 ? this.baseOffset : this.entryAt(count - 1).offset;
  }

  /** (−1, base offset) when the index is empty. */
  last(): TimestampOffset {
    const count = this.entries.count;
    return count === 0 ? { timestamp: NO_TIMESTAMP, offset: this.baseOffset } : this.entryAt(count - 1);
  }

  private entryAt(index: number): TimestampOffset {
    const { buffer, at } = this.entries.entry(index);
    return { timestamp: readInt64(buffer, at), offset: this.baseOffset + buffer.readInt32BE(at + 8) };
  }

  /** Drops every entry of `offset` and above. */
  truncateTo(offset: number): void {
    const relative = offset - this.baseOffset;
    this.entries.truncate(this.entries.countWhile((buffer, at) => buffer.readInt32BE(at + 8) < relative));
    this.lastTimestamp = this.last().timestamp;
  }

  /** Removes all entries. */
  clear(): void {
    this.entries.reset();
    this.lastTimestamp = NO_TIMESTAMP;
  }

  /** Sanity-checks the index. Returns the problem or null. */
  check(): string | null {
    const fileBytes = this.entries.foundBytes ?? 0;
    if (fileBytes % ENTRY_BYTES !== 0) return `size ${fileBytes} is not a multiple of ${ENTRY_BYTES}`;
    if (this.entries.count === 0) return null;
    if (this.last().offset < this.baseOffset) return `its last offset ${this.last().offset} is below the base offset`;
    if (this.last().timestamp < this.entryAt(0).timestamp) return 'its last timestamp is below its first';
    return null;
  }
}
