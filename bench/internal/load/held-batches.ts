/**
 * Holds a partition's newest record batches in memory, for the null relay to serve.
 *
 * Invariants: batches are contiguous within a region, so a response is a slice and not a copy. There are at most two
 * regions, and the older is reused when the newer is full. The held offsets have no gaps. The CRC does not cover the
 * base offset (KIP-98), so it can be overwritten.
 */
import { batchBytesAt, RecordBatch } from '@mqlab/core/protocol/record-batch.ts';
import { firstPassing } from '@mqlab/core/support/lists.ts';

interface Held {
  readonly region: Buffer;
  readonly at: number;
  readonly bytes: number;
  readonly baseOffset: number;
  readonly records: number;
}

export class HeldBatches {
  private readonly regionBytes: number;
  private region: Buffer;
  private used = 0;
  private held: Held[] = [];
  /** The offset of the next record. */
  nextOffset = 0;

  constructor(regionBytes: number) {
    this.regionBytes = regionBytes;
    this.region = Buffer.allocUnsafeSlow(regionBytes);
  }

  /**
   * Copies the batches, assigns offsets and returns the first offset.
   *
   * @throws RangeError if a batch is larger than a region.
   */
  append(batches: Buffer): number {
    const first = this.nextOffset;
    for (let from = 0; from < batches.length;) {
      const bytes = batchBytesAt(batches, from);
      if (bytes > this.regionBytes)
        throw new RangeError(`A batch of ${bytes} bytes exceeds the limit of ${this.regionBytes} bytes`);
      if (this.used + bytes > this.regionBytes) this.nextRegion();
      const { region, used: at, nextOffset: baseOffset } = this;
      batches.copy(region, at, from, from + bytes);
      const batch = new RecordBatch(region, at);
      batch.baseOffset = baseOffset;
      this.held.push({ region, at, bytes, baseOffset, records: batch.recordCount });
      this.nextOffset += batch.recordCount;
      this.used += bytes;
      from += bytes;
    }
    return first;
  }

  /**
   * Returns whole batches of one region, starting with the one that contains `offset`. The result has at least one
   * batch, and otherwise at most `bytesMax` bytes. It starts at the oldest batch if `offset` was evicted, and is null
   * if `offset` is not written yet.
   *
   * The result is a view of the region. It stays valid for at least `regionBytes` of further appends.
   */
  from(offset: number, bytesMax: number): Buffer | null {
    const index = this.indexOf(offset);
    const first = this.held[index];
    if (first === undefined) return null;
    let end = first.at + first.bytes;
    for (let next = index + 1; next < this.held.length; next++) {
      const batch = this.held[next]!;
      if (batch.region !== first.region || batch.at + batch.bytes - first.at > bytesMax) break;
      end = batch.at + batch.bytes;
    }
    return first.region.subarray(first.at, end);
  }

  /** Returns the index of the batch that contains the offset, or of the oldest batch if it was evicted. */
  private indexOf(offset: number): number {
    return firstPassing(this.held, ({ baseOffset, records }) => baseOffset + records > offset);
  }

  private nextRegion(): void {
    const { region } = this;
    const older = this.held.find((batch) => batch.region !== region)?.region;
    this.held = this.held.filter((batch) => batch.region === region);
    this.region = older ?? Buffer.allocUnsafeSlow(this.regionBytes);
    this.used = 0;
  }
}
