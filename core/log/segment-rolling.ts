import type { Random } from '../ports/random.ts';
import { isCompacted, type LogConfig } from './log-config.ts';
import type { Segment } from './segment.ts';

/**
 * Decides when a log rolls a new segment: when an append would exceed the active segment's size, index capacity, 32-bit
 * relative offset or age. An empty segment rolls only for an offset overflow.
 *
 * Logs created together would roll together, so a random jitter (segment.jitter.ms) is subtracted from segment.ms. It
 * is drawn when the log is opened and at each roll.
 */
/** The batches that are about to be appended. */
export interface Incoming {
  readonly bytes: number;
  readonly lastOffset: number;
  /** The max timestamp, or −1 if there is none. */
  readonly timestamp: number;
}

/** The parts of the active segment that the decision reads. */
export type RollingSegment = Pick<Segment, 'size' | 'baseOffset' | 'isIndexFull' | 'rollAgeMs'>;

const OFFSET_DELTA_MAX = 0x7fff_ffff;
const JITTER_MS_MAX = 0x7fff_ffff;

/** Whether `incoming` needs a new segment. `jitterMs` is the result of `drawRollJitterMs` for `active`. */
export function isRollDue(
  active: RollingSegment,
  incoming: Incoming,
  config: LogConfig,
  jitterMs: number,
  nowMs: number,
): boolean {
  if (incoming.lastOffset - active.baseOffset > OFFSET_DELTA_MAX) return true;
  const { size } = active;
  if (size === 0) return false;
  const isFull = size > config.segmentBytes - incoming.bytes || active.isIndexFull;
  return isFull || active.rollAgeMs(nowMs, incoming.timestamp) > rollMs(config) - jitterMs;
}

/** Draws the jitter for the next time-based roll. Uses no random number if segment.jitter.ms is 0. */
export function drawRollJitterMs(config: LogConfig, random: Random): number {
  const boundMs = Math.min(config.segmentJitterMs, rollMs(config), JITTER_MS_MAX);
  return boundMs <= 0 ? 0 : random.integer(boundMs);
}

/** segment.ms, capped at max.compaction.lag.ms for a compacted log, because the active segment is never cleaned. */
function rollMs(config: LogConfig): number {
  const { segmentMs, maxCompactionLagMs } = config;
  return isCompacted(config) ? Math.min(segmentMs, maxCompactionLagMs) : segmentMs;
}
