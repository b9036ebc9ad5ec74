import { type Files, FilesError } from '../ports/files.ts';
import {
  ABORTED_INDEX_SUFFIX,
  joinPath,
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  TIME_INDEX_SUFFIX,
} from './file-names.ts';
import type { LeaderEpochEntry } from './leader-epochs.ts';
import type { ClosedProducer } from './producer-entry.ts';
import type { SealedSegment, Segment } from './segment.ts';

/**
 * What a log was when it was closed cleanly: all that opening it would read from its folder. The mark of a clean end (`clean-end.ts`) keeps it, and the next start
 * opens no file of a partition before somebody uses it.
 *
 * Invariant: it is used only where folder and segments are exactly those that were closed (`Files.changedAt`). A log that another broker wrote, that was copied,
 * restored, edited or damaged since is opened from its folder, as after any clean end (`recovery.ts`).
 *
 * These types are what stands in the file: whoever changes them raises the version there.
 */
export interface ClosedLog {
  readonly topicId: string | null;
  /** `Files.changedAt` of the folder. */
  readonly changedAt: number;
  readonly endOffset: number;
  readonly epochs: readonly LeaderEpochEntry[];
  readonly producers: readonly ClosedProducer[];
  /** At least one. */
  readonly segments: readonly ClosedSegment[];
}

export interface ClosedSegment extends SealedSegment {
  /** The latest `Files.changedAt` of its files. */
  readonly changedAt: number;
}

/** A log, as far as it is looked at here. */
interface ClosingLog {
  readonly directory: string;
  readonly logEndOffset: number;
  readonly hasLeftovers: boolean;
  readonly epochs: { readonly entries: readonly LeaderEpochEntry[] };
  readonly producers: { readonly entries: ReadonlyMap<number, ClosedProducer> };
  readonly segments: readonly Segment[];
}

/** With more of them a log is opened from its folder: the file of all logs stays small. */
const PRODUCERS_MAX = 100;
/** Equal to no `Files.changedAt`. */
const NEVER = -1;

/** `log` was closed, and nothing is on its way to its folder. null: the next start has to look at the folder. */
export function closedLog(files: Files, log: ClosingLog, topicId: string | null): ClosedLog | null {
  const { directory, producers, segments } = log;
  if (log.hasLeftovers || segments.length === 0 || producers.entries.size > PRODUCERS_MAX) return null;
  try {
    const changedAt = files.changedAt?.(directory) ?? null;
    if (changedAt === null) return null;
    return {
      topicId,
      changedAt,
      endOffset: log.logEndOffset,
      epochs: log.epochs.entries,
      producers: [...producers.entries.values()],
      segments: segments.map((segment) => {
        const { sealed } = segment;
        return { ...sealed, changedAt: latestChange(files, directory, sealed) };
      }),
    };
  } catch (error) {
    if (!(error instanceof FilesError)) throw error;
    return null;
  }
}

/** For a log that the next start must load from its directory: only the sizes, which show later whether data is missing. */
export function closedSizes(log: ClosingLog, topicId: string | null): ClosedLog {
  const segments = log.segments.map(({ sealed }) => ({ ...sealed, changedAt: NEVER }));
  return { topicId, changedAt: NEVER, endOffset: log.logEndOffset, epochs: [], producers: [], segments };
}

/** Nothing happened to the folder, nor to a segment in it, since the log was closed. */
export function isAsClosed(files: Files, directory: string, closed: ClosedLog): boolean {
  try {
    return (
      files.changedAt?.(directory) === closed.changedAt &&
      closed.segments.every((segment) => latestChange(files, directory, segment) === segment.changedAt)
    );
  } catch (error) {
    if (!(error instanceof FilesError)) throw error;
    return false;
  }
}

function latestChange(files: Files, directory: string, segment: SealedSegment): number {
  const changedAt = (suffix: string): number =>
    files.changedAt?.(joinPath(directory, offsetFileName(segment.baseOffset, suffix))) ?? Number.POSITIVE_INFINITY;
  let latest = changedAt(LOG_SUFFIX);
  if (segment.offsetIndexBytes > 0) latest = Math.max(latest, changedAt(OFFSET_INDEX_SUFFIX));
  if (segment.timeIndexBytes > 0) latest = Math.max(latest, changedAt(TIME_INDEX_SUFFIX));
  if (segment.abortedIndexBytes > 0) latest = Math.max(latest, changedAt(ABORTED_INDEX_SUFFIX));
  return latest;
}
