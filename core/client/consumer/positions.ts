import type { Clock } from '../../ports/clock.ts';
import { backoffMs } from '../../rpc/backoff.ts';
import type { ConsumerConfig } from '../client-config.ts';
import { ClientError } from '../client-error.ts';
import type { ClientPorts } from '../connections.ts';
import type { LogOffsets } from './log-offsets.ts';
import type { MemberOffsets } from './member-offsets.ts';
import type { TimeQuery } from './offsets.ts';
import { parseResetPolicy, type ResetPolicy } from './reset-policy.ts';
import type { Signal } from './signal.ts';
import type { PartitionState, ResetStrategy, Subscription } from './subscription.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from './timestamps.ts';
import { keyOf, placeOf, type TopicPartition } from './topic-partition.ts';

/**
 * Initializes the positions of assigned partitions from committed offsets, auto.offset.reset, or a seek to either end.
 *
 * Invariants: one lookup runs at a time, with backoff after an incomplete one. A result applies only if the partition
 * still has no position, so a concurrent seek wins. Non-retriable errors are thrown by the next `update`, inside poll.
 */
export class Positions {
  private readonly ports: ClientPorts;
  private readonly clock: Clock;
  private readonly config: ConsumerConfig;
  private readonly policy: ResetPolicy;
  private readonly subscription: Subscription;
  private readonly logOffsets: LogOffsets;
  /** Null without a group. */
  private readonly group: MemberOffsets | null;
  private readonly signal: Signal;
  private task: Promise<void> | null = null;
  /** `waiting` has the partitions that the failed lookup left without a position. */
  private failure: { readonly error: ClientError; readonly waiting: readonly PartitionState[] } | null = null;
  private retryAtMs = 0;
  private failures = 0;

  constructor(
    ports: ClientPorts,
    config: ConsumerConfig,
    subscription: Subscription,
    logOffsets: LogOffsets,
    group: MemberOffsets | null,
    signal: Signal,
  ) {
    this.ports = ports;
    this.clock = ports.clock;
    this.config = config;
    this.policy = parseResetPolicy(config['auto.offset.reset'])!;
    this.subscription = subscription;
    this.logOffsets = logOffsets;
    this.group = group;
    this.signal = signal;
  }

  /**
   * Starts a lookup for partitions without a position, unless one is running. Throws the error of an earlier lookup.
   */
  update(): void {
    if (this.failure !== null) {
      const { error, waiting } = this.failure;
      this.failure = null;
      // After a seek or a revocation the error may no longer apply. If it does, the next lookup fails again.
      if (waiting.every((state) => this.isWaiting(state))) throw error;
    }
    if (this.task !== null || this.retryAtMs > this.clock.monotonic()) return;
    const missing = [...this.subscription.each()].filter((state) => state.position === null && !state.isRevoking);
    if (missing.length === 0) return;
    this.task = this.find(missing).then(
      () => this.done(true),
      (error) => {
        if (error instanceof ClientError && error.retriable) return this.done(false);
        this.failure = {
          error: error instanceof ClientError ? error : new ClientError('UNKNOWN', String(error), { cause: error }),
          waiting: missing.filter((state) => this.isWaiting(state)),
        };
        this.done(false);
      },
    );
  }

  /** Returns the remaining backoff, or infinity if the signal will wake the caller. */
  waitMs(): number {
    if (this.task !== null || this.retryAtMs === 0) return Number.POSITIVE_INFINITY;
    const leftMs = this.retryAtMs - this.clock.monotonic();
    return leftMs > 0 ? leftMs : Number.POSITIVE_INFINITY;
  }

  private done(isComplete: boolean): void {
    this.task = null;
    this.failures = isComplete ? 0 : this.failures + 1;
    const { 'retry.backoff.ms': base, 'retry.backoff.max.ms': max } = this.config;
    const delayMs = isComplete ? 0 : backoffMs(this.ports.random, base, max, this.failures);
    this.retryAtMs = this.clock.monotonic() + delayMs;
    this.signal.ring();
  }

  private async find(states: readonly PartitionState[]): Promise<void> {
    const fresh = states.filter((state) => state.reset === null);
    if (fresh.length > 0) await this.findCommitted(fresh);
    const queries = states
      .filter((state) => state.reset !== null && this.isWaiting(state))
      .map((state) => ({ state, strategy: state.reset! }));
    if (queries.length === 0) return;
    const byDuration = queries.filter(({ strategy }) => strategy === 'by-duration').map(({ state }) => placeOf(state));
    // Fetch the end offsets first. They are the fallback if no record is recent enough, and later records are not
    // missed.
    const ends = byDuration.length === 0 ? null : await this.logOffsets.once(byDuration.map(atEnd));
    const { found, retry } = await this.logOffsets.once(
      queries.map(({ state, strategy }) => ({ ...placeOf(state), timestamp: this.timestampOf(strategy) })),
    );
    for (const { state, strategy } of queries) {
      const first = found.get(state.key)?.offset;
      const offset = first === -1 ? ends?.found.get(state.key)?.offset : first;
      if (offset !== undefined && state.reset === strategy && this.isWaiting(state)) state.seek(offset);
    }
    if (retry.length + (ends?.retry.length ?? 0) > 0)
      throw new ClientError('LEADER_NOT_AVAILABLE', 'offsets', { retriable: true });
  }

  private timestampOf(strategy: ResetStrategy): number {
    if (strategy === 'earliest') return EARLIEST_TIMESTAMP;
    if (strategy === 'latest' || this.policy.kind !== 'by-duration') return LATEST_TIMESTAMP;
    return Math.max(0, this.clock.now() - this.policy.durationMs);
  }

  /** A partition without a committed offset is marked for a reset. */
  private async findCommitted(states: readonly PartitionState[]): Promise<void> {
    const { kind: policy } = this.policy;
    const committed = this.group === null ? [] : await this.group.fetchCommitted(states);
    const byKey = new Map(committed.map((each) => [keyOf(each), each]));
    const without: string[] = [];
    for (const state of states) {
      if (!this.isWaiting(state)) continue;
      const found = byKey.get(state.key);
      if (found !== undefined) {
        state.seek(found.offset);
        state.positionEpoch = found.leaderEpoch;
      } else if (policy === 'none') without.push(state.key);
      else state.requestReset(policy);
    }
    if (without.length > 0) {
      const message = `no committed offset for ${without.sort().join(', ')}, and auto.offset.reset is none`;
      throw new ClientError('NO_OFFSET_FOR_PARTITION', message);
    }
  }

  private isWaiting(state: PartitionState): boolean {
    return state.position === null && this.subscription.isCurrent(state);
  }
}

function atEnd(place: TopicPartition): TimeQuery {
  return { ...place, timestamp: LATEST_TIMESTAMP };
}
