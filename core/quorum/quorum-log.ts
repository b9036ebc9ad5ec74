import { defaultNumber } from '../config/broker-config-lookup.ts';
import { PARTITION_METADATA, readTopicId, writeTopicId } from '../log/checkpoint-files.ts';
import { joinPath } from '../log/file-names.ts';
import { Log } from '../log/log.ts';
import { DEFAULT_LOG_CONFIG } from '../log/log-config.ts';
import type { Clock } from '../ports/clock.ts';
import type { Files } from '../ports/files.ts';
import type { Random } from '../ports/random.ts';
import { batchesIn } from '../protocol/record-batch.ts';
import { WireError } from '../protocol/wire-error.ts';
import { voterSetsIn } from './control-batches.ts';
import type { QuorumSettings } from './quorum-settings.ts';
import type { OffsetAndEpoch, RaftLog, SnapshotId } from './raft-log.ts';
import { VoterHistory, type VotersEntry } from './voter-history.ts';
import type { VoterSet } from './voters.ts';

/**
 * The local metadata log, `__cluster_metadata-0`. It implements `RaftLog` on top of a partition log.
 *
 * Invariants:
 * - Epochs never decrease from one batch to the next.
 * - Nothing below the high watermark is truncated.
 * - If the log starts above offset 0, a snapshot covers the earlier records.
 *
 * After a crash the epochs are rebuilt from the batches, because the epoch checkpoint may predate a truncation.
 */
export const METADATA_TOPIC = '__cluster_metadata';
/** The fixed id that Kafka uses. */
export const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
/** Kafka's size limit for one batch of metadata records. */
export const BATCH_BYTES_MAX = defaultNumber('internal.metadata.max.batch.size.in.bytes');
const LEADER_EPOCH_CHECKPOINT = 'leader-epoch-checkpoint';
const READ_BYTES = 1024 * 1024;

interface QuorumLogOptions {
  readonly files: Files;
  readonly clock: Clock;
  readonly random: Random;
  readonly logDir: string;
  readonly isClean: boolean;
  readonly settings: QuorumSettings;
  readonly onProblem: (message: string) => void;
  /** Called when the disk fails. Later appends are rejected. */
  readonly onFailed: (reason: string) => void;
  /** The snapshots on disk, in ascending order of offset. */
  readonly snapshots: () => readonly SnapshotId[];
  /** The voters of the latest snapshot, or the initial voters if there is none. Null in a static quorum. */
  readonly firstVoters?: VoterSet | null;
}

export class QuorumLog implements RaftLog {
  readonly directory: string;
  private readonly files: Files;
  /** For inspection; only this class writes to it. */
  readonly log: Log;
  readonly voterHistory = new VoterHistory();
  private readonly snapshots: () => readonly SnapshotId[];
  private flushes = 0;

  constructor(options: QuorumLogOptions) {
    const { files, logDir, settings, isClean } = options;
    this.files = files;
    this.directory = metadataDirectory(logDir);
    this.snapshots = options.snapshots;
    if (!isClean) files.remove(joinPath(this.directory, LEADER_EPOCH_CHECKPOINT));
    this.log = new Log({
      files,
      clock: options.clock,
      random: options.random,
      directory: this.directory,
      topic: METADATA_TOPIC,
      partition: 0,
      config: {
        ...DEFAULT_LOG_CONFIG,
        segmentBytes: settings.logSegmentBytes,
        segmentMs: settings.logSegmentMs,
        retentionMs: -1,
        maxMessageBytes: BATCH_BYTES_MAX,
      },
      isClean,
      recoveryPoint: 0,
      logStartOffset: 0,
      highWatermark: 0,
      onProblem: options.onProblem,
      onOffline: (_log, reason) => options.onFailed(reason),
    });
    if (this.log.offline !== null) throw new Error(`${this.directory} cannot be used: ${this.log.offline}`);
    this.beginAtSnapshot();
    this.readVoters(options.firstVoters ?? null);
  }

  private readVoters(first: VoterSet | null): void {
    const start = this.latestSnapshot?.offset ?? 0;
    this.voterHistory.reset(start, first);
    for (let offset = Math.max(start, this.startOffset), next = offset; offset < this.endOffset; offset = next) {
      next = this.noteVoters(this.read(offset));
      if (next <= offset) return;
    }
  }

  /** Adds the voter sets of batches that are in the log, and returns the offset after the last batch. */
  private noteVoters(batches: Buffer): number {
    let nextOffset = -1;
    for (const batch of batchesIn(batches)) {
      for (const { offset, voters } of voterSetsIn(batch)) this.voterHistory.append(offset, voters);
      nextOffset = batch.nextOffset;
    }
    return nextOffset;
  }

  /**
   * The node stopped after it had fetched a snapshot that is ahead of the log, and before it had truncated the log
   * (KIP-630).
   */
  private beginAtSnapshot(): void {
    const { latestSnapshot, log } = this;
    if (latestSnapshot !== null) {
      const isBehind = log.logEndOffset < latestSnapshot.offset || this.lastEpoch < latestSnapshot.epoch;
      if (isBehind) log.truncateFully(latestSnapshot.offset);
    }
    if (log.logStartOffset > 0 && (latestSnapshot === null || latestSnapshot.offset < log.logStartOffset)) {
      const held =
        latestSnapshot === null ? 'there is no snapshot' : `the newest snapshot ends at ${latestSnapshot.offset}`;
      throw new Error(`${this.directory} cannot be used: the log starts at offset ${log.logStartOffset}, but ${held}`);
    }
    // Epochs before the first entry are unknown.
    const first = log.epochs.entries[0];
    if (first !== undefined) log.raiseStart(first.startOffset);
    if (latestSnapshot !== null) log.updateHighWatermark(latestSnapshot.offset);
  }

  get latestVoters(): VotersEntry | null {
    return this.voterHistory.latest;
  }

  get startOffset(): number {
    return this.log.logStartOffset;
  }

  get endOffset(): number {
    return this.log.logEndOffset;
  }

  get flushedOffset(): number {
    return this.log.recoveryPoint;
  }

  get isSettled(): boolean {
    return this.flushes === 0 && this.log.recoveryPoint >= this.log.logEndOffset;
  }

  get bytes(): number {
    return this.log.size;
  }

  get lastEpoch(): number {
    const { latestEpoch } = this.log.epochs;
    return latestEpoch >= 0 ? latestEpoch : (this.latestSnapshot?.epoch ?? 0);
  }

  get latestSnapshot(): SnapshotId | null {
    return this.snapshots().at(-1) ?? null;
  }

  /** The oldest that the log continues. A fetched snapshot leaves a gap after the earlier ones. */
  get oldestSnapshot(): SnapshotId | null {
    return this.snapshots().find(({ offset }) => offset >= this.startOffset) ?? this.latestSnapshot;
  }

  endOffsetFor(epoch: number): OffsetAndEpoch {
    const { entries, latestEpoch } = this.log.epochs;
    const first = entries[0];
    if (first === undefined || epoch < first.epoch) {
      // Earlier records are only in snapshots.
      const known = this.snapshots().findLast(
        (snapshot) => snapshot.epoch <= epoch && snapshot.offset <= this.startOffset,
      );
      return known === undefined ? { offset: 0, epoch: 0 } : { offset: this.startOffset, epoch: known.epoch };
    }
    const end = this.log.epochs.endOffsetFor(Math.min(epoch, latestEpoch), this.endOffset);
    return { offset: end.endOffset, epoch: end.epoch };
  }

  /** The epoch of the last record below `offset`. */
  epochBefore(offset: number): number {
    const epoch = offset > this.startOffset ? this.log.epochs.epochFor(offset - 1) : -1;
    return epoch >= 0 ? epoch : (this.snapshots().findLast((id) => id.offset <= offset)?.epoch ?? 0);
  }

  /** Appends one batch of the leader, and returns the offset of its last record. */
  append(batch: Buffer, epoch: number): number {
    const result = this.log.append(batch, epoch, 'raftLeader');
    if (result.kind === 'rejected') throw new Error(`${this.directory} rejected a batch: ${result.message}`);
    return result.lastOffset;
  }

  /** Appends a control batch whose last record has these voters. They apply at once. */
  appendVoters(batch: Buffer, epoch: number, voters: VoterSet): number {
    const offset = this.append(batch, epoch);
    this.voterHistory.append(offset, voters);
    return offset;
  }

  /** Appends records from the leader of `epoch`. Returns why they were rejected, or null. */
  appendFetched(records: Buffer, epoch: number): string | null {
    try {
      const problem = this.fetchedProblem(records, epoch);
      if (problem !== null) return problem;
    } catch (error) {
      if (error instanceof WireError) return error.message;
      throw error;
    }
    const result = this.log.appendAsFollower(records);
    if (result.kind === 'rejected') return result.message;
    this.noteVoters(records);
    return null;
  }

  private fetchedProblem(records: Buffer, epoch: number): string | null {
    let next = this.endOffset;
    let lastEpoch = this.lastEpoch;
    for (const batch of batchesIn(records)) {
      if (batch.baseOffset !== next) return `batch at offset ${batch.baseOffset}, expected ${next}`;
      const batchEpoch = batch.partitionLeaderEpoch;
      if (batchEpoch < lastEpoch || batchEpoch > epoch) {
        return `batch of epoch ${batchEpoch} after epoch ${lastEpoch}, from the leader of epoch ${epoch}`;
      }
      next = batch.nextOffset;
      lastEpoch = batchEpoch;
    }
    return next === this.endOffset ? 'no complete batch' : null;
  }

  /** Flushes everything that is in the log now. Rejects when the disk fails. */
  async flush(): Promise<void> {
    this.flushes++;
    try {
      await this.log.flush();
    } finally {
      this.flushes--;
    }
  }

  updateHighWatermark(offset: number): void {
    this.log.updateHighWatermark(offset);
    this.voterHistory.committed(offset);
  }

  truncateTo(offset: number): void {
    if (offset < this.log.highWatermark) {
      throw new Error(
        `${this.directory}: cannot truncate to ${offset}, below the high watermark ${this.log.highWatermark}`,
      );
    }
    this.log.truncateTo(offset);
    this.voterHistory.truncateTo(this.endOffset);
  }

  /** Empties the log, which continues at the end of a fetched snapshot. */
  beginAt(offset: number, voters: VoterSet | null = null): void {
    this.voterHistory.reset(offset, voters);
    this.log.truncateFully(offset);
    this.log.updateHighWatermark(offset);
  }

  /** Removes segments below `offset`, which a snapshot covers. */
  deleteBefore(offset: number): void {
    this.log.deleteRecordsBefore(Math.max(offset, this.startOffset));
    this.log.applyRetention();
  }

  /** Returns a copy of the batches from `offset` on. Empty at the log end. */
  read(offset: number, maxBytes = READ_BYTES, maxOffset = this.endOffset): Buffer {
    const read = this.log.read(offset, { maxBytes, maxOffset, minOneBatch: true });
    if (read.kind === 'rejected') throw new Error(`${this.directory} cannot be read at ${offset}: ${read.message}`);
    if (read.slice === null) return Buffer.alloc(0);
    const bytes = Buffer.allocUnsafe(read.slice.length);
    const length = read.slice.file.readInto(bytes, read.slice.position);
    if (length < bytes.length)
      throw new Error(`${read.slice.file.path}: expected ${bytes.length} bytes, read ${length}`);
    return bytes;
  }

  /** Writes partition.metadata where it is missing. */
  async writeTopicId(): Promise<void> {
    if (this.files.exists(joinPath(this.directory, PARTITION_METADATA))) return;
    if (readTopicId(this.files, this.directory) === null)
      await writeTopicId(this.files, this.directory, METADATA_TOPIC_ID);
  }

  close(): Promise<void> {
    return this.log.close();
  }

  /** Closes the files without a clean shutdown. */
  abandon(): void {
    this.log.closeFiles();
  }
}

export function metadataDirectory(logDir: string): string {
  return joinPath(logDir, `${METADATA_TOPIC}-0`);
}
