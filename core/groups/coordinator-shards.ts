import { ErrorCode } from '../protocol/errors.ts';
import type { LedLog } from './coordinator-log.ts';

/**
 * The internal topic partitions that this broker coordinates. Each gets a new shard for every leader epoch.
 *
 * Invariants: a shard loads only after its log is fully committed, so it never exposes state that a later leader could
 * lack. It is unreachable after `resigned`, or once its log reports lost leadership.
 */
export interface Shard {
  /** Builds the state from the log. */
  load(): void;
  /** Cancels all pending work. Parked requests get NOT_COORDINATOR. */
  close(): void;
}

interface Held<S> {
  readonly leaderEpoch: number;
  readonly log: LedLog;
  shard: S | null;
}

export class CoordinatorShards<S extends Shard> {
  private readonly held = new Map<number, Held<S>>();
  private readonly onProblem: (message: string) => void;

  constructor(onProblem: (message: string) => void) {
    this.onProblem = onProblem;
  }

  /** Called when this broker becomes leader of the partition. Ignored for the same or an older epoch. */
  elected<L extends LedLog>(partition: number, leaderEpoch: number, openLog: () => L, make: (log: L) => S): void {
    const before = this.held.get(partition);
    if (before !== undefined && before.leaderEpoch >= leaderEpoch) return;
    this.resigned(partition);
    const log = openLog();
    const held: Held<S> = { leaderEpoch, log, shard: null };
    this.held.set(partition, held);
    log.whenCommitted(() => {
      if (this.held.get(partition) !== held) return;
      const shard = make(log);
      try {
        shard.load();
        held.shard = shard;
      } catch (error) {
        shard.close();
        log.close();
        this.onProblem(`failed to load coordinator partition ${partition}: ${String(error)}`);
      }
    });
  }

  resigned(partition: number): void {
    const held = this.held.get(partition);
    if (held === undefined) return;
    this.held.delete(partition);
    held.shard?.close();
    held.log.close();
  }

  /** The shard, or NOT_COORDINATOR, or COORDINATOR_LOAD_IN_PROGRESS. */
  find(partition: number): S | number {
    const held = this.held.get(partition);
    if (held === undefined || held.log.problem !== ErrorCode.NONE) return ErrorCode.NOT_COORDINATOR;
    return held.shard ?? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  }

  /** The loaded shards in partition order. */
  loaded(): S[] {
    const found: S[] = [];
    for (const { shard, log } of this.held.values()) {
      if (shard !== null && log.problem === ErrorCode.NONE) found.push(shard);
    }
    return found;
  }

  get isLoading(): boolean {
    for (const { shard, log } of this.held.values()) {
      if (shard === null && log.problem === ErrorCode.NONE) return true;
    }
    return false;
  }

  close(): void {
    for (const partition of [...this.held.keys()]) this.resigned(partition);
  }
}
