import type { Clock } from '../ports/clock.ts';
import { type Files, FilesError } from '../ports/files.ts';
import type { Random } from '../ports/random.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { batchesIn, type RecordBatch } from '../protocol/record-batch.ts';
import { messageOf } from '../support/errors.ts';
import type { AbortedTransaction } from './aborted-index.ts';
import { type AppendOrigin, type AppendResult, appended, type Rejected, rejected } from './append-result.ts';
import { validateBatch } from './append-validation.ts';
import { diskSemaphoresOf } from './disk-semaphore.ts';
import { followerBatches } from './follower-batches.ts';
import { LeaderEpochs } from './leader-epochs.ts';
import { isCompacted, type LogConfig } from './log-config.ts';
import { LogFlush } from './log-flush.ts';
import { openLog, unopenedLog } from './log-opening.ts';
import type { LogOptions, ReadOptions, ReadResult } from './log-options.ts';
import { ProducerState } from './producer-state.ts';
import { replayProducers } from './recovery.ts';
import { countOutdated } from './retention.ts';
import type { FoundRecord, Segment } from './segment.ts';
import { SegmentFiles } from './segment-files.ts';
import { SegmentList } from './segment-list.ts';
import { drawRollJitterMs, type Incoming, isRollDue } from './segment-rolling.ts';

/**
 * A partition's log: a list of segments in offset order. The last one is the active segment.
 *
 * Invariant: logStartOffset ≤ lastStableOffset ≤ highWatermark ≤ logEndOffset, and offsets increase across segments.
 *
 * Append and read are synchronous (see `Files`), so the partition needs no locks. After `append` returns, the batch
 * survives a process crash. After `flush` resolves, it survives a power failure.
 *
 * A disk error takes the log offline, and every later call returns KAFKA_STORAGE_ERROR. A log that cannot be read at
 * startup is left untouched, never recreated empty.
 *
 * Leadership and the high watermark are managed in `replica/`. Retention and flush timers are in `log-manager.ts`.
 */
export class Log {
  readonly topic: string;
  readonly partition: number;
  readonly producers: ProducerState;
  readonly epochs: LeaderEpochs;
  /** Replaced when the topic's config changes. Takes effect at the next append. */
  config: LogConfig;
  private readonly files: Files;
  private readonly clock: Clock;
  private readonly random: Random;
  private readonly onProblem: (message: string) => void;
  private readonly onTruncated: () => Promise<void> | void;
  /** Resolves when the recovery point of the last truncation is checkpointed. */
  private checkpointed: Promise<void> = Promise.resolve();
  private readonly onOffline: (log: Log, reason: string) => void;
  private readonly segmentFiles: SegmentFiles;
  private readonly list: SegmentList;
  private readonly flushed: LogFlush;
  private startOffset: number;
  private endOffset: number;
  private watermark: number;
  private rollJitterMs: number;
  private offlineReason: string | null = null;
  /** The log's files are closed. */
  isClosed = false;
  /** A compaction pass is running, so retention is paused. */
  isBeingCleaned = false;
  /**
   * Recovery truncated the log. Flush it before appending, or a power failure could restore the old data after the new.
   */
  readonly wasCut: boolean;
  /** The number of truncations. A change means that data read earlier may be stale. */
  truncationCount = 0;

  /** Opens the log, and recovers it if it was not closed cleanly. */
  constructor(options: LogOptions) {
    const { files, clock, random, directory, closed, onProblem } = options;
    this.topic = options.topic;
    this.partition = options.partition;
    this.offlineReason = options.offlineReason ?? null;
    this.config = options.config;
    this.files = files;
    this.clock = clock;
    this.random = random;
    // Assigned directly, the function would keep this log in memory until a full GC (`ports/README.md`).
    const report = (message: string): void => onProblem(`${this.directory}: ${message}`);
    this.onProblem = report;
    this.onTruncated = options.onTruncated ?? (() => {});
    this.onOffline = options.onOffline ?? (() => {});
    this.segmentFiles = new SegmentFiles(files, clock, options.handles ?? null, directory, this.onProblem);
    this.epochs = new LeaderEpochs(files, directory, (error) => this.goOffline(error), closed?.epochs);
    this.producers = new ProducerState(files, directory);
    const opened =
      this.offlineReason === null
        ? openLog(options, this.epochs, this.producers, clock.now(), this.onProblem)
        : unopenedLog(options);
    if (opened.failure !== null) this.goOffline(opened.failure);
    this.list = new SegmentList(opened.segments);
    this.startOffset = opened.logStartOffset;
    this.endOffset = opened.logEndOffset;
    this.watermark = opened.highWatermark;
    this.wasCut = opened.wasCut;
    // The metadata log never queues behind other logs for a flush.
    const turns = options.handles === undefined ? null : diskSemaphoresOf(files).logs;
    this.flushed = new LogFlush(files, clock, this, opened.flushed, (error) => this.goOffline(error), turns);
    this.producers.onHighWatermark(this.watermark);
    this.rollJitterMs = drawRollJitterMs(this.config, random);
  }

  /** The partition directory. It changes with `moveTo`. */
  get directory(): string {
    return this.segmentFiles.directory;
  }

  get logStartOffset(): number {
    return this.startOffset;
  }

  /** The offset of the next record to be appended. */
  get logEndOffset(): number {
    return this.endOffset;
  }

  get highWatermark(): number {
    return this.watermark;
  }

  /** The exclusive upper bound for read_committed consumers. */
  get lastStableOffset(): number {
    const unstable = this.producers.firstUnstableOffset;
    return unstable === null ? this.watermark : Math.max(this.startOffset, Math.min(unstable, this.watermark));
  }

  /** Everything below this offset is durable. */
  get recoveryPoint(): number {
    return this.flushed.recoveryPoint;
  }

  /** Monotonic time at which the last flush began, for flush.ms. */
  get lastFlushMs(): number {
    return this.flushed.lastFlushMs;
  }

  get segments(): readonly Segment[] {
    return this.list.all;
  }

  get size(): number {
    return this.list.bytes;
  }

  /** Why the log is offline, or null while it is online. */
  get offline(): string | null {
    return this.offlineReason;
  }

  /** Sets the high watermark, clamped to the log's bounds. Returns true if it changed. */
  updateHighWatermark(offset: number): boolean {
    const next = Math.min(Math.max(offset, this.startOffset), this.endOffset);
    if (next === this.watermark) return false;
    this.watermark = next;
    this.producers.onHighWatermark(next);
    return true;
  }

  /**
   * Appends one batch as leader. It validates the batch, writes the base offset and leader epoch into `records` in
   * place, and writes it to the segment. `records` is not retained.
   */
  append(records: Buffer, leaderEpoch: number, origin: AppendOrigin = 'client'): AppendResult {
    if (this.offlineReason !== null) return this.storageError();
    const nowMs = this.clock.now();
    const valid = validateBatch(records, origin, this.config, nowMs);
    if (valid.kind === 'rejected') return valid;
    const { batch, logAppendTimeMs } = valid;
    if (batch.hasProducerId) {
      const answer = this.producers.check(batch, origin);
      if (answer !== null) return answer;
    }
    const firstOffset = this.endOffset;
    batch.baseOffset = firstOffset;
    batch.partitionLeaderEpoch = leaderEpoch;
    const lastOffset = batch.lastOffset;
    const incoming = { bytes: batch.bytes, lastOffset, timestamp: batch.maxTimestamp };
    const failed = this.write(batch.view, incoming, nowMs, (segment) => this.noteAppended(segment, batch));
    return failed ?? appended(firstOffset, lastOffset, logAppendTimeMs, false);
  }

  /**
   * Appends batches that already have offsets and epochs, as fetched from the leader. CRCs are checked.
   *
   * The batches must start at or after the log end offset. Only an empty log accepts a first batch that starts earlier
   * and contains that offset, because the leader's log start offset may be inside a batch. A truncated final batch, and
   * batches with an epoch above the leader's, are dropped.
   */
  appendAsFollower(records: Buffer, leaderEpochMax = Number.MAX_SAFE_INTEGER): AppendResult {
    if (this.offlineReason !== null) return this.storageError();
    const found = followerBatches(records, leaderEpochMax);
    if (found.kind === 'rejected') return found;
    const { bytes, firstOffset } = found;
    if (bytes > 0) {
      if (firstOffset < this.endOffset) {
        if (this.startOffset !== this.endOffset || found.firstLastOffset < this.endOffset) {
          const message = `The batch at offset ${firstOffset} is below the log end offset ${this.endOffset}.`;
          return rejected(ErrorCode.UNKNOWN_SERVER_ERROR, message);
        }
        this.truncateFully(firstOffset);
        if (this.endOffset !== firstOffset) return this.storageError();
      }
      const whole = records.subarray(0, bytes);
      const incoming = { bytes, lastOffset: found.nextOffset - 1, timestamp: found.maxTimestamp };
      const failed = this.write(whole, incoming, this.clock.now(), (segment) => {
        for (const batch of batchesIn(whole)) this.noteAppended(segment, batch);
      });
      if (failed !== null) return failed;
    }
    return appended(firstOffset, this.endOffset - 1, -1, false);
  }

  private write(bytes: Buffer, incoming: Incoming, nowMs: number, note: (segment: Segment) => void): Rejected | null {
    try {
      const { active } = this.list;
      const segment = isRollDue(active, incoming, this.config, this.rollJitterMs, nowMs) ? this.roll() : active;
      segment.append(bytes);
      note(segment);
      return null;
    } catch (error) {
      return this.refused(error);
    }
  }

  private noteAppended(segment: Segment, batch: RecordBatch): void {
    this.endOffset = batch.nextOffset;
    this.epochs.assign(batch.partitionLeaderEpoch, batch.baseOffset);
    const aborted = this.producers.update(batch);
    if (aborted !== null) segment.abortedIndex.append(aborted);
  }

  /** Seals the active segment and starts a new one at the log end offset. */
  roll(): Segment {
    const sealed = this.list.active;
    if (sealed.size === 0 && sealed.baseOffset === this.endOffset) return sealed;
    sealed.seal();
    this.producers.takeSnapshot();
    const segment = this.segmentFiles.make(this.endOffset, this.config);
    this.list.add(segment);
    this.flushed.folderChanged();
    this.rollJitterMs = drawRollJitterMs(this.config, this.random);
    this.flushed.sealed(sealed);
    this.flushed.flushRolled().catch(() => {}); // A failure took the log offline and was reported.
    return segment;
  }

  /** Reads from the batch that contains `startOffset`. */
  read(startOffset: number, options: ReadOptions): ReadResult {
    if (this.offlineReason !== null) return this.storageError();
    if (startOffset < this.startOffset || startOffset > this.endOffset) {
      return rejected(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        `Offset ${startOffset} is not within [${this.startOffset}, ${this.endOffset}].`,
      );
    }
    try {
      return this.list.read(startOffset, this.endOffset, options);
    } catch (error) {
      return this.refused(error);
    }
  }

  /** The aborted transactions that overlap [startOffset, endOffset), for a read_committed fetch. */
  abortedTransactions(startOffset: number, endOffset: number): AbortedTransaction[] {
    return this.list.abortedTransactions(startOffset, endOffset);
  }

  /** The first record whose timestamp is `timestamp` or later; null when there is none. */
  offsetForTimestamp(timestamp: number): FoundRecord | null {
    return this.list.findTimestamp(timestamp, this.startOffset);
  }

  /** The record with the largest timestamp (the first of several); null when the log has none. */
  maxTimestampRecord(): FoundRecord | null {
    const { maxTimestamp } = this.list;
    return maxTimestamp < 0 ? null : this.offsetForTimestamp(maxTimestamp);
  }

  /** Advances the log start offset for DeleteRecords. Whole segments are deleted at the next retention check. */
  deleteRecordsBefore(offset: number): Rejected | null {
    if (this.offlineReason !== null) return this.storageError();
    if (offset > this.watermark || offset < 0) {
      return rejected(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        `Records before ${offset} cannot be deleted: the high watermark is ${this.watermark}.`,
      );
    }
    if (offset > this.startOffset) this.raiseStart(offset);
    return null;
  }

  /** Advances a follower's log start offset to the leader's. Raises the high watermark too if it is lower. */
  raiseStart(offset: number): void {
    this.startOffset = Math.min(Math.max(this.startOffset, offset), this.endOffset);
    if (this.watermark < this.startOffset) this.updateHighWatermark(this.startOffset);
    this.epochs.truncateFromStart(this.startOffset);
  }

  /**
   * A multi-file change is not started during a file descriptor shortage, because it could fail halfway. The caller
   * sees no change and retries.
   */
  private get mayChangeFiles(): boolean {
    return this.offlineReason === null && this.files.hasRoom?.() !== false;
  }

  /**
   * Removes all batches from the one that contains `offset`. A disk error takes the log offline. Does nothing during a
   * file descriptor shortage.
   */
  truncateTo(offset: number): void {
    if (!this.mayChangeFiles) return;
    // Remove an empty epoch even if no batch is truncated, because the new leader's history does not have it.
    if (offset >= this.endOffset) return this.epochs.truncateFromEnd(this.endOffset);
    if (offset < this.startOffset || offset < this.list.first.baseOffset) return this.truncateFully(offset);
    this.guarded(() => {
      this.discard(this.list.remove(this.list.indexFor(offset) + 1));
      const endOffset = this.list.active.truncateTo(offset);
      // The batch also held records below the log start offset, so no readable record remains.
      if (endOffset < this.startOffset) return this.empty(this.startOffset);
      this.endOffset = endOffset;
      replayProducers(this.producers, this.list.all, this.startOffset, this.endOffset, new Set());
      this.afterTruncation();
    });
  }

  /** Deletes all records and restarts the log at `offset`. Fails in the same ways as `truncateTo`. */
  truncateFully(offset: number): void {
    if (this.mayChangeFiles) this.guarded(() => this.empty(offset));
  }

  private empty(offset: number): void {
    this.discard(this.list.remove(0));
    this.list.add(this.segmentFiles.make(offset, this.config));
    this.startOffset = offset;
    this.endOffset = offset;
    this.epochs.clear();
    this.producers.reset(offset);
    this.afterTruncation();
  }

  private afterTruncation(): void {
    this.flushed.folderChanged();
    this.truncationCount++;
    this.epochs.truncateFromEnd(this.endOffset);
    this.flushed.truncatedTo(this.endOffset);
    this.watermark = Math.min(Math.max(this.watermark, this.startOffset), this.endOffset);
    this.producers.onHighWatermark(this.watermark);
    this.checkpointed = this.onTruncated() ?? Promise.resolve();
  }

  /**
   * Resolves when the last truncation and the lowered recovery point are durable. Rejects if the disk fails.
   *
   * Wait for this before appending. Otherwise a power failure could leave new records below the old recovery point,
   * where recovery does not check them, or restore truncated data after them.
   */
  async truncationSettled(): Promise<void> {
    await Promise.all([this.flush(), this.checkpointed]);
  }

  /** A truncation that fails halfway takes the log offline. */
  private guarded(action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!(error instanceof FilesError)) throw error;
      this.goOffline(error);
    }
  }

  /**
   * Deletes segments by retention.ms, retention.bytes and the log start offset, never beyond the high watermark.
   * Returns their number.
   */
  applyRetention(): number {
    if (!this.mayChangeFiles || this.isBeingCleaned) return 0;
    const { all } = this.list;
    const count = countOutdated(all, this.config, this, this.clock.now());
    if (count === 0 || (count === all.length && !this.hasRolled())) return 0;
    this.guarded(() => this.discard(this.list.remove(0, count)));
    if (this.offlineReason !== null) return 0;
    const first = this.list.first.baseOffset;
    this.raiseStart(first);
    this.producers.removeSnapshots((offset) => offset < first);
    return count;
  }

  private hasRolled(): boolean {
    try {
      this.roll();
      return true;
    } catch (error) {
      this.refused(error);
      return false;
    }
  }

  /** Creates a `.cleaned` segment for the cleaner. It is not part of the log, and the next startup deletes it. */
  newCleanedSegment(baseOffset: number, createdAtMs: number): Segment {
    this.flushed.folderChanged();
    return this.segmentFiles.makeCleaned(baseOffset, createdAtMs, this.config);
  }

  /**
   * Replaces `replaced` with `cleaned`, whose files must be durable under `.swap` names. After a crash, recovery
   * completes the swap. Returns false if the replaced segments are no longer in the log.
   */
  replaceSegments(cleaned: Segment, replaced: readonly Segment[]): boolean {
    if (this.offlineReason !== null || !this.list.hasSealed(replaced)) return false;
    this.flushed.folderChanged();
    try {
      this.discard(replaced);
      cleaned.changeSuffix('');
      // Producer snapshots are kept only at segment boundaries.
      const gone = new Set(replaced.slice(1).map((segment) => segment.baseOffset));
      if (gone.size > 0) this.producers.removeSnapshots((offset) => gone.has(offset));
    } catch (error) {
      this.goOffline(error);
      return false;
    }
    this.list.replace(replaced, cleaned);
    return true;
  }

  private discard(segments: readonly Segment[]): void {
    if (segments.length === 0) return;
    this.flushed.gone(new Set(segments));
    this.segmentFiles.discard(segments, this.config.fileDeleteDelayMs);
  }

  /**
   * Returns the flush that flush.messages requires before the append is acknowledged, or null if none is due. Appends
   * that arrive during an fsync share the next one.
   */
  flushAfterAppend(): Promise<void> | null {
    return this.flushed.unflushedCount >= this.config.flushMessages ? this.flush() : null;
  }

  /** Makes all earlier appends durable. If the disk fails, it rejects and the log goes offline. */
  flush(): Promise<void> {
    return this.flushed.flush();
  }

  /** Makes file creations, renames and deletions durable. */
  flushFolder(): Promise<void> {
    return this.flushed.flushFolder();
  }

  /** Closes the log cleanly. Indexes and producer state are made durable, so the next startup needs no recovery. */
  async close(): Promise<void> {
    if (this.isClosed) return;
    if (this.offlineReason === null) {
      this.list.active.seal();
      this.producers.takeLastSnapshot((offset) => this.list.all.some(({ baseOffset }) => baseOffset === offset));
      this.flushed.sealed(this.list.active);
      await this.flush();
    }
    this.closeFiles();
  }

  /** Closes all files immediately. Used before the directory is deleted, and after a disk failure. */
  closeFiles(): void {
    this.isClosed = true;
    this.offlineReason ??= 'closed';
    for (const segment of this.list.all) segment.close();
  }

  /** Whether the directory may contain files that the next startup must delete. */
  get hasLeftovers(): boolean {
    return this.segmentFiles.hasLeftovers;
  }

  /** Whether no write is pending that a rename of the directory would break. */
  get isQuiet(): boolean {
    return this.flushed.isIdle && this.epochs.isSettled;
  }

  /** Renames the directory on the same disk. The log must be `isQuiet`. */
  moveTo(directory: string): void {
    this.segmentFiles.moveTo(directory);
    for (const segment of this.list.all) segment.moveTo(directory);
    this.epochs.moveTo(directory);
    this.producers.moveTo(directory);
    this.flushed.folderMoved();
  }

  /** Hands over to `successor`, which has all records of this log. Pending flushes wait for the successor's. */
  retire(successor: Log): void {
    this.flushed.handOver(successor);
    this.closeFiles();
  }

  /** Takes the log offline because its log directory has failed. */
  takeOffline(reason: string): void {
    if (this.offlineReason !== null) return;
    this.offlineReason = reason;
    for (const segment of this.list.all) segment.close();
  }

  get isCompacted(): boolean {
    return isCompacted(this.config);
  }

  private goOffline(error: unknown): void {
    if (this.offlineReason !== null) return;
    this.offlineReason = messageOf(error);
    this.onProblem(`the log is offline: ${this.offlineReason}`);
    this.onOffline(this, this.offlineReason);
  }

  /**
   * Converts a disk error into a result and takes the log offline. Other errors are rethrown. A transient file
   * descriptor shortage leaves the log online and returns a retriable error.
   */
  private refused(error: unknown): Rejected {
    if (!(error instanceof FilesError)) throw error;
    if (error.isPassing) return rejected(ErrorCode.KAFKA_STORAGE_ERROR, `${error.message}. Try again.`);
    this.goOffline(error);
    return this.storageError();
  }

  private storageError(): Rejected {
    const reason =
      this.offlineReason === null
        ? 'The process has run out of file descriptors'
        : `The log is offline: ${this.offlineReason}`;
    return rejected(ErrorCode.KAFKA_STORAGE_ERROR, `${reason}.`);
  }
}
