import type { Files } from '../ports/files.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { recordsOf } from '../protocol/record.ts';
import type { RecordBatch } from '../protocol/record-batch.ts';
import type { AbortedTransaction } from './aborted-index.ts';
import { type Appended, type AppendOrigin, appended, type Rejected, rejected } from './append-result.ts';
import { joinPath, offsetFileName, offsetOfFileName, SNAPSHOT_SUFFIX } from './file-names.ts';
import {
  type ClosedProducer,
  isInSequence,
  NO_PRODUCER_EPOCH,
  PRODUCER_EPOCH_MAX,
  type ProducerBatch,
  ProducerEntry,
} from './producer-entry.ts';
import { decodeSnapshot, encodeSnapshot } from './producer-snapshot.ts';
import { ProducerVerifications } from './producer-verifications.ts';

/**
 * The state of a partition's idempotent and transactional producers. It detects duplicates and sequence gaps, and
 * tracks open transactions for the last stable offset.
 *
 * Invariant: the state reflects the log up to `endOffset`. It can be rebuilt from the batches alone, and snapshots only
 * make that faster. `check` has no side effects. `update` is called once per batch, in order, after the batch is
 * written.
 */
const CONTROL_ABORT = 0;
const CONTROL_COMMIT = 1;

/** A transaction whose commit or abort marker has been written. */
type CompletedTransaction = Omit<AbortedTransaction, 'lastStableOffset'>;

export class ProducerState {
  readonly entries = new Map<number, ProducerEntry>();
  readonly verifications = new ProducerVerifications();
  /** Producer id → first offset. Insertion order is offset order. */
  private readonly openTransactions = new Map<number, number>();
  /** Completed transactions whose markers are not yet below the high watermark, so they are still unstable. */
  private unreplicated: CompletedTransaction[] = [];
  private readonly files: Files;
  private directory: string;
  /** The next offset to be applied. */
  endOffset = 0;
  private snapshotOffset = -1;

  constructor(files: Files, directory: string) {
    this.files = files;
    this.directory = directory;
  }

  /** Updates the path after the directory was renamed. */
  moveTo(directory: string): void {
    this.directory = directory;
  }

  /** Returns null if the batch may be appended. For a duplicate, returns the result of the original append. */
  check(batch: RecordBatch, origin: AppendOrigin): Rejected | Appended | null {
    const producerId = batch.producerId;
    const entry = this.entries.get(producerId);
    if (batch.isControl) return entry === undefined ? null : this.checkMarker(batch, entry, origin);
    if (entry === undefined) return origin === 'client' ? this.checkFirst(batch) : null;
    if (origin === 'client') {
      const duplicate = entry.findDuplicate(batch);
      if (duplicate !== null) return earlierCopy(duplicate);
    }
    const epoch = batch.producerEpoch;
    if (epoch < entry.producerEpoch) return staleEpoch(batch, entry);
    if (origin === 'client') {
      const early = this.checkFirst(batch, entry);
      if (early !== null) return early;
      const sequence = batch.baseSequence;
      if (epoch !== entry.producerEpoch) {
        if (sequence !== 0 && entry.producerEpoch !== NO_PRODUCER_EPOCH) {
          return outOfOrder(batch, `a new epoch must start at sequence 0, not ${sequence}`);
        }
      } else if (!isInSequence(entry.lastSequence, sequence)) {
        return outOfOrder(batch, `sequence ${sequence} does not follow ${entry.lastSequence}`);
      }
    }
    if (entry.currentTxnFirstOffset !== null && !batch.isTransactional) {
      return rejected(
        ErrorCode.INVALID_TXN_STATE,
        `Producer ${producerId} sent a non-transactional batch while its transaction, started at offset ${entry.currentTxnFirstOffset}, is open.`,
      );
    }
    return null;
  }

  /**
   * Validates the first batch of a transaction when the producer has no batches here, or a lower sequence is still
   * being verified. An unknown producer may start at any sequence, because its state may have expired. In transaction
   * version 2 every transaction has a new epoch, and must start at 0.
   */
  private checkFirst(batch: RecordBatch, entry?: ProducerEntry): Rejected | null {
    const verification = this.verifications.of(batch.producerId);
    if (verification === undefined || !batch.isTransactional) return null;
    const sequence = batch.baseSequence;
    if (verification.raisesEpoch && sequence !== 0 && (entry === undefined || entry.batches.length === 0)) {
      return outOfOrder(batch, `its first batch must start at sequence 0, not ${sequence}`);
    }
    if (sequence > verification.lowestSequence) {
      return outOfOrder(batch, `sequence ${sequence} is lower than ${verification.lowestSequence}`);
    }
    return null;
  }

  /**
   * A version 2 marker must bump the epoch. One that does not is late, and would end the producer's next transaction.
   * If no transaction is open, the same marker may be repeated, because its response may have been lost. The maximum
   * epoch cannot be bumped.
   */
  private checkMarker(batch: RecordBatch, entry: ProducerEntry, origin: AppendOrigin): Rejected | null {
    const epoch = batch.producerEpoch;
    if (epoch < entry.producerEpoch) return staleEpoch(batch, entry);
    const isRaised = epoch > entry.producerEpoch || epoch === PRODUCER_EPOCH_MAX;
    if (origin === 'coordinatorV2' && !isRaised && entry.currentTxnFirstOffset !== null)
      return staleEpoch(batch, entry);
    const marker = readMarker(batch);
    if (marker !== null && marker.coordinatorEpoch < entry.coordinatorEpoch) {
      return rejected(
        ErrorCode.TRANSACTION_COORDINATOR_FENCED,
        `The marker's coordinator epoch ${marker.coordinatorEpoch} is below ${entry.coordinatorEpoch}.`,
      );
    }
    return null;
  }

  /** Applies a written batch. Returns the transaction that it aborted, for the transaction index, or null. */
  update(batch: RecordBatch): AbortedTransaction | null {
    this.endOffset = batch.nextOffset;
    const producerId = batch.producerId;
    if (producerId < 0) return null;
    this.verifications.noteWritten(batch);
    let entry = this.entries.get(producerId);
    if (entry === undefined) {
      entry = new ProducerEntry(producerId, batch.producerEpoch);
      this.entries.set(producerId, entry);
    }
    if (batch.isControl) return this.updateFromMarker(batch, entry);
    entry.setEpoch(batch.producerEpoch);
    entry.addBatch({
      baseSequence: batch.baseSequence,
      lastSequence: batch.lastSequence,
      lastOffset: batch.lastOffset,
      offsetDelta: batch.lastOffsetDelta,
      timestamp: batch.maxTimestamp,
    });
    if (batch.isTransactional && entry.currentTxnFirstOffset === null) {
      entry.currentTxnFirstOffset = batch.baseOffset;
      this.openTransactions.set(producerId, batch.baseOffset);
    }
    return null;
  }

  private updateFromMarker(batch: RecordBatch, entry: ProducerEntry): AbortedTransaction | null {
    const marker = readMarker(batch);
    if (marker === null) return null;
    const firstOffset = entry.currentTxnFirstOffset;
    entry.setEpoch(batch.producerEpoch);
    entry.coordinatorEpoch = marker.coordinatorEpoch;
    entry.lastTimestamp = batch.maxTimestamp;
    entry.currentTxnFirstOffset = null;
    if (firstOffset === null) return null;
    this.openTransactions.delete(entry.producerId);
    const completed = { producerId: entry.producerId, firstOffset, lastOffset: batch.lastOffset };
    this.unreplicated.push(completed);
    // The last stable offset once the high watermark passes the marker.
    return marker.isAborted ? { ...completed, lastStableOffset: this.firstOpenOffset ?? batch.nextOffset } : null;
  }

  /** Whether the producer has an open transaction here, so that its next write needs no verification. */
  isInTransaction(producerId: number, producerEpoch: number): boolean {
    const entry = this.entries.get(producerId);
    return entry !== undefined && entry.producerEpoch === producerEpoch && entry.currentTxnFirstOffset !== null;
  }

  /** Whether this log has seen a later epoch of the producer. */
  isFenced(producerId: number, producerEpoch: number): boolean {
    return producerEpoch < (this.entries.get(producerId)?.producerEpoch ?? NO_PRODUCER_EPOCH);
  }

  /** The first offset of the oldest open transaction; null when none is open. */
  get firstOpenOffset(): number | null {
    for (const firstOffset of this.openTransactions.values()) return firstOffset;
    return null;
  }

  /** The first offset of a transaction that is open or not yet replicated, or null. */
  get firstUnstableOffset(): number | null {
    let first = this.firstOpenOffset;
    for (const completed of this.unreplicated) {
      if (first === null || completed.firstOffset < first) first = completed.firstOffset;
    }
    return first;
  }

  onHighWatermark(highWatermark: number): void {
    if (this.unreplicated.length === 0) return;
    this.unreplicated = this.unreplicated.filter((completed) => completed.lastOffset >= highWatermark);
  }

  /** Removes producers that have no open transaction and have been idle for `expirationMs`. */
  removeExpired(nowMs: number, expirationMs: number): void {
    for (const [producerId, entry] of this.entries) {
      if (entry.currentTxnFirstOffset === null && nowMs - entry.lastTimestamp >= expirationMs) {
        this.entries.delete(producerId);
      }
    }
    this.verifications.removeExpired(nowMs, expirationMs);
  }

  private clear(): void {
    this.entries.clear();
    this.openTransactions.clear();
    this.unreplicated = [];
  }

  /** Resets to the state of an empty log that starts at `offset`. */
  reset(offset: number): void {
    this.clear();
    this.removeSnapshots(() => true);
    this.snapshotOffset = -1;
    this.endOffset = offset;
  }

  /**
   * Loads the latest valid snapshot at or below `endOffset`, or resets to an empty state at `logStartOffset`. Deletes
   * snapshots above `logEndOffset`, which describe truncated data. The caller then replays the log from
   * `this.endOffset`. `snapshots` lists the snapshot offsets in ascending order, if the caller has them.
   */
  load(
    logStartOffset: number,
    endOffset: number,
    logEndOffset: number = endOffset,
    snapshots: readonly number[] = this.snapshotOffsets(),
  ): void {
    const { unreplicated } = this;
    this.clear();
    this.endOffset = logStartOffset;
    this.snapshotOffset = -1;
    for (const offset of snapshots.toReversed()) {
      if (offset > logEndOffset) this.files.remove(this.snapshotPath(offset));
      if (offset > endOffset) continue;
      const entries = offset === 0 ? [] : this.readSnapshot(offset);
      if (entries === null) {
        this.files.remove(this.snapshotPath(offset));
        continue;
      }
      this.take(entries);
      this.endOffset = Math.max(offset, logStartOffset);
      this.snapshotOffset = offset;
      // Snapshots omit completed transactions above the high watermark, so keep those that survive a truncation.
      this.unreplicated = unreplicated.filter((completed) => completed.lastOffset < this.endOffset);
      return;
    }
  }

  /**
   * Replaces the state with the snapshot at `offset`. Returns false, and changes nothing, if it is missing or corrupt.
   */
  loadSnapshot(offset: number): boolean {
    const entries = this.files.exists(this.snapshotPath(offset)) ? this.readSnapshot(offset) : null;
    if (entries === null) return false;
    this.clear();
    this.take(entries);
    this.endOffset = offset;
    this.snapshotOffset = offset;
    return true;
  }

  /** Restores the state from the clean shutdown file. A matching snapshot exists at the log end offset. */
  restore(closed: readonly ClosedProducer[], logEndOffset: number): void {
    this.take(closed.map(ProducerEntry.from));
    this.endOffset = logEndOffset;
    this.snapshotOffset = logEndOffset;
  }

  private take(entries: readonly ProducerEntry[]): void {
    const open: ProducerEntry[] = [];
    for (const entry of entries) {
      this.entries.set(entry.producerId, entry);
      if (entry.currentTxnFirstOffset !== null) open.push(entry);
    }
    open.sort((a, b) => a.currentTxnFirstOffset! - b.currentTxnFirstOffset!);
    for (const entry of open) this.openTransactions.set(entry.producerId, entry.currentTxnFirstOffset!);
  }

  /**
   * Writes a snapshot at `endOffset` unless one exists. An empty log gets none, which saves I/O on thousands of empty
   * partitions.
   */
  takeSnapshot(): void {
    if (this.endOffset === 0 || this.snapshotOffset === this.endOffset) return;
    const file = this.files.open(this.snapshotPath(this.endOffset), 'create');
    try {
      if (file.size > 0) file.truncate(0);
      file.append([encodeSnapshot(this.entries.values(), this.entries.size)]);
    } finally {
      file.close();
    }
    this.snapshotOffset = this.endOffset;
  }

  /** Writes the shutdown snapshot and deletes the previous one, unless that is at a segment boundary. */
  takeLastSnapshot(isSegmentStart: (offset: number) => boolean): void {
    const before = this.snapshotOffset;
    this.takeSnapshot();
    if (before > 0 && before !== this.snapshotOffset && !isSegmentStart(before))
      this.files.remove(this.snapshotPath(before));
  }

  /** Removes the snapshots for whose offset `isObsolete` holds. */
  removeSnapshots(isObsolete: (offset: number) => boolean): void {
    for (const offset of this.snapshotOffsets()) {
      if (isObsolete(offset)) this.files.remove(this.snapshotPath(offset));
    }
  }

  /** In ascending order. */
  snapshotOffsets(): number[] {
    const offsets: number[] = [];
    for (const entry of this.files.list(this.directory)) {
      const offset = offsetOfFileName(entry.name, SNAPSHOT_SUFFIX);
      if (offset !== null) offsets.push(offset);
    }
    return offsets.sort((a, b) => a - b);
  }

  private readSnapshot(offset: number): ProducerEntry[] | null {
    const file = this.files.open(this.snapshotPath(offset), 'read');
    try {
      const buffer = Buffer.allocUnsafe(file.size);
      const read = file.readInto(buffer, 0);
      return decodeSnapshot(buffer.subarray(0, read));
    } finally {
      file.close();
    }
  }

  private snapshotPath(offset: number): string {
    return joinPath(this.directory, offsetFileName(offset, SNAPSHOT_SUFFIX));
  }
}

/** As in Kafka, the timestamp is that of the original batch, whatever the timestamp type. */
function earlierCopy({ lastOffset, offsetDelta, timestamp }: ProducerBatch): Appended {
  return appended(lastOffset - offsetDelta, lastOffset, timestamp, true);
}

function staleEpoch(batch: RecordBatch, entry: ProducerEntry): Rejected {
  return rejected(
    ErrorCode.INVALID_PRODUCER_EPOCH,
    `Producer ${entry.producerId} wrote with epoch ${batch.producerEpoch}; the current one is ${entry.producerEpoch}.`,
  );
}

function outOfOrder(batch: RecordBatch, problem: string): Rejected {
  return rejected(
    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    `Producer ${batch.producerId}, epoch ${batch.producerEpoch}: ${problem}.`,
  );
}

/**
 * Parses a transaction marker, or returns null for another control record. Key: version i16, type i16. Value: version
 * i16, coordinatorEpoch i32.
 */
function readMarker(batch: RecordBatch): { readonly isAborted: boolean; readonly coordinatorEpoch: number } | null {
  for (const record of recordsOf(batch)) {
    if (record.key === null || record.key.length < 4) return null;
    const type = record.key.readInt16BE(2);
    if (type !== CONTROL_ABORT && type !== CONTROL_COMMIT) return null;
    const coordinatorEpoch = record.value !== null && record.value.length >= 6 ? record.value.readInt32BE(2) : -1;
    return { isAborted: type === CONTROL_ABORT, coordinatorEpoch };
  }
  return null;
}
