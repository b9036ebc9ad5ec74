import type { Clock } from '../ports/clock.ts';
import type { Log } from './log.ts';
import type { LogDirectory } from './log-directory.ts';
import type { ManagedLogs } from './managed-logs.ts';

/**
 * Writes the checkpoint files of all log directories from the current state of their logs. `log-manager.ts` schedules
 * the writes.
 *
 * Invariant: an offline directory is not written, and a log that failed to open is in no checkpoint. A failed write is
 * reported and does not stop the others.
 */
type CheckpointKind = (typeof KINDS)[number];
const KINDS = ['recoveryPoints', 'logStarts', 'highWatermarks'] as const;

interface LogCheckpointsOptions {
  readonly clock: Clock;
  readonly directories: readonly LogDirectory[];
  readonly managed: ManagedLogs;
  readonly onProblem: (message: string) => void;
}

export class LogCheckpoints {
  private readonly options: LogCheckpointsOptions;
  private soon: Promise<void> | null = null;
  private isAllDue = false;
  private creation: Promise<unknown> | null = null;

  constructor(options: LogCheckpointsOptions) {
    this.options = options;
  }

  /** Writes one kind of checkpoint in every log directory. */
  async write(kind: CheckpointKind): Promise<void> {
    const { directories, managed, onProblem } = this.options;
    for (const directory of directories) {
      if (directory.offline !== null) continue;
      const logs: Log[] = [];
      for (const known of managed.values()) {
        if (known.directory === directory && known.log.segments.length > 0) logs.push(known.log);
      }
      try {
        if (kind === 'recoveryPoints') await directory.writeRecoveryPoints(logs);
        else if (kind === 'logStarts') await directory.writeLogStarts(logs);
        else await directory.writeHighWatermarks(logs);
      } catch (error) {
        onProblem(`${directory.path}: failed to write the ${kind} checkpoint: ${String(error)}`);
      }
    }
  }

  /** Creates the missing checkpoint files. A failure is left to the periodic writes to report. */
  create(): void {
    this.creation = Promise.allSettled(this.options.directories.map((directory) => directory.createCheckpoints()));
  }

  /** Writes the recovery points once for all truncations in a tick. */
  recoveryPointsSoon(): Promise<void> {
    this.soon ??= new Promise<void>((resolve) => this.options.clock.defer(resolve)).then(() => {
      this.soon = null;
      return this.write('recoveryPoints');
    });
    return this.soon;
  }

  /** Writes all checkpoints once for all deletions in a tick. */
  allSoon(): void {
    if (this.isAllDue) return;
    this.isAllDue = true;
    this.options.clock.defer(() => {
      if (!this.isAllDue) return;
      this.isAllDue = false;
      for (const kind of KINDS) void this.write(kind);
    });
  }

  async writeAll(): Promise<void> {
    this.isAllDue = false;
    if (this.creation !== null) await this.creation;
    for (const kind of KINDS) await this.write(kind);
  }
}
