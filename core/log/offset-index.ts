import type { Files } from '../ports/files.ts';
import { readInt32, writeInt32 } from '../protocol/big-endian.ts';
import { IndexFile } from './index-file.ts';

/**
 * The sparse offset index of a segment. It maps an offset to a file position at or before the batch that contains it.
 *
 *     entry: relativeOffset i32 (a batch's LAST offset minus the base offset) | position i32 (the batch's first byte)
 *
 * Invariant: both fields strictly increase. The first entry may be (0, 0).
 */
const ENTRY_BYTES = 8;

export class OffsetIndex {
  readonly baseOffset: number;
  readonly entries: IndexFile;

  constructor(files: Files, path: string, baseOffset: number, bytesMax: number, foundBytes: number | null) {
    this.baseOffset = baseOffset;
    this.entries = new IndexFile(files, path, ENTRY_BYTES, bytesMax, foundBytes);
  }

  /** `lastOffset` of the batch that begins at `position`. */
  append(lastOffset: number, position: number): void {
    const { buffer, at } = this.entries.next();
    writeInt32(buffer, lastOffset - this.baseOffset, at);
    writeInt32(buffer, position, at + 4);
  }

  /** A position from which a scan reaches the batch with `offset`. 0 if no entry is low enough. */
  positionFor(offset: number): number {
    const relative = offset - this.baseOffset;
    return this.positionOfLast(this.entries.countWhile((buffer, at) => readInt32(buffer, at) <= relative));
  }

  /** The largest batch start in the index that is not above `position`. */
  batchStartAtOrBelow(position: number): number {
    return this.positionOfLast(this.entries.countWhile((buffer, at) => readInt32(buffer, at + 4) <= position));
  }

  private positionOfLast(count: number): number {
    if (count === 0) return 0;
    const { buffer, at } = this.entries.entry(count - 1);
    return readInt32(buffer, at + 4);
  }

  /** The offset of the last entry, or the base offset when there is none. */
  get lastOffset(): number {
    const count = this.entries.count;
    if (count === 0) return this.baseOffset;
    const { buffer, at } = this.entries.entry(count - 1);
    return this.baseOffset + readInt32(buffer, at);
  }

  get lastPosition(): number {
    return this.positionOfLast(this.entries.count);
  }

  /** Drops every entry of `offset` and above. */
  truncateTo(offset: number): void {
    const relative = offset - this.baseOffset;
    this.entries.truncate(this.entries.countWhile((buffer, at) => readInt32(buffer, at) < relative));
  }

  /** Sanity-checks the index against a segment of `logBytes`. Returns the problem or null. */
  check(logBytes: number): string | null {
    const fileBytes = this.entries.foundBytes ?? 0;
    if (fileBytes % ENTRY_BYTES !== 0) return `size ${fileBytes} is not a multiple of ${ENTRY_BYTES}`;
    if (this.entries.count === 0) return null;
    if (this.lastOffset < this.baseOffset) return `its last offset ${this.lastOffset} is below the base offset`;
    if (this.lastPosition >= logBytes) return `its last position ${this.lastPosition} is past the end of the segment`;
    return null;
  }
}
