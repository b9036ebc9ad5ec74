import type { SimWorld } from '../../ports/sim/world.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import {
  type Append,
  COMMITTED_AT_ONCE,
  type CoordinatorLog,
  refusedAppend,
  type TransactionalProducer,
} from '../coordinator-log.ts';
import type { GroupConfig } from '../group-config.ts';
import type { GroupCoordinatorConfig } from '../group-coordinator.ts';
import type { CoordinatorRecord } from '../records.ts';

export const COORDINATOR_CONFIG: GroupCoordinatorConfig = {
  initialRebalanceDelayMs: 100,
  sessionTimeoutMinMs: 1000,
  sessionTimeoutMaxMs: 60_000,
  sizeMax: 100,
  offsetsPartitions: () => 1,
  offsetMetadataLengthMax: 16,
  offsetsRetentionMs: 60_000,
  offsetsRetentionCheckIntervalMs: 10_000,
  consumer: {
    sessionTimeoutMs: 45_000,
    heartbeatIntervalMs: 5000,
    assignmentIntervalMs: 0,
    regexRefreshIntervalMs: 600_000,
    sizeMax: 100,
    migrationPolicy: 'bidirectional',
    assignors: ['uniform', 'range'],
  },
  share: { sizeMax: 3, initializeRetryMs: 30_000 },
};

/** A default group config for tests. */
export const GROUP_CONFIG: GroupConfig = {
  consumerSessionTimeoutMs: 45_000,
  consumerHeartbeatIntervalMs: 5000,
  consumerAssignmentIntervalMs: 0,
  shareSessionTimeoutMs: 45_000,
  shareHeartbeatIntervalMs: 5000,
  shareAssignmentIntervalMs: 0,
  shareRecordLockDurationMs: 30_000,
  shareDeliveryCountLimit: 5,
  sharePartitionMaxRecordLocks: 2000,
  shareAutoOffsetReset: { kind: 'latest' },
  shareIsolationLevel: 'read_uncommitted',
  shareRenewAcknowledgeEnable: true,
};

/**
 * An in-memory `__consumer_offsets` partition. Appends are committed after a delay, unless the test holds them back or
 * ends the leadership. A reopened log keeps its records.
 */
export class MemoryLog implements CoordinatorLog {
  /** The committed records. */
  readonly records: (CoordinatorRecord & { readonly producerId: number | null })[] = [];
  /** Commit markers, each with the number of records before it. */
  readonly markers: { readonly after: number; readonly producerId: number }[] = [];
  /** The error with which appends are rejected. */
  errorCode: number = ErrorCode.NONE;
  problem: number = ErrorCode.NONE;
  isHeld = false;
  /** While true, the shard cannot load. */
  isLoading = false;
  whenLoaded = (): void => {};
  private waiting: { readonly records: MemoryLog['records']; readonly settle: (errorCode: number) => void }[] = [];
  private readonly world: SimWorld;

  constructor(world: SimWorld) {
    this.world = world;
  }

  append(appended: readonly CoordinatorRecord[], transaction?: TransactionalProducer): Append {
    const records = appended.map((each) => ({ ...each, producerId: transaction?.producerId ?? null }));
    const refused = this.problem === ErrorCode.NONE ? this.errorCode : this.problem;
    if (refused !== ErrorCode.NONE) return refusedAppend(refused);
    if (records.length === 0 && this.waiting.length === 0) return COMMITTED_AT_ONCE;
    const committed = new Promise<number>((resolve) => {
      this.waiting.push({ records, settle: resolve });
    });
    if (!this.isHeld) this.world.after(3, () => this.commit(1));
    return { refused: ErrorCode.NONE, committed, answer: committed };
  }

  /** Commits the oldest `count` appends. */
  commit(count = this.waiting.length): void {
    for (const { records, settle } of this.waiting.splice(0, count)) {
      this.records.push(...records);
      settle(ErrorCode.NONE);
    }
  }

  /** Ends the leadership. The next leader has the oldest `kept` uncommitted appends. */
  lose(kept = 0): void {
    this.problem = ErrorCode.NOT_COORDINATOR;
    for (const { records } of this.waiting.slice(0, kept)) this.records.push(...records);
    for (const { settle } of this.waiting.splice(0)) settle(ErrorCode.NOT_COORDINATOR);
  }

  whenCommitted(then: () => void): void {
    if (this.isLoading) this.whenLoaded = then;
    else then();
  }

  readAll(
    visit: (key: Buffer, value: Buffer | null, producerId: number | null) => void,
    onMarker?: (producerId: number, isCommit: boolean) => void,
  ): void {
    const markers = [...this.markers];
    this.records.forEach(({ key, value, producerId }, i) => {
      for (; markers[0] !== undefined && markers[0].after <= i; markers.shift())
        onMarker?.(markers[0].producerId, true);
      visit(key, value, producerId);
    });
    for (const { producerId } of markers) onMarker?.(producerId, true);
  }

  close(): void {
    for (const { settle } of this.waiting.splice(0)) settle(ErrorCode.NOT_COORDINATOR);
  }
}
