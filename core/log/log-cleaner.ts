import { defaultNumber, type NumberOf } from '../config/broker-config-lookup.ts';
import type { Clock, Timer } from '../ports/clock.ts';
import { FilesError } from '../ports/files.ts';
import { type CleaningPlan, dirtyRatio, isDue, planCleaning } from './cleaner.ts';
import { partitionDirName } from './file-names.ts';
import type { Log } from './log.ts';
import { type CleaningResult, cleanLog } from './log-cleaning.ts';
import type { LogDirectory } from './log-directory.ts';

/**
 * Schedules log compaction: one log at a time, the dirtiest first. Progress is stored in each log directory's
 * `cleaner-offset-checkpoint`. `cleaner.ts` selects the range, and `log-cleaning.ts` runs a pass.
 *
 * Invariant: the checkpoint is written after the swap is durable, so it never overstates progress. If it understates
 * it, the range is cleaned again.
 *
 * The cleaner shares the event loop. After each chunk it pauses for twice the time that the chunk took, or longer if
 * log.cleaner.io.max.bytes.per.second requires. It therefore uses at most a third of the thread.
 */
export interface CleanerSettings {
  /** log.cleaner.enable */
  readonly isEnabled: boolean;
  /** log.cleaner.dedupe.buffer.size */
  readonly dedupeBufferBytes: number;
  /** log.cleaner.io.buffer.load.factor */
  readonly loadFactor: number;
  /** log.cleaner.io.max.bytes.per.second, read and written together */
  readonly bytesPerSecondMax: number;
  /** log.cleaner.backoff.ms */
  readonly backoffMs: number;
}

export function cleanerSettingsOf(number: NumberOf, isEnabled: boolean): CleanerSettings {
  return {
    isEnabled,
    dedupeBufferBytes: number('log.cleaner.dedupe.buffer.size'),
    loadFactor: number('log.cleaner.io.buffer.load.factor'),
    bytesPerSecondMax: number('log.cleaner.io.max.bytes.per.second'),
    backoffMs: number('log.cleaner.backoff.ms'),
  };
}

export const DEFAULT_CLEANER_SETTINGS: CleanerSettings = cleanerSettingsOf(defaultNumber, true);

interface CleanableLog {
  readonly log: Log;
  readonly directory: LogDirectory;
}

interface LogCleanerOptions {
  readonly clock: Clock;
  readonly directories: readonly LogDirectory[];
  readonly logs: () => Iterable<CleanableLog>;
  /** Read before every pass, because the settings are dynamic. */
  readonly settings: () => CleanerSettings;
  /** Checkpoints the recovery points, so that recovery does not treat a swapped-in segment as the unflushed tail. */
  readonly checkpointRecovery: () => Promise<void>;
  readonly onProblem: (message: string) => void;
}

const REST_FACTOR = 2;
/** The longest delay that a timer supports. */
const TIMER_MS_MAX = 0x7fff_ffff;

export class LogCleaner {
  private readonly options: LogCleanerOptions;
  private readonly cleaned: ReadonlyMap<LogDirectory, Map<string, number>>;
  /** Logs with unreadable data. They are skipped until the next restart. */
  private readonly uncleanable = new Set<Log>();
  private timer: Timer | null = null;
  private running: Promise<void> | null = null;
  private wake: (() => void) | null = null;
  private isStopped = false;
  /** The number of completed passes, and the bytes that they read and wrote. */
  passCount = 0;
  bytesRead = 0;
  bytesWritten = 0;

  constructor(options: LogCleanerOptions) {
    this.options = options;
    this.cleaned = new Map(options.directories.map((directory) => [directory, directory.readCleanedOffsets()]));
  }

  /** Looks for work every log.cleaner.backoff.ms. */
  start(): void {
    if (this.isStopped) return;
    this.timer = this.options.clock.setTimer(Math.min(this.options.settings().backoffMs, TIMER_MS_MAX), () => {
      this.timer = null;
      void this.cleanDue().then(() => this.start());
    });
  }

  /** Stops the cleaner. Resolves when the current pass has ended. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
    this.timer = null;
    this.wake?.();
    await this.running;
  }

  /** Cleans until no log is due. */
  cleanDue(): Promise<void> {
    this.running ??= this.run().finally(() => {
      this.running = null;
    });
    return this.running;
  }

  private async run(): Promise<void> {
    while (!this.isStopped && this.options.settings().isEnabled) {
      const next = this.dirtiest();
      if (next === null) return;
      if (!(await this.clean(next.plan, next.directory))) return;
    }
  }

  /** The offset up to which the log is clean, or undefined if it was never cleaned. */
  cleanedOffset(log: Log, directory: LogDirectory): number | undefined {
    return this.cleaned.get(directory)?.get(partitionDirName(log.topic, log.partition));
  }

  private dirtiest(): { readonly plan: CleaningPlan; readonly directory: LogDirectory } | null {
    const nowMs = this.options.clock.now();
    let best: { plan: CleaningPlan; directory: LogDirectory } | null = null;
    for (const { log, directory } of this.options.logs()) {
      if (!log.isCompacted || log.segments.length < 2 || log.offline !== null || this.uncleanable.has(log)) continue;
      const plan = planCleaning(log, this.cleanedOffset(log, directory), nowMs);
      if (isDue(plan) && (best === null || dirtyRatio(plan) > dirtyRatio(best.plan))) best = { plan, directory };
    }
    return best;
  }

  /** Returns false if the pass was aborted, in which case an immediate retry is pointless. */
  private async clean(plan: CleaningPlan, directory: LogDirectory): Promise<boolean> {
    const { log } = plan;
    const { clock, onProblem, checkpointRecovery, settings } = this.options;
    try {
      await log.flush();
      await checkpointRecovery();
      if (this.isStopped || log.offline !== null) return false;
      const { dedupeBufferBytes, loadFactor } = settings();
      const pause = this.pacer();
      const result = await cleanLog(plan, { nowMs: clock.now(), dedupeBufferBytes, loadFactor, pause });
      if (result === null) return false;
      this.count(result);
      await this.setCleanedOffset(log, directory, result.endOffset);
      return true;
    } catch (error) {
      if (log.offline !== null) return false; // The log has already reported the failure.
      if (error instanceof FilesError) {
        onProblem(`${log.directory}: compaction failed and will be retried: ${error.message}`);
        return false;
      }
      this.uncleanable.add(log);
      onProblem(`${log.directory}: compaction failed; the log is uncleanable until the next restart: ${String(error)}`);
      return true;
    }
  }

  private count({ bytesRead, bytesWritten }: CleaningResult): void {
    this.passCount++;
    this.bytesRead += bytesRead;
    this.bytesWritten += bytesWritten;
  }

  /** Returns the function that pauses between chunks. It resolves with false if the cleaner was stopped. */
  private pacer(): (bytes: number) => Promise<boolean> {
    const { clock, settings } = this.options;
    let turnStartMs = clock.monotonic();
    return async (bytes) => {
      if (this.isStopped) return false;
      const workedMs = clock.monotonic() - turnStartMs;
      const restMs = Math.max(workedMs * REST_FACTOR, (bytes / settings().bytesPerSecondMax) * 1000 - workedMs);
      await new Promise<void>((resolve) => {
        const timer = clock.setTimer(Math.min(Math.max(restMs, 0), TIMER_MS_MAX), resolve);
        this.wake = () => {
          timer.cancel();
          resolve();
        };
      });
      this.wake = null;
      turnStartMs = clock.monotonic();
      return !this.isStopped;
    };
  }

  private async setCleanedOffset(log: Log, directory: LogDirectory, offset: number): Promise<void> {
    this.cleaned.get(directory)!.set(partitionDirName(log.topic, log.partition), offset);
    await this.writeCheckpoint(directory);
  }

  private async writeCheckpoint(directory: LogDirectory): Promise<void> {
    if (directory.offline !== null) return;
    const offsets = this.cleaned.get(directory)!;
    const entries: { topic: string; partition: number; offset: number }[] = [];
    const known = new Set<string>();
    for (const { log, directory: of } of this.options.logs()) {
      const folder = partitionDirName(log.topic, log.partition);
      const offset = of === directory ? offsets.get(folder) : undefined;
      if (offset === undefined) continue;
      known.add(folder);
      entries.push({ topic: log.topic, partition: log.partition, offset });
    }
    for (const folder of offsets.keys()) if (!known.has(folder)) offsets.delete(folder);
    try {
      await directory.writeCleanedOffsets(entries);
    } catch (error) {
      this.options.onProblem(`${directory.path}: failed to write the cleaner checkpoint: ${String(error)}`);
    }
  }

  /** Lowers the checkpoint after a truncation, because new records above the log end are dirty. */
  onTruncated(log: Log, directory: LogDirectory): void {
    const offset = this.cleanedOffset(log, directory);
    if (offset !== undefined && offset > log.logEndOffset) void this.setCleanedOffset(log, directory, log.logEndOffset);
  }

  /** Drops the checkpoint of a deleted log, so that a new log with its name starts out dirty. */
  forget(log: Log, directory: LogDirectory): void {
    this.uncleanable.delete(log);
    if (this.cleaned.get(directory)!.delete(partitionDirName(log.topic, log.partition)))
      void this.writeCheckpoint(directory);
  }
}
