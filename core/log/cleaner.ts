import type { Log } from './log.ts';
import type { Segment } from './segment.ts';

/**
 * Pure functions that decide which part of a compacted log is cleanable, and how urgent it is.
 *
 *     | clean: unique keys, aging tombstones | dirty, cleanable | uncleanable: too recent, unstable or active |
 *     0                        firstDirtyOffset   firstUncleanableOffset                                  log end
 *
 * Invariant: nothing in the active segment, or at or above the last stable offset, is cleaned.
 */
export interface CleaningPlan {
  readonly log: Log;
  readonly firstDirtyOffset: number;
  /** The base offset of a segment. */
  readonly firstUncleanableOffset: number;
  /** The size of the segments below the first dirty offset, and of the cleanable ones. */
  readonly cleanBytes: number;
  readonly cleanableBytes: number;
  /** The oldest dirty record is older than max.compaction.lag.ms. */
  readonly isOverdue: boolean;
}

/** The fraction of the bytes in a pass that have not been cleaned before. */
export function dirtyRatio(plan: CleaningPlan): number {
  const total = plan.cleanBytes + plan.cleanableBytes;
  return total === 0 ? 0 : plan.cleanableBytes / total;
}

/** Whether the log should be cleaned now. */
export function isDue(plan: CleaningPlan): boolean {
  if (plan.cleanableBytes === 0) return false;
  return plan.isOverdue || dirtyRatio(plan) > plan.log.config.minCleanableDirtyRatio;
}

/** `cleanedOffset` comes from the checkpoint. It is ignored if it is outside the log. */
export function planCleaning(log: Log, cleanedOffset: number | undefined, nowMs: number): CleaningPlan {
  const { segments, config } = log;
  const activeBase = segments[segments.length - 1]!.baseOffset;
  const isSound =
    cleanedOffset !== undefined && cleanedOffset >= log.logStartOffset && cleanedOffset <= log.logEndOffset;
  const firstDirtyOffset = isSound ? cleanedOffset : log.logStartOffset;
  const dirty = sealedFrom(segments, firstDirtyOffset);
  let bound = Math.min(log.lastStableOffset, activeBase);
  if (config.minCompactionLagMs > 0) {
    const young = dirty.find((segment) => segment.maxTimestamp > nowMs - config.minCompactionLagMs);
    if (young !== undefined) bound = Math.min(bound, young.baseOffset);
  }
  bound = Math.max(bound, firstDirtyOffset);
  const firstUncleanableOffset = sealedFrom(segments, bound)[0]?.baseOffset ?? activeBase;
  let cleanBytes = 0;
  for (const segment of segments) if (segment.baseOffset < firstDirtyOffset) cleanBytes += segment.size;
  let cleanableBytes = 0;
  for (const segment of dirty) if (segment.baseOffset < firstUncleanableOffset) cleanableBytes += segment.size;
  return {
    log,
    firstDirtyOffset,
    firstUncleanableOffset,
    cleanBytes,
    cleanableBytes,
    isOverdue: isOverdue(dirty, nowMs - config.maxCompactionLagMs),
  };
}

function isOverdue(dirty: readonly Segment[], untilMs: number): boolean {
  if (untilMs <= 0) return false;
  return dirty.some((segment) => segment.firstTimestamp > 0 && segment.firstTimestamp < untilMs);
}

/** The inactive segments from the one that contains `offset` onward. */
export function sealedFrom(segments: readonly Segment[], offset: number): Segment[] {
  const last = segments.length - 1;
  return segments.filter((_, index) => index < last && segments[index + 1]!.baseOffset > offset);
}

/**
 * Groups adjacent segments whose data and indexes fit into one segment. `firstUncleanableOffset` bounds the offsets of
 * the last segment.
 */
export function groupSegments(
  segments: readonly Segment[],
  limits: { readonly segmentBytes: number; readonly segmentIndexBytes: number },
  firstUncleanableOffset: number,
): Segment[][] {
  const groups: Segment[][] = [];
  let group: Segment[] = [];
  let bytes = 0;
  let offsetIndexBytes = 0;
  let timeIndexBytes = 0;
  for (const [index, segment] of segments.entries()) {
    const lastOffset = (segments[index + 1]?.baseOffset ?? firstUncleanableOffset) - 1;
    const fits =
      group.length > 0 &&
      bytes + segment.size <= limits.segmentBytes &&
      offsetIndexBytes + segment.offsetIndex.entries.bytes <= limits.segmentIndexBytes &&
      timeIndexBytes + segment.timeIndex.entries.bytes <= limits.segmentIndexBytes &&
      (segment.size === 0 || lastOffset - group[0]!.baseOffset <= 0x7fff_ffff);
    if (!fits) {
      group = [];
      groups.push(group);
      bytes = 0;
      offsetIndexBytes = 0;
      timeIndexBytes = 0;
    }
    group.push(segment);
    bytes += segment.size;
    offsetIndexBytes += segment.offsetIndex.entries.bytes;
    timeIndexBytes += segment.timeIndex.entries.bytes;
  }
  return groups;
}
