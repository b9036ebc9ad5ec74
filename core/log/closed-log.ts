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
 * The state of a cleanly closed log: everything that opening it would read from its directory. It is stored in the
 * clean shutdown file, so the next startup opens no file of a partition until it is used.
 *
 * Invariant: it is used only if the directory and its segments are unchanged (`Files.changedAt`). A log that was
 * written by another broker, copied, restored, edited or damaged is loaded from its directory (`recovery.ts`).
 *
 * These types define the file format. If you change them, bump the version in `clean-shutdown-file.ts`.
 */
export interface ClosedLog {
  readonly topicId: string | null;
  /** `Files.changedAt` of the directory. */
  readonly changedAt: number;
  readonly endOffset: number;
  readonly epochs: readonly LeaderEpochEntry[];
  readonly producers: readonly ClosedProducer[];
  /** At least one. */
  readonly segments: readonly ClosedSegment[];
}

interface ClosedSegment extends SealedSegment {
  /** The latest `Files.changedAt` of its files. */
  readonly changedAt: number;
}

/** The parts of `Log` that this module reads. */
interface ClosingLog {
  readonly directory: string;
  readonly logEndOffset: number;
  readonly hasLeftovers: boolean;
  readonly epochs: { readonly entries: readonly LeaderEpochEntry[] };
  readonly producers: { readonly entries: ReadonlyMap<number, ClosedProducer> };
  readonly segments: readonly Segment[];
}

/** A log with more producers is loaded from its directory, which keeps the shutdown file small. */
const PRODUCERS_MAX = 100;
/** Never equal to a `Files.changedAt` value. */
const NEVER = -1;

/**
 * Summarizes a closed log that has no pending writes. Returns null if the next startup must load it from its directory.
 */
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

/** Summarizes only the sizes of a log that must be loaded at startup. They reveal missing data. */
export function closedSizes(log: ClosingLog, topicId: string | null): ClosedLog {
  const segments = log.segments.map(({ sealed }) => ({ ...sealed, changedAt: NEVER }));
  return { topicId, changedAt: NEVER, endOffset: log.logEndOffset, epochs: [], producers: [], segments };
}

/** Whether the directory and its segments are unchanged since the log was closed. */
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
