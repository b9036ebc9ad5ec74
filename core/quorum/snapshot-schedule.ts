import type { Clock, Timer } from '../ports/clock.ts';
import type { Applier } from './applier.ts';
import type { QuorumLog } from './quorum-log.ts';
import type { QuorumSettings } from './quorum-settings.ts';
import type { Snapshots } from './snapshots.ts';
import type { StateMachine } from './state-machine.ts';

/**
 * Decides when to take a snapshot (by bytes of records, or by time if there were changes), and when to delete old
 * snapshots and the log before them.
 *
 * Invariant: one snapshot is written at a time. The latest snapshot is kept, and so is the log after the oldest one.
 */
interface SnapshotScheduleOptions {
  readonly clock: Clock;
  readonly settings: QuorumSettings;
  readonly stateMachine: StateMachine;
}

export class SnapshotSchedule {
  private readonly clock: Clock;
  private readonly settings: QuorumSettings;
  private readonly stateMachine: StateMachine;
  private readonly applier: Applier;
  private readonly log: QuorumLog;
  private readonly snapshots: Snapshots;
  /** Runs a file operation that the owner waits for on close. */
  private readonly write: (work: () => Promise<void>) => void;
  private isWriting = false;
  private timer: Timer | null = null;

  constructor(
    options: SnapshotScheduleOptions,
    applier: Applier,
    log: QuorumLog,
    snapshots: Snapshots,
    write: (work: () => Promise<void>) => void,
  ) {
    this.clock = options.clock;
    this.settings = options.settings;
    this.stateMachine = options.stateMachine;
    this.applier = applier;
    this.log = log;
    this.snapshots = snapshots;
    this.write = write;
  }

  start(): void {
    const { snapshotIntervalMaxMs } = this.settings;
    if (snapshotIntervalMaxMs === 0) return;
    this.timer = this.clock.setTimer(snapshotIntervalMaxMs, () => {
      this.start();
      if (this.applier.hasChanged) this.take();
      else this.cleanUp();
    });
  }

  stop(): void {
    this.timer?.cancel();
  }

  /** Called after batches were applied. */
  applied(): void {
    if (this.applier.bytesSinceSnapshot >= this.settings.recordBytesBetweenSnapshotsMax) this.take();
  }

  private take(): void {
    if (this.isWriting) return;
    const { appliedOffset: offset, appliedTimeMs } = this.applier;
    const id = { offset, epoch: this.log.epochBefore(offset) };
    this.applier.snapshotTaken();
    this.isWriting = true;
    this.write(async () => {
      await this.snapshots.create(
        id,
        appliedTimeMs,
        this.stateMachine.snapshot(),
        this.log.voterHistory.before(offset),
      );
      this.isWriting = false;
      this.cleanUp();
    });
  }

  private cleanUp(): void {
    let hasRemoved = false;
    for (; this.snapshots.ids.length > 1 && this.isOldestOutdated(); hasRemoved = true) this.snapshots.removeOldest();
    if (hasRemoved) this.log.deleteBefore(this.snapshots.ids[0]!.offset);
  }

  private isTooLarge(): boolean {
    const { retentionMaxBytes } = this.settings;
    return retentionMaxBytes >= 0 && this.log.bytes + this.snapshots.bytes > retentionMaxBytes;
  }

  private isOldestOutdated(): boolean {
    const { retentionMaxMs } = this.settings;
    if (this.isTooLarge()) return true;
    const ageMs = this.clock.now() - this.snapshots.timestampOf(this.snapshots.ids[0]!);
    return retentionMaxMs >= 0 && ageMs > retentionMaxMs;
  }
}
