import { type Clock, sleep } from '../ports/clock.ts';
import { type Files, isPassing } from '../ports/files.ts';
import type { DiskSemaphore } from './disk-semaphore.ts';
import { parentOf } from './file-names.ts';
import type { LeaderEpochs } from './leader-epochs.ts';
import type { Segment } from './segment.ts';

/**
 * Flushes a log to disk and tracks its recovery point.
 *
 * Invariant: everything below `recoveryPoint` is durable, including the indexes of sealed segments. Appends that arrive
 * during an fsync share the next one. The active segment's indexes are not flushed, because recovery rebuilds them. A
 * flush waits out a transient file descriptor shortage.
 */
interface FlushedLog {
  readonly directory: string;
  readonly logEndOffset: number;
  /** At least one while the log is online. */
  readonly segments: readonly Segment[];
  readonly epochs: LeaderEpochs;
  /** The log's files are closed, so there is nothing to flush. */
  readonly isClosed: boolean;
  /** Why the log is offline, or null. */
  readonly offline: string | null;
}

/** The flush state of a log when it is opened. */
export interface FlushedAtOpening {
  /** Batches below this offset are durable. */
  readonly offset: number;
  /** Sealed segments whose indexes are not durable, in offset order. */
  readonly unflushedSealed: Segment[];
  /** Whether the directory is durable, including its entry in the parent. */
  readonly isFolderFlushed: boolean;
}

const SHORTAGE_RETRY_MS = 100;
/**
 * The most active-segment data that is flushed along with a rolled segment. A busy log can append hundreds of megabytes
 * during that flush. No caller requested an fsync of those, and it would stall appends to the same file.
 */
export const ALONG_BYTES_MAX = 1024 * 1024;

export class LogFlush {
  private readonly files: Files;
  private readonly clock: Clock;
  private readonly log: FlushedLog;
  private readonly onFailed: (error: unknown) => void;
  private readonly turns: DiskSemaphore | null;
  /** The log that replaced this one in another log directory. */
  private successor: { flush(): Promise<void> } | null = null;
  private flushedOffset: number;
  /** Rolled segments whose indexes are not durable yet. The recovery point stays below them. */
  private unflushedSealed: Segment[];
  private running: Promise<void> | null = null;
  private waiting: Promise<void> | null = null;
  /** Files were created, renamed or deleted since the last directory fsync. */
  private isFolderDirty: boolean;
  /** The directory's entry in its parent may not be durable. */
  private isNewFolder: boolean;
  private startedMs: number;

  constructor(
    files: Files,
    clock: Clock,
    log: FlushedLog,
    found: FlushedAtOpening,
    onFailed: (error: unknown) => void,
    turns: DiskSemaphore | null = null,
  ) {
    this.files = files;
    this.clock = clock;
    this.log = log;
    this.onFailed = onFailed;
    this.turns = turns;
    this.flushedOffset = found.offset;
    this.unflushedSealed = found.unflushedSealed;
    this.isFolderDirty = !found.isFolderFlushed;
    this.isNewFolder = !found.isFolderFlushed;
    this.startedMs = clock.monotonic();
  }

  /** Everything below this offset is durable. */
  get recoveryPoint(): number {
    return Math.min(this.flushedOffset, this.unflushedSealed[0]?.baseOffset ?? this.flushedOffset);
  }

  /** Monotonic time at which the last flush began, or the log was opened. */
  get lastFlushMs(): number {
    return this.startedMs;
  }

  get unflushedCount(): number {
    return this.log.logEndOffset - this.flushedOffset;
  }

  get isIdle(): boolean {
    return this.running === null;
  }

  sealed(segment: Segment): void {
    if (!this.unflushedSealed.includes(segment)) this.unflushedSealed.push(segment);
  }

  gone(segments: ReadonlySet<Segment>): void {
    this.unflushedSealed = this.unflushedSealed.filter((segment) => !segments.has(segment));
  }

  folderChanged(): void {
    this.isFolderDirty = true;
  }

  /** Called after the directory was renamed. */
  folderMoved(): void {
    this.isFolderDirty = true;
    this.isNewFolder = true;
  }

  /** Redirects flushes to `successor`, which has all records of this log. */
  handOver(successor: { flush(): Promise<void> }): void {
    this.successor = successor;
  }

  truncatedTo(offset: number): void {
    this.flushedOffset = Math.min(this.flushedOffset, offset);
  }

  /** Makes all earlier appends durable. Rejects if the disk fails. */
  flush(): Promise<void> {
    if (this.running === null) return this.begin(Number.POSITIVE_INFINITY);
    this.waiting ??= this.running
      .catch(() => {})
      .then(() => {
        this.waiting = null;
        return this.flush();
      });
    return this.waiting;
  }

  /** Flushes the sealed segments after a roll. The active segment is included only if it is small. */
  flushRolled(): Promise<void> {
    return this.running === null ? this.begin(ALONG_BYTES_MAX) : this.flush();
  }

  private begin(activeBytesMax: number): Promise<void> {
    this.running = this.run(activeBytesMax).finally(() => {
      this.running = null;
    });
    return this.running;
  }

  private async run(activeBytesMax: number): Promise<void> {
    for (;;) {
      try {
        return await (this.turns === null
          ? this.runNow(activeBytesMax)
          : this.turns.run(() => this.runNow(activeBytesMax)));
      } catch (error) {
        if (!isPassing(error)) throw error;
        // Safe to retry: unflushed data is still marked dirty.
        await sleep(this.clock, SHORTAGE_RETRY_MS);
      }
    }
  }

  private async runNow(activeBytesMax: number): Promise<void> {
    const { log } = this;
    const instead = this.elsewhere();
    if (instead !== null) return instead;
    let endOffset = log.logEndOffset;
    const sealed = new Set(this.unflushedSealed);
    const active = log.segments.at(-1)!;
    this.startedMs = this.clock.monotonic();
    try {
      for (const segment of sealed) await segment.flush();
      if (active.size <= activeBytesMax) await active.flushLog();
      else endOffset = active.baseOffset;
      if (this.isFolderDirty) await this.flushFolder();
      await log.epochs.settled();
    } catch (error) {
      // A successor may have replaced this log in the meantime, and has the data.
      const later = this.elsewhere();
      if (later !== null) return later;
      if (isPassing(error)) throw error;
      this.onFailed(error);
      throw error;
    }
    this.gone(sealed);
    this.flushedOffset = Math.max(this.flushedOffset, Math.min(endOffset, log.logEndOffset));
  }

  /**
   * Returns null if this log should be flushed. Otherwise returns the outcome: the successor's flush, a no-op, or a
   * failure.
   */
  private elsewhere(): Promise<void> | null {
    const { log, successor } = this;
    if (successor !== null) return successor.flush();
    if (log.isClosed) return Promise.resolve();
    return log.offline === null ? null : Promise.reject(new Error(`the log is offline: ${log.offline}`));
  }

  /** Makes file creations, renames and deletions durable. */
  async flushFolder(): Promise<void> {
    this.isFolderDirty = false;
    try {
      await this.files.flushDirectory(this.log.directory);
      if (!this.isNewFolder) return;
      await this.files.flushDirectory(parentOf(this.log.directory));
      this.isNewFolder = false;
    } catch (error) {
      this.isFolderDirty = true;
      throw error;
    }
  }
}
