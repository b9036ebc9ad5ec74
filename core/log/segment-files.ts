import type { Clock } from '../ports/clock.ts';
import type { Files } from '../ports/files.ts';
import { CLEANED_SUFFIX } from './file-names.ts';
import { removeSegmentFiles } from './leftovers.ts';
import type { LogConfig } from './log-config.ts';
import { Segment } from './segment.ts';
import type { SegmentHandles } from './segment-handles.ts';

/**
 * Creates and deletes the segment files in a partition directory.
 *
 * A deleted segment is renamed to `.deleted` immediately, so that it is never loaded again. It is removed after a
 * delay, which lets in-flight reads finish. Disk errors are thrown as FilesError. A failed delayed removal is only
 * logged, and the next startup removes the files.
 */
export class SegmentFiles {
  private readonly files: Files;
  private readonly clock: Clock;
  private readonly handles: SegmentHandles | null;
  private readonly onProblem: (message: string) => void;
  private folder: string;
  /** The directory may contain files that are not part of the log and await deletion. */
  hasLeftovers = false;

  constructor(
    files: Files,
    clock: Clock,
    handles: SegmentHandles | null,
    directory: string,
    onProblem: (message: string) => void,
  ) {
    this.files = files;
    this.clock = clock;
    this.handles = handles;
    this.folder = directory;
    this.onProblem = onProblem;
  }

  /** The partition directory. It changes with `moveTo`. */
  get directory(): string {
    return this.folder;
  }

  /** Creates an empty segment. */
  make(baseOffset: number, config: LogConfig): Segment {
    return new Segment(this.files, this.folder, baseOffset, config, this.clock.now(), false, '', this.handles);
  }

  /** Creates a `.cleaned` segment for the cleaner, replacing any that an earlier pass left. */
  makeCleaned(baseOffset: number, createdAtMs: number, config: LogConfig): Segment {
    const { files, folder, handles } = this;
    this.hasLeftovers = true;
    removeSegmentFiles(files, folder, baseOffset, CLEANED_SUFFIX);
    const written = { ...config, preallocate: false };
    return new Segment(files, folder, baseOffset, written, createdAtMs, false, CLEANED_SUFFIX, handles);
  }

  /** Renames the segments' files now, removes them `deleteDelayMs` later (file.delete.delay.ms). */
  discard(segments: readonly Segment[], deleteDelayMs: number): void {
    this.hasLeftovers = true;
    for (const segment of segments) segment.markDeleted();
    this.clock.setTimer(deleteDelayMs, () => {
      for (const segment of segments) {
        try {
          segment.remove();
        } catch (error) {
          this.onProblem(`failed to remove a deleted segment: ${String(error)}`);
        }
      }
    });
  }

  /** Renames the directory on the same disk. The caller updates the segments. */
  moveTo(directory: string): void {
    this.files.rename(this.folder, directory);
    this.folder = directory;
  }
}
