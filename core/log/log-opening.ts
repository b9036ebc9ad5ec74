import { FilesError } from '../ports/files.ts';
import type { LeaderEpochs } from './leader-epochs.ts';
import type { FlushedAtOpening } from './log-flush.ts';
import type { LogOptions } from './log-options.ts';
import type { ProducerState } from './producer-state.ts';
import { closedSegments, type LoadedSegments, loadSegments, replayProducers } from './recovery.ts';
import type { Segment } from './segment.ts';

/**
 * Opens a log: loads and recovers its segments (`recovery.ts`), and clamps the checkpointed offsets to them.
 *
 * Invariant: logStartOffset ≤ highWatermark ≤ logEndOffset, whatever the checkpoints contain.
 *
 * A disk error is returned rather than thrown, and the log then starts out offline. Unreadable files are left untouched
 * and never replaced.
 */
export interface OpenedLog {
  /** In offset order. Empty after a disk error. */
  readonly segments: Segment[];
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly flushed: FlushedAtOpening;
  /** Recovery truncated the log. Until that is flushed, a power failure can bring the data back. */
  readonly wasCut: boolean;
  /** Why the log is offline; null when it is not. */
  readonly failure: FilesError | null;
}

/**
 * Loads the directory, recovers it after an unclean shutdown, and brings `epochs` and `producers` up to the log end.
 */
export function openLog(
  options: LogOptions,
  epochs: LeaderEpochs,
  producers: ProducerState,
  nowMs: number,
  onProblem: (message: string) => void,
): OpenedLog {
  let opened = unopenedLog(options);
  const { closed } = options;
  try {
    const loading = { ...options, nowMs, epochs, onProblem };
    const loaded = closed === undefined ? loadSegments(loading) : closedSegments(loading, closed);
    opened = within(loaded, options);
    const { segments, logStartOffset, logEndOffset } = opened;
    epochs.truncateFromEnd(logEndOffset);
    epochs.truncateFromStart(logStartOffset);
    if (closed !== undefined) producers.restore(closed.producers, logEndOffset);
    else {
      const { rebuilt, snapshots } = loaded;
      replayProducers(producers, segments, logStartOffset, logEndOffset, rebuilt, snapshots, opened.flushed.offset);
    }
    epochs.loaded();
    return opened;
  } catch (error) {
    if (!(error instanceof FilesError)) throw error;
    return { ...opened, failure: error };
  }
}

/** The state of a log whose directory is not read. It is empty and has no segments. */
export function unopenedLog(options: LogOptions): OpenedLog {
  const nothing: LoadedSegments = {
    segments: [],
    logEndOffset: options.logStartOffset,
    rebuilt: new Set(),
    snapshots: [],
    wasCut: false,
    isFolderFlushed: false,
  };
  return within(nothing, options);
}

/** Clamps the checkpointed offsets to the loaded segments. */
function within(loaded: LoadedSegments, options: LogOptions): OpenedLog {
  const { segments, logEndOffset, rebuilt, wasCut, isFolderFlushed } = loaded;
  const firstOffset = segments[0]?.baseOffset ?? logEndOffset;
  const logStartOffset = Math.min(Math.max(options.logStartOffset, firstOffset), logEndOffset);
  return {
    segments,
    logStartOffset,
    logEndOffset,
    highWatermark: Math.min(Math.max(options.highWatermark, logStartOffset), logEndOffset),
    flushed: {
      offset: options.isClean ? logEndOffset : Math.min(options.recoveryPoint, logEndOffset),
      unflushedSealed: segments.slice(0, -1).filter((segment) => rebuilt.has(segment)),
      isFolderFlushed,
    },
    wasCut,
    failure: null,
  };
}
