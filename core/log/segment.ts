import { type File, FileSlice, type Files, FilesError } from '../ports/files.ts';
import { recordsOf } from '../protocol/record.ts';
import { BATCH_HEADER_BYTES, batchBytesAt, RecordBatch } from '../protocol/record-batch.ts';
import { WireError } from '../protocol/wire-error.ts';
import { AbortedIndex } from './aborted-index.ts';
import { type BatchSource, headerAt, isBatchStart, readBatch, scanHeaders } from './batch-scan.ts';
import {
  ABORTED_INDEX_SUFFIX,
  DELETED_SUFFIX,
  joinPath,
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  TIME_INDEX_SUFFIX,
} from './file-names.ts';
import { indexProblem } from './index-check.ts';
import type { IndexFile } from './index-file.ts';
import type { LogConfig } from './log-config.ts';
import { OffsetIndex } from './offset-index.ts';
import type { HandleHolder, SegmentHandles } from './segment-handles.ts';
import { NO_TIMESTAMP, TimeIndex, type TimestampOffset } from './time-index.ts';

/**
 * One log segment: a file of consecutive batches, and its indexes. Positions fit in an i32.
 *
 * After `append` returns, the bytes survive a process crash. After `flush` resolves, they survive a power failure. The
 * indexes may lag behind: they are complete after `seal`, and are rebuilt after an unclean shutdown.
 *
 * A segment does not assign offsets, validate batches or decide when to roll.
 */
interface BatchPosition {
  readonly position: number;
  readonly bytes: number;
  readonly baseOffset: number;
  readonly lastOffset: number;
}

/** A position between two batches. */
interface BatchBoundary {
  readonly position: number;
  /** No later batch has a lower offset. */
  readonly nextOffset: number;
}

/** The summary of a segment whose files are complete. It is enough to use the segment without reading them. */
export interface SealedSegment {
  readonly baseOffset: number;
  readonly bytes: number;
  readonly offsetIndexBytes: number;
  readonly timeIndexBytes: number;
  readonly abortedIndexBytes: number;
  readonly maxTimestamp: TimestampOffset;
  readonly bytesSinceIndexEntry: number;
}

/** A segment of at least this size may still have preallocated space from an unclean shutdown. */
const RESERVED_BEHIND_BYTES_MIN = 1024 * 1024;

export class Segment implements HandleHolder {
  readonly baseOffset: number;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  readonly abortedIndex: AbortedIndex;
  /** When this process opened or created the segment. */
  readonly createdAtMs: number;
  private readonly files: Files;
  private directory: string;
  private readonly indexIntervalBytes: number;
  /** Null while the handle is evicted (`segment-handles.ts`), and after closing. */
  private handle: File | null = null;
  private readonly handles: SegmentHandles | null;
  private bytesWithoutHandle = 0;
  private isClosed = false;
  isRecentlyUsed = true;
  private bytesSinceIndexEntry = 0;
  private maxTimestampSoFar: TimestampOffset;
  /** The max timestamp of the first batch, from which time-based rolling is measured. Undefined until it is read. */
  private firstBatchTimestamp: number | undefined;
  private suffix: string;
  /** The segment is deleted or closed, and accepts no writes. */
  private isRemoved = false;
  /** Batches changed since the last flush began. */
  private isDirty = true;
  /**
   * Space is preallocated only with log.preallocate, because on a busy disk it can block the event loop for a second.
   */
  private mayHaveReserve: boolean;

  constructor(
    files: Files,
    directory: string,
    baseOffset: number,
    config: LogConfig,
    nowMs: number,
    isFlushed = false,
    suffix = '',
    handles: SegmentHandles | null = null,
    sealed: SealedSegment | null = null,
  ) {
    this.files = files;
    this.suffix = suffix;
    this.directory = directory;
    this.baseOffset = baseOffset;
    this.createdAtMs = nowMs;
    this.isDirty = !isFlushed;
    this.indexIntervalBytes = config.indexIntervalBytes;
    this.handles = handles;
    if (sealed === null) this.handle = this.open('create');
    else this.bytesWithoutHandle = sealed.bytes;
    const indexBytes = config.segmentIndexBytes;
    const offsetPath = this.path(OFFSET_INDEX_SUFFIX);
    const timePath = this.path(TIME_INDEX_SUFFIX);
    const abortedPath = this.path(ABORTED_INDEX_SUFFIX);
    const isNew = this.size === 0;
    const found = (path: string): number | null => (isNew ? null : files.sizeOf(path));
    const offsetBytes = sealed?.offsetIndexBytes ?? found(offsetPath);
    const timeBytes = sealed?.timeIndexBytes ?? found(timePath);
    const maxTimestamp = sealed?.maxTimestamp;
    this.offsetIndex = new OffsetIndex(files, offsetPath, baseOffset, indexBytes, offsetBytes);
    this.timeIndex = new TimeIndex(files, timePath, baseOffset, indexBytes, timeBytes, maxTimestamp?.timestamp);
    this.abortedIndex = new AbortedIndex(files, abortedPath, sealed?.abortedIndexBytes ?? found(abortedPath));
    this.maxTimestampSoFar = maxTimestamp ?? this.timeIndex.last();
    this.bytesSinceIndexEntry = sealed?.bytesSinceIndexEntry ?? 0;
    this.mayHaveReserve = config.preallocate || this.size >= RESERVED_BEHIND_BYTES_MIN;
    if (isNew && config.preallocate) this.log.reserve(config.segmentBytes);
  }

  /** Valid once the segment is sealed and flushed. */
  get sealed(): SealedSegment {
    return {
      baseOffset: this.baseOffset,
      bytes: this.size,
      offsetIndexBytes: this.offsetIndex.entries.bytes,
      timeIndexBytes: this.timeIndex.entries.bytes,
      abortedIndexBytes: this.abortedIndex.entries.bytes,
      maxTimestamp: this.maxTimestampSoFar,
      bytesSinceIndexEntry: this.bytesSinceIndexEntry,
    };
  }

  private path(suffix: string): string {
    return joinPath(this.directory, offsetFileName(this.baseOffset, suffix) + this.suffix);
  }

  get file(): File {
    return this.log;
  }

  /** A source for scans that open other files. It reopens the segment if its handle is evicted between reads. */
  get reader(): BatchSource {
    const segment = this;
    return {
      path: this.path(LOG_SUFFIX),
      get size() {
        return segment.size;
      },
      readInto: (target, position) => segment.log.readInto(target, position),
    };
  }

  get size(): number {
    return this.handle === null ? this.bytesWithoutHandle : this.handle.size;
  }

  private get log(): File {
    this.isRecentlyUsed = true;
    this.handle ??= this.open('write');
    return this.handle;
  }

  private open(mode: 'create' | 'write'): File {
    const path = this.path(LOG_SUFFIX);
    if (this.isClosed) throw new FilesError('EBADF', path, 'open');
    const open = (): File => this.files.open(path, mode);
    return this.handles === null ? open() : this.handles.open(this, open);
  }

  /** The file is opened again when it is needed. */
  giveUpHandle(): File | null {
    const { handle } = this;
    if (handle !== null) this.bytesWithoutHandle = handle.size;
    this.handle = null;
    return handle;
  }

  /** The largest timestamp of a record here, −1 when none has one. */
  get maxTimestamp(): number {
    return this.maxTimestampSoFar.timestamp;
  }

  /**
   * The time from which retention.ms is measured: the max timestamp, or the file's modification time if there is none.
   */
  get retentionTimestamp(): number {
    return this.maxTimestamp >= 0 ? this.maxTimestamp : this.modifiedMs;
  }

  /** When the file was last written, possibly before a restart. */
  get modifiedMs(): number {
    return this.files.modifiedMs?.(this.path(LOG_SUFFIX)) ?? this.createdAtMs;
  }

  /** Lets a compacted segment keep the modification time of its sources. */
  setModifiedMs(modifiedMs: number): void {
    this.files.setModifiedMs?.(this.path(LOG_SUFFIX), modifiedMs);
  }

  /** Writes whole batches in one write, and updates the indexes. */
  append(records: Buffer): void {
    let position = this.log.append([records]);
    this.isDirty = true;
    for (let at = 0; at < records.length;) {
      const batch = new RecordBatch(records, at);
      const bytes = batchBytesAt(records, at);
      this.noteBatch(batch.lastOffset, batch.maxTimestamp, position, bytes);
      at += bytes;
      position += bytes;
    }
  }

  /** Updates the indexes for the batch at `position`. Used on append and when the indexes are rebuilt. */
  noteBatch(lastOffset: number, maxTimestamp: number, position: number, bytes: number): void {
    if (this.firstBatchTimestamp === undefined && position === 0) this.firstBatchTimestamp = maxTimestamp;
    if (maxTimestamp > this.maxTimestampSoFar.timestamp) {
      this.maxTimestampSoFar = { timestamp: maxTimestamp, offset: lastOffset };
    }
    if (this.bytesSinceIndexEntry > this.indexIntervalBytes && !this.offsetIndex.entries.isFull) {
      this.offsetIndex.append(lastOffset, position);
      this.noteMaxTimestamp();
      this.bytesSinceIndexEntry = 0;
    }
    this.bytesSinceIndexEntry += bytes;
  }

  private noteMaxTimestamp(): void {
    if (!this.timeIndex.entries.isFull) {
      this.timeIndex.maybeAppend(this.maxTimestampSoFar.timestamp, this.maxTimestampSoFar.offset);
    }
  }

  /** The segment's age for time-based rolling, when a batch with `timestamp` arrives at `nowMs`. */
  rollAgeMs(nowMs: number, timestamp: number): number {
    const first = this.firstTimestamp;
    return first >= 0 ? timestamp - first : nowMs - this.createdAtMs;
  }

  /** The largest timestamp of the first batch; −1 when there is none. */
  get firstTimestamp(): number {
    if (this.firstBatchTimestamp === undefined && this.size >= BATCH_HEADER_BYTES) {
      scanHeaders(this.log, 0, this.size, (batch) => {
        this.firstBatchTimestamp = batch.maxTimestamp;
        return false;
      });
    }
    return this.firstBatchTimestamp ?? NO_TIMESTAMP;
  }

  /** The indexes that have a file. The transaction index has one only after an abort. */
  get indexFiles(): IndexFile[] {
    const files = [this.offsetIndex.entries, this.timeIndex.entries];
    return this.abortedIndex.entries.isUnused ? files : [...files, this.abortedIndex.entries];
  }

  get isIndexFull(): boolean {
    return this.offsetIndex.entries.isFull || this.timeIndex.entries.isFull;
  }

  /** The batch that contains `offset`, or the first one after it. Null if there is none below `limit`. */
  findBatch(offset: number, limit = this.size): BatchPosition | null {
    return this.findBatchFrom(this.positionFor(offset), offset, limit);
  }

  /**
   * A position from which a scan reaches the batch with `offset`. The index entry is used only if the log confirms it.
   */
  positionFor(offset: number): number {
    const position = this.offsetIndex.positionFor(offset);
    return isBatchStart(this.log, position, offset) ? position : 0;
  }

  findBatchFrom(start: number, offset: number, limit = this.size): BatchPosition | null {
    let found: BatchPosition | null = null;
    scanHeaders(this.log, start, limit, (batch, position, bytes) => {
      const lastOffset = batch.lastOffset;
      if (lastOffset < offset) return true;
      found = { position, bytes, baseOffset: batch.baseOffset, lastOffset };
      return false;
    });
    return found;
  }

  /**
   * The last batch boundary at or below `position`, which must be inside the segment. Used to end a size-limited read.
   */
  batchBoundaryAtOrBelow(position: number, from: number): BatchBoundary {
    const indexed = this.offsetIndex.batchStartAtOrBelow(position);
    const header = indexed > from ? headerAt(this.log, indexed) : null;
    const isUseful = header !== null && header.baseOffset <= Number.MAX_SAFE_INTEGER;
    // Every batch larger than index.interval.bytes has an index entry, so no scan is needed.
    if (isUseful && indexed + header.bytes > position) return { position: indexed, nextOffset: header.baseOffset };
    const start = isUseful ? indexed : from;
    let boundary: BatchBoundary = { position: start, nextOffset: -1 };
    scanHeaders(this.log, start, this.size, (batch, at, bytes) => {
      boundary = { position: at, nextOffset: batch.baseOffset };
      return at + bytes <= position;
    });
    return boundary;
  }

  /** The end of the batch that begins at `position`. */
  batchEnd(position: number): BatchBoundary {
    let boundary: BatchBoundary = { position, nextOffset: -1 };
    scanHeaders(this.log, position, this.size, (batch, at, bytes) => {
      boundary = { position: at + bytes, nextOffset: batch.nextOffset };
      return false;
    });
    return boundary;
  }

  slice(position: number, length: number): FileSlice {
    return new FileSlice(this.log, position, length);
  }

  /**
   * The first record at or after `startOffset` with a timestamp of at least `timestamp`. Decodes only the batch that
   * may contain it.
   */
  findTimestamp(timestamp: number, startOffset: number): FoundRecord | null {
    const from = Math.max(this.timeIndex.offsetFor(timestamp), startOffset);
    let position = this.positionFor(from);
    for (;;) {
      let candidate: { position: number; bytes: number } | null = null;
      scanHeaders(this.log, position, this.size, (batch, at, bytes) => {
        if (batch.maxTimestamp < timestamp || batch.lastOffset < startOffset) return true;
        candidate = { position: at, bytes };
        return false;
      });
      const hit = candidate as { position: number; bytes: number } | null;
      if (hit === null) return null;
      const found = firstRecord(readBatch(this.log, hit.position, hit.bytes), timestamp, startOffset);
      if (found !== null) return found;
      position = hit.position + hit.bytes;
    }
  }

  /**
   * Reads the batches after the last index entry, so that appends can continue after a clean load. Returns the next
   * offset.
   */
  loadTail(): number {
    let next = this.baseOffset;
    const start = this.offsetIndex.lastPosition;
    scanHeaders(this.log, start, this.size, (batch) => {
      next = batch.nextOffset;
      if (batch.maxTimestamp > this.maxTimestampSoFar.timestamp) {
        this.maxTimestampSoFar = { timestamp: batch.maxTimestamp, offset: batch.lastOffset };
      }
      return true;
    });
    this.bytesSinceIndexEntry = this.size - start;
    return next;
  }

  /**
   * Removes all batches from the one that contains `offset`. Returns the new end offset, which is lower if `offset` was
   * inside a batch.
   */
  truncateTo(offset: number): number {
    const batch = this.findBatch(offset);
    this.offsetIndex.truncateTo(offset);
    this.timeIndex.truncateTo(offset);
    this.abortedIndex.truncateTo(offset);
    if (batch !== null) {
      this.log.truncate(batch.position);
      this.mayHaveReserve = false;
    }
    this.isDirty = true;
    if (this.size === 0) this.firstBatchTimestamp = undefined;
    this.maxTimestampSoFar = this.timeIndex.last();
    this.loadTail();
    return batch === null ? offset : Math.min(offset, batch.baseOffset);
  }

  /** Empties the indexes, for `noteBatch` to fill them again. */
  resetIndexes(): void {
    this.offsetIndex.entries.reset();
    this.timeIndex.clear();
    this.abortedIndex.entries.truncate(0);
    // An empty segment ignores its index files, and a power failure can keep them while it loses every batch.
    const abortedPath = this.abortedIndex.entries.path;
    if (this.size === 0 && this.files.exists(abortedPath)) this.files.remove(abortedPath);
    this.maxTimestampSoFar = { timestamp: NO_TIMESTAMP, offset: this.baseOffset };
    this.firstBatchTimestamp = undefined;
    this.bytesSinceIndexEntry = 0;
  }

  /**
   * Finishes the segment: appends the final time index entry, writes both indexes, and releases unused preallocated
   * space.
   */
  seal(): void {
    if (this.mayHaveReserve) this.log.trim();
    this.mayHaveReserve = false;
    this.noteMaxTimestamp();
    for (const entries of this.indexFiles) entries.release();
  }

  /**
   * Flushes only the log file. That suffices for the active segment, whose indexes are rebuilt after an unclean
   * shutdown.
   */
  async flushLog(): Promise<void> {
    if (this.isRemoved || !this.isDirty) return;
    this.isDirty = false;
    try {
      await this.log.flush();
    } catch (error) {
      this.isDirty = true;
      throw error;
    }
  }

  /** Flushes the log file and the indexes. */
  async flush(): Promise<void> {
    await this.flushLog();
    for (const entries of this.indexFiles) {
      if (this.isRemoved) return;
      await entries.flush();
      entries.close();
    }
  }

  /** Closes the files. Without a prior `seal`, buffered index entries are lost and rebuilt at the next startup. */
  close(): void {
    this.isRemoved = true;
    this.isClosed = true;
    this.handles?.forget(this);
    this.giveUpHandle()?.close();
    this.offsetIndex.entries.close();
    this.timeIndex.entries.close();
    this.abortedIndex.entries.close();
  }

  /** Renames all files to `.deleted`. Readers that hold the file open are not affected. */
  markDeleted(): void {
    this.isRemoved = true;
    this.changeSuffix(DELETED_SUFFIX);
  }

  /** Renames all files, the log file first. Used to go from `.cleaned` through `.swap` to the final names. */
  changeSuffix(suffix: string): void {
    const before = this.path(LOG_SUFFIX);
    this.suffix = suffix;
    this.files.rename(before, this.path(LOG_SUFFIX));
    this.offsetIndex.entries.rename(this.path(OFFSET_INDEX_SUFFIX));
    this.timeIndex.entries.rename(this.path(TIME_INDEX_SUFFIX));
    this.abortedIndex.entries.rename(this.path(ABORTED_INDEX_SUFFIX));
  }

  /** Updates the paths after the directory was renamed. */
  moveTo(directory: string): void {
    this.directory = directory;
    this.offsetIndex.entries.movedTo(this.path(OFFSET_INDEX_SUFFIX));
    this.timeIndex.entries.movedTo(this.path(TIME_INDEX_SUFFIX));
    this.abortedIndex.entries.movedTo(this.path(ABORTED_INDEX_SUFFIX));
  }

  remove(): void {
    this.close();
    for (const suffix of [LOG_SUFFIX, OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, ABORTED_INDEX_SUFFIX]) {
      this.files.remove(this.path(suffix));
    }
  }

  /** Call this right after opening. Returns why the indexes must be rebuilt, or null. */
  checkIndexes(atShutdown?: SealedSegment): string | null {
    return indexProblem(this, atShutdown?.abortedIndexBytes);
  }

  /** Closes the index files. Unwritten entries stay in memory. */
  closeIndexes(): void {
    for (const { entries } of [this.offsetIndex, this.timeIndex, this.abortedIndex]) entries.close();
  }
}

export interface FoundRecord {
  readonly offset: number;
  readonly timestamp: number;
  readonly leaderEpoch: number;
}

/** If the batch cannot be decompressed, the result comes from its header. */
function firstRecord(batch: RecordBatch, timestamp: number, startOffset: number): FoundRecord | null {
  const leaderEpoch = batch.partitionLeaderEpoch;
  try {
    for (const record of recordsOf(batch)) {
      if (record.timestamp >= timestamp && record.offset >= startOffset) {
        return { offset: record.offset, timestamp: record.timestamp, leaderEpoch };
      }
    }
    return null;
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    return { offset: Math.max(batch.baseOffset, startOffset), timestamp: batch.maxTimestamp, leaderEpoch };
  }
}
