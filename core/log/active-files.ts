import { FilesError } from '../ports/files.ts';
import type { Log } from './log.ts';
import type { Segment } from './segment.ts';

/**
 * Writes what a log buffers in memory to its directory: the active segment's index entries and the leader epochs. The
 * broker does not need this, but a user who lists or dumps the files of a running broker does.
 *
 * Invariant: a round does bounded work, and never runs on the produce path. Indexes are not flushed, because recovery
 * rebuilds those of the active segment.
 */
export const ACTIVE_FILES_INTERVAL_MS = 1000;
export const LOGS_PER_ROUND_MAX = 64;
/** On a broker with more logs, a partition gets these files with its first record. An idle one stays cheap. */
const LOGS_FOR_EMPTY_FILES_MAX = 256;

export class ActiveFiles {
  /** In the order in which they fell behind, so that every log gets its turn. */
  private readonly behind = new Set<Log>();

  writeRound(logs: readonly Log[]): void {
    const includesEmpty = logs.length <= LOGS_FOR_EMPTY_FILES_MAX;
    for (const log of logs) {
      if (log.offline === null && (includesEmpty || log.logEndOffset > 0) && isBehind(log)) this.behind.add(log);
    }
    let left = LOGS_PER_ROUND_MAX;
    for (const log of this.behind) {
      if (left-- === 0) return;
      this.behind.delete(log);
      if (log.offline === null) write(log);
    }
  }
}

function activeOf(log: Log): Segment {
  return log.segments.at(-1)!;
}

function isBehind(log: Log): boolean {
  return log.epochs.isUnsaved || activeOf(log).indexFiles.some((file) => !file.isSaved);
}

function write(log: Log): void {
  try {
    log.epochs.saveOrCreate();
    for (const file of activeOf(log).indexFiles) file.save();
  } catch (error) {
    // The entries stay in memory. A lasting disk failure takes the log offline at its next append or roll.
    if (!(error instanceof FilesError)) throw error;
  } finally {
    activeOf(log).closeIndexes();
  }
}
