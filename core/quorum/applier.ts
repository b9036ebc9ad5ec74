import { recordsOf } from '../protocol/record.ts';
import { batchesIn } from '../protocol/record-batch.ts';
import type { QuorumLog } from './quorum-log.ts';
import type { SnapshotId } from './raft-log.ts';
import type { Snapshots } from './snapshots.ts';
import type { StateMachine } from './state-machine.ts';

/**
 * Applies committed batches to the state machine. At startup it loads the latest snapshot first.
 *
 * Invariant: the state machine holds exactly the records below `appliedOffset`.
 */
export class Applier {
  /** Exclusive. */
  appliedOffset = 0;
  /** The timestamp of the last applied batch, or −1. */
  appliedTimeMs = -1;
  /** Bytes of batches applied since the last snapshot. */
  bytesSinceSnapshot = 0;
  /** Whether records other than leader changes were applied since the last snapshot. */
  hasChanged = false;
  private readonly log: QuorumLog;
  private readonly snapshots: Snapshots;
  private readonly stateMachine: StateMachine;

  constructor(log: QuorumLog, snapshots: Snapshots, stateMachine: StateMachine) {
    this.log = log;
    this.snapshots = snapshots;
    this.stateMachine = stateMachine;
  }

  /** Replaces the state with the snapshot. */
  load(id: SnapshotId): void {
    this.stateMachine.reset();
    const offset = id.offset - 1;
    this.snapshots.read(id, {
      header: (timestamp) => {
        this.appliedTimeMs = timestamp;
      },
      values: (values) => {
        const { appliedTimeMs: appendTimeMs } = this;
        this.stateMachine.apply({ baseOffset: offset, lastOffset: offset, epoch: id.epoch, appendTimeMs, values });
      },
    });
    this.appliedOffset = id.offset;
    this.snapshotTaken();
  }

  snapshotTaken(): void {
    this.bytesSinceSnapshot = 0;
    this.hasChanged = false;
  }

  /** Applies the batches below `offset`. */
  applyTo(offset: number): void {
    while (this.appliedOffset < offset) {
      const bytes = this.log.read(this.appliedOffset, undefined, offset);
      if (bytes.length === 0) {
        throw new Error(
          `${this.log.directory} has no record at offset ${this.appliedOffset}, below the high watermark ${offset}`,
        );
      }
      for (const batch of batchesIn(bytes)) {
        const { baseOffset, lastOffset, partitionLeaderEpoch: epoch, maxTimestamp: appendTimeMs } = batch;
        if (baseOffset > this.appliedOffset) {
          throw new Error(
            `${this.log.directory} is missing offsets ${this.appliedOffset} to ${baseOffset - 1}. Restore the segment, or delete this directory if other controllers have the metadata log.`,
          );
        }
        if (!batch.isControl) {
          const values: Buffer[] = [];
          for (const { value } of recordsOf(batch)) if (value !== null) values.push(value);
          this.stateMachine.apply({ baseOffset, lastOffset, epoch, appendTimeMs, values });
          this.hasChanged = true;
        }
        this.appliedOffset = batch.nextOffset;
        this.appliedTimeMs = appendTimeMs;
        this.bytesSinceSnapshot += batch.bytes;
      }
    }
  }
}
