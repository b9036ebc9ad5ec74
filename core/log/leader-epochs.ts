import { type Files, FilesError, isPassing } from '../ports/files.ts';
import { AtomicFile, formatCheckpoint, parseCheckpoint } from './checkpoint-files.ts';

/**
 * The leader epoch cache: the start offset of each leader epoch in a log. A follower uses it to find where its log
 * diverges from the leader's (KIP-101, KIP-279).
 *
 * Invariant: epochs and start offsets strictly increase. The checkpoint file is written immediately when entries are
 * removed. An added entry waits for the next log flush or for `active-files.ts`, and recovery restores the entries
 * above the recovery point from the batches. This avoids two fsyncs per partition when thousands change leader at once.
 */
export interface LeaderEpochEntry {
  readonly epoch: number;
  readonly startOffset: number;
}

const FILE_NAME = 'leader-epoch-checkpoint';

export class LeaderEpochs {
  private readonly files: Files;
  private file: AtomicFile;
  private list: LeaderEpochEntry[];
  /** The text last written or being written, and the list it came from. Every change creates a new list. */
  private saved: string;
  private savedList: readonly LeaderEpochEntry[] | null = null;
  /** Nothing is written while the log loads, because recovery removes entries and then restores most of them. */
  private isLoading = true;
  private readonly onError: (error: unknown) => void;

  /** `known` is the file's content, if the caller already has it. */
  constructor(files: Files, directory: string, onError: (error: unknown) => void, known?: readonly LeaderEpochEntry[]) {
    this.files = files;
    this.file = new AtomicFile(files, directory, FILE_NAME);
    this.onError = onError;
    this.list = known === undefined ? this.readEntries() : [...known];
    this.saved = this.text;
  }

  /**
   * Called once the log is open. Changes made by recovery are written with the next flush, since another recovery would
   * redo them.
   */
  loaded(): void {
    this.isLoading = false;
  }

  private get text(): string {
    return formatCheckpoint(this.list.map((entry) => `${entry.epoch} ${entry.startOffset}`));
  }

  private readEntries(): LeaderEpochEntry[] {
    const text = this.readText();
    const lines = text === null ? null : parseCheckpoint(text, 2);
    return (lines ?? []).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset: Number(startOffset) }));
  }

  private readText(): string | null {
    try {
      return this.file.read();
    } catch (error) {
      if (!(error instanceof FilesError)) throw error;
      this.onError(error);
      return null;
    }
  }

  /** Updates the path after the directory was renamed. No write may be in progress (`settled`). */
  moveTo(directory: string): void {
    this.file = new AtomicFile(this.files, directory, FILE_NAME);
  }

  get entries(): readonly LeaderEpochEntry[] {
    return this.list;
  }

  /** −1 when no epoch is known. */
  get latestEpoch(): number {
    return this.list.at(-1)?.epoch ?? -1;
  }

  /**
   * Records that `epoch` starts at `startOffset`. Removes conflicting entries, which came from an earlier leader and
   * were never committed.
   */
  assign(epoch: number, startOffset: number): void {
    if (epoch < 0 || epoch === this.latestEpoch) return;
    this.list = this.list.filter((entry) => entry.epoch < epoch && entry.startOffset < startOffset);
    this.list.push({ epoch, startOffset });
  }

  /** The epoch in which the record at `offset` was written, −1 when unknown. */
  epochFor(offset: number): number {
    for (let index = this.list.length - 1; index >= 0; index--) {
      const entry = this.list[index]!;
      if (entry.startOffset <= offset) return entry.epoch;
    }
    return -1;
  }

  /**
   * Returns the largest known epoch at or below `epoch`, and its end offset. Returns (−1, −1) if `epoch` is above all
   * known epochs.
   */
  endOffsetFor(epoch: number, logEndOffset: number): { readonly epoch: number; readonly endOffset: number } {
    const latest = this.latestEpoch;
    if (epoch < 0 || latest < 0 || epoch > latest) return { epoch: -1, endOffset: -1 };
    if (epoch === latest) return { epoch, endOffset: logEndOffset };
    const higher = this.list.findIndex((entry) => entry.epoch > epoch);
    const next = this.list[higher]!;
    const floor = this.list[higher - 1];
    // As in Kafka, an epoch below the first known one is returned unchanged, with the start offset of the first.
    return { epoch: floor === undefined ? epoch : floor.epoch, endOffset: next.startOffset };
  }

  /** Called after the log was truncated to `endOffset`. */
  truncateFromEnd(endOffset: number): void {
    if ((this.list.at(-1)?.startOffset ?? -1) < endOffset) return;
    this.list = this.list.filter((entry) => entry.startOffset < endOffset);
    this.save();
  }

  /** Called after the log start offset advanced. The epoch that contains `startOffset` now starts there. */
  truncateFromStart(startOffset: number): void {
    if ((this.list[0]?.startOffset ?? startOffset) >= startOffset) return;
    const kept = this.list.filter((entry) => entry.startOffset > startOffset);
    const floor = this.list[this.list.length - kept.length - 1]!;
    this.list = [{ epoch: floor.epoch, startOffset }, ...kept];
    this.save();
  }

  clear(): void {
    if (this.list.length === 0) return;
    this.list = [];
    this.save();
  }

  /** Whether the entries may differ from those last written. */
  get isUnsaved(): boolean {
    return this.list !== this.savedList;
  }

  /** Starts writing the checkpoint file if the entries have changed, or if it does not exist yet. */
  saveOrCreate(): void {
    if (this.isUnsaved && this.list.length === 0 && !this.file.exists()) this.saved = '';
    this.save();
  }

  private save(): void {
    if (this.isLoading || !this.isUnsaved) return;
    this.savedList = this.list;
    const { text } = this;
    if (text === this.saved) return;
    this.saved = text;
    this.file.write(text).catch((error: unknown) => {
      // The next flush of the log saves them.
      if (!isPassing(error)) return this.onError(error);
      this.saved = '';
      this.savedList = null;
    });
  }

  get isSettled(): boolean {
    return this.file.isSettled;
  }

  /**
   * Resolves when the file matches memory. Await it before advancing the recovery point. Rejects on a transient file
   * descriptor shortage. Disk failures are reported to the log instead.
   */
  settled(): Promise<void> {
    this.save();
    return this.file.settled().catch((error: unknown) => {
      if (isPassing(error)) throw error;
    });
  }
}
