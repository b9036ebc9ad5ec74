/**
 * Loads the segments of a partition directory and repairs them.
 *
 * The recovery point divides the log. After a clean shutdown the whole log is below it.
 *
 * | finding | below the recovery point | at or above it |
 * |---|---|---|
 * | missing or corrupt index | rebuilt | always rebuilt |
 * | corrupt or partial batch | this segment is truncated; later segments are kept | torn write: the log is truncated |
 * | offset gap between segments | legal | lost write: see `lostTail` |
 *
 * Invariant: no segment is deleted because of damage below the recovery point.
 */
import { type Files, FilesError } from '../ports/files.ts';
import { readBatch, scanBatches, scanHeaders } from './batch-scan.ts';
import type { ClosedLog } from './closed-log.ts';
import { isLeftover, LOG_SUFFIX, offsetFileName, offsetOfFileName, SNAPSHOT_SUFFIX } from './file-names.ts';
import type { LeaderEpochs } from './leader-epochs.ts';
import { removeLeftovers, removeOrphanIndexes, removeSegmentFiles } from './leftovers.ts';
import { isCompacted, type LogConfig } from './log-config.ts';
import type { ProducerState } from './producer-state.ts';
import { restoreTails } from './producer-tails.ts';
import { type SealedSegment, Segment } from './segment.ts';
import type { SegmentHandles } from './segment-handles.ts';

interface LoadOptions {
  readonly files: Files;
  readonly directory: string;
  readonly config: LogConfig;
  readonly nowMs: number;
  readonly isClean: boolean;
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  readonly isOnlyReplica?: boolean;
  readonly segmentsAtShutdown?: readonly SealedSegment[] | undefined;
  readonly epochs: LeaderEpochs;
  readonly handles?: SegmentHandles;
  readonly onProblem: (message: string) => void;
}

export interface LoadedSegments {
  /** At least one. */
  readonly segments: Segment[];
  readonly logEndOffset: number;
  /** The segments whose indexes were rebuilt. */
  readonly rebuilt: ReadonlySet<Segment>;
  /** The offsets of the producer snapshots, in ascending order. */
  readonly snapshots: readonly number[];
  /** The log was truncated. Until that is flushed, a power failure can bring the data back. */
  readonly wasCut: boolean;
  /** The directory was flushed at shutdown and has not changed since. */
  readonly isFolderFlushed: boolean;
}

export function loadSegments(options: LoadOptions): LoadedSegments {
  const { files, directory, config, nowMs, handles = null } = options;
  let names = namesIn(files, directory);
  const hasLeftovers = names.some(isLeftover);
  if (hasLeftovers) {
    removeLeftovers(files, directory, names);
    names = namesIn(files, directory);
  }
  const bases = offsetsIn(names, LOG_SUFFIX);
  removeOrphanIndexes(files, directory, names, new Set(bases));
  const loaded = recoverSegments(options, bases);
  const { segments, rebuilt } = loaded;
  let { logEndOffset, wasCut } = loaded;
  if (segments.length > 0 && logEndOffset < options.logStartOffset) {
    // Every remaining record was deleted by DeleteRecords, and its offset must not be used again.
    options.onProblem(
      `the log end offset ${logEndOffset} is below the log start offset ${options.logStartOffset}; the log now starts there`,
    );
    for (const segment of segments.splice(0)) segment.remove();
    logEndOffset = options.logStartOffset;
    wasCut = true;
    rebuilt.clear();
  }
  const endOffset = endOffsetAfterLoss(options, logEndOffset);
  if (segments.length === 0 || endOffset > logEndOffset) {
    segments.at(-1)?.seal();
    segments.push(new Segment(files, directory, endOffset, config, nowMs, false, '', handles));
    wasCut ||= endOffset > logEndOffset;
  }
  for (const segment of segments) segment.closeIndexes();
  const isUnchanged = bases.length > 0 && bases.length === segments.length && !hasLeftovers && !wasCut;
  const snapshots = offsetsIn(names, SNAPSHOT_SUFFIX);
  const isFolderFlushed = options.isClean && isUnchanged;
  return { segments, logEndOffset: endOffset, rebuilt, snapshots, wasCut, isFolderFlushed };
}

function recoverSegments(
  options: LoadOptions,
  bases: readonly number[],
): { segments: Segment[]; rebuilt: Set<Segment>; logEndOffset: number; wasCut: boolean } {
  const { files, directory, config, nowMs, handles = null, isClean, recoveryPoint, onProblem } = options;
  const atShutdown = new Map(options.segmentsAtShutdown?.map((each) => [each.baseOffset, each]));
  const segments: Segment[] = [];
  const rebuilt = new Set<Segment>();
  let logEndOffset = options.logStartOffset;
  let wasCut = false;
  let wasCompacted = isCompacted(config);
  for (const [index, base] of bases.entries()) {
    const name = offsetFileName(base, LOG_SUFFIX);
    const nextBase = bases[index + 1];
    // A segment that ends at the recovery point may have been active at the checkpoint, with its indexes not flushed.
    const isUnflushed = !isClean && (nextBase === undefined || nextBase >= recoveryPoint);
    const segment = new Segment(files, directory, base, config, nowMs, !isUnflushed, '', handles);
    segments.push(segment);
    if (!isUnflushed) {
      const problem = segment.checkIndexes(atShutdown.get(base));
      if (problem === null) {
        logEndOffset = nextBase ?? segment.loadTail();
        continue;
      }
      onProblem(`${name}: ${problem}; rebuilding the indexes`);
    }
    // The epoch checkpoint may be older than the batches. A compacted segment no longer has a batch of every epoch.
    if (isUnflushed && !isCompacted(config)) options.epochs.truncateFromEnd(base);
    const end = rebuild(segment, options.epochs);
    rebuilt.add(segment);
    logEndOffset = end.nextOffset;
    wasCompacted ||= end.hasGaps;
    const isFlushed = isClean || logEndOffset < recoveryPoint;
    const problem = end.problem ?? (isFlushed ? null : lostTail(options, logEndOffset, nextBase, wasCompacted));
    const removed = problem === null || isFlushed ? [] : bases.slice(index + 1);
    if (problem !== null) {
      wasCut = true;
      onProblem(
        `${name} was truncated to ${segment.size} bytes, offset ${logEndOffset}: ${problem}` +
          (removed.length === 0 ? '' : `; ${removed.length} later segments were removed: ${removed.join(', ')}`),
      );
    }
    for (const lost of removed) removeSegmentFiles(files, directory, lost);
    if (removed.length > 0) break;
    if (nextBase !== undefined) segment.seal();
  }
  return { segments, rebuilt, logEndOffset, wasCut };
}

/**
 * Whether an unflushed segment that ends at `endOffset` lost its tail; null if the log may continue at `nextBase`.
 *
 * A power failure can drop whole batches from one file and keep the next file. A replica with such a hole would rejoin
 * the ISR without the records, so it is truncated and fetches them again. The only replica has nowhere to fetch from,
 * and keeps what it has. The cleaner works below the recovery point, so its gaps appear here only if that checkpoint is
 * lost.
 */
function lostTail(
  { isOnlyReplica = false, recoveryPoint }: LoadOptions,
  endOffset: number,
  nextBase: number | undefined,
  wasCompacted: boolean,
): string | null {
  if (nextBase === undefined || nextBase === endOffset) return null;
  if (endOffset < nextBase && (isOnlyReplica || (wasCompacted && recoveryPoint === 0))) return null;
  return `the next segment starts at ${nextBase}`;
}

/**
 * The new end offset of a log that lost flushed records. The only replica skips their offsets, and others refetch them.
 */
function endOffsetAfterLoss({ isOnlyReplica, recoveryPoint, onProblem }: LoadOptions, logEndOffset: number): number {
  if (logEndOffset >= recoveryPoint) return logEndOffset;
  const lost = `offsets ${logEndOffset} to ${recoveryPoint - 1} were flushed and are missing`;
  onProblem(isOnlyReplica ? `${lost}; the log continues at ${recoveryPoint}` : lost);
  return isOnlyReplica ? recoveryPoint : logEndOffset;
}

/** Restores the segments from the clean shutdown file, without opening any of them. */
export function closedSegments(options: LoadOptions, { segments, endOffset }: ClosedLog): LoadedSegments {
  const { files, directory, config, nowMs, handles = null } = options;
  return {
    segments: segments.map(
      (each) => new Segment(files, directory, each.baseOffset, config, nowMs, true, '', handles, each),
    ),
    logEndOffset: endOffset,
    rebuilt: new Set(),
    snapshots: [],
    wasCut: false,
    isFolderFlushed: true,
  };
}

/** Lists the directory, creating it if missing. It is listed only once, because a broker opens thousands. */
function namesIn(files: Files, directory: string): string[] {
  try {
    return files.list(directory).map(({ name }) => name);
  } catch (error) {
    if (!(error instanceof FilesError) || error.code !== 'ENOENT') throw error;
    files.makeDirectory(directory);
    return [];
  }
}

/** In ascending order. */
function offsetsIn(names: readonly string[], suffix: string): number[] {
  const offsets: number[] = [];
  for (const name of names) {
    const offset = offsetOfFileName(name, suffix);
    if (offset !== null) offsets.push(offset);
  }
  return offsets.sort((a, b) => a - b);
}

/** Validates every batch, truncates the file at the first invalid one, and rebuilds the indexes. */
function rebuild(
  segment: Segment,
  epochs: LeaderEpochs,
): { readonly nextOffset: number; readonly hasGaps: boolean; readonly problem: string | null } {
  let nextOffset = segment.baseOffset;
  let hasGaps = false;
  segment.resetIndexes();
  const { validBytes, problem } = scanBatches(segment.reader, 0, segment.baseOffset, (batch, position, bytes) => {
    hasGaps ||= batch.baseOffset > nextOffset;
    nextOffset = batch.nextOffset;
    segment.noteBatch(batch.lastOffset, batch.maxTimestamp, position, bytes);
    if (batch.partitionLeaderEpoch > epochs.latestEpoch) epochs.assign(batch.partitionLeaderEpoch, batch.baseOffset);
  });
  if (validBytes < segment.size) segment.file.truncate(validBytes);
  return { nextOffset, hasGaps, problem };
}

/**
 * Rebuilds the producer state from the latest snapshot before the rebuilt segments, by replaying batches. Also fills
 * the transaction indexes of those segments.
 */
export function replayProducers(
  producers: ProducerState,
  segments: readonly Segment[],
  logStartOffset: number,
  logEndOffset: number,
  rebuilt: ReadonlySet<Segment>,
  snapshots?: readonly number[],
  flushedOffset = 0,
): void {
  const firstRebuilt = segments.find((segment) => rebuilt.has(segment));
  producers.load(
    logStartOffset,
    Math.min(logEndOffset, firstRebuilt?.baseOffset ?? logEndOffset),
    logEndOffset,
    snapshots,
  );
  restoreTails(producers, segments);
  for (const [index, segment] of segments.entries()) {
    const endOffset = segments[index + 1]?.baseOffset ?? logEndOffset;
    if (endOffset <= producers.endOffset) continue;
    const first = segment.findBatch(producers.endOffset);
    let nextOffset = producers.endOffset;
    if (first !== null) {
      scanHeaders(segment.reader, first.position, segment.size, (header, position, bytes) => {
        const batch = header.isControl ? readBatch(segment.file, position, bytes) : header;
        nextOffset = batch.nextOffset;
        const aborted = producers.update(batch);
        if (aborted !== null && rebuilt.has(segment)) segment.abortedIndex.append(aborted);
        return true;
      });
    }
    // A transaction marker may be among the missing batches. The snapshot was taken while they were there.
    const isAfterGap = nextOffset < endOffset && endOffset <= flushedOffset;
    if (isAfterGap && producers.loadSnapshot(endOffset)) restoreTails(producers, segments);
    producers.endOffset = endOffset;
    if (endOffset < logEndOffset) producers.takeSnapshot();
  }
}
