import type { CoordinatorLog } from '../groups/coordinator-log.ts';
import { CoordinatorShards } from '../groups/coordinator-shards.ts';
import { groupPartition } from '../groups/group-coordinator.ts';
import type { Clock, Timer } from '../ports/clock.ts';
import { ErrorCode } from '../protocol/errors.ts';
import type { MarkerWriter } from './marker-writer.ts';
import { type TopicPartition, TRANSACTION_STATES, type Transaction, type TransactionState } from './transaction.ts';
import { TransactionShard } from './transaction-shard.ts';
import { type Answer, type ProducerIdAndEpoch, refused, type TransactionEvent, verify } from './transitions.ts';

/**
 * A broker's transaction coordinator. It finds the shard of a transactional id, validates requests, and triggers
 * timeouts and expiry. The handlers in `broker/` adapt the API versions to these calls.
 *
 * As in Kafka, an id is stored in partition `hash(id) mod partitions` of `__transaction_state`, using Java's string
 * hash.
 */
export interface TransactionCoordinatorConfig {
  /** The number of partitions of `__transaction_state`; before its creation transaction.state.log.num.partitions. */
  readonly statePartitions: () => number;
  /** transaction.max.timeout.ms */
  readonly timeoutMsMax: number;
  /** transaction.abort.timed.out.transaction.cleanup.interval.ms */
  readonly abortIntervalMs: number;
  /** transactional.id.expiration.ms */
  readonly expirationMs: number;
  /** transaction.remove.expired.transaction.cleanup.interval.ms */
  readonly expirationCheckIntervalMs: number;
  /** transaction.version */
  readonly transactionVersion: () => number;
}

interface TransactionFilter {
  /** An empty list matches all. */
  readonly states: readonly string[];
  readonly producerIds: readonly number[];
  /** Only those open for longer; −1: all. */
  readonly durationMs: number;
  /** The whole id must match; null: all. */
  readonly pattern: Pick<RegExp, 'test'> | null;
}

export class TransactionCoordinator {
  private readonly clock: Clock;
  private readonly config: TransactionCoordinatorConfig;
  private readonly markers: MarkerWriter;
  private readonly takeProducerId: () => Promise<number | null>;
  private readonly shards: CoordinatorShards<TransactionShard>;
  private readonly timers = new Set<Timer>();
  private closed = false;

  constructor(parts: {
    readonly clock: Clock;
    readonly config: TransactionCoordinatorConfig;
    readonly markers: MarkerWriter;
    /** Null: none is available at the moment. */
    readonly takeProducerId: () => Promise<number | null>;
    readonly onProblem?: (message: string) => void;
  }) {
    this.clock = parts.clock;
    this.config = parts.config;
    this.markers = parts.markers;
    this.takeProducerId = parts.takeProducerId;
    this.shards = new CoordinatorShards(parts.onProblem ?? failLoudly);
    this.repeat(this.config.abortIntervalMs, () => this.abortTimedOut());
    this.repeat(this.config.expirationCheckIntervalMs, () => this.expire());
  }

  private repeat(intervalMs: number, act: () => Promise<void>): void {
    const timer = this.clock.setTimer(intervalMs, () => {
      this.timers.delete(timer);
      void act().then(() => {
        if (!this.closed) this.repeat(intervalMs, act);
      });
    });
    this.timers.add(timer);
  }

  /**
   * Called when this broker becomes leader of the partition. Loads its ids. Ignored for the same epoch. The leader
   * epoch is also the coordinator epoch in markers, which fences older coordinators.
   */
  elected(partition: number, leaderEpoch: number, openLog: () => CoordinatorLog): void {
    const { clock, markers, takeProducerId } = this;
    const { transactionVersion } = this.config;
    this.shards.elected(
      partition,
      leaderEpoch,
      openLog,
      (log) =>
        new TransactionShard({
          log,
          clock,
          coordinatorEpoch: leaderEpoch,
          markers,
          takeProducerId,
          transactionVersion,
        }),
    );
  }

  /** This broker no longer leads the partition. */
  resigned(partition: number): void {
    this.shards.resigned(partition);
  }

  close(): void {
    this.closed = true;
    for (const timer of this.timers) timer.cancel();
    this.shards.close();
  }

  partitionOf(transactionalId: string): number {
    return groupPartition(transactionalId, this.config.statePartitions());
  }

  /** The shard, or NOT_COORDINATOR, or COORDINATOR_LOAD_IN_PROGRESS. */
  private shardOf(transactionalId: string): TransactionShard | number {
    return this.shards.find(this.partitionOf(transactionalId));
  }

  private submit(transactionalId: string, event: TransactionEvent): Promise<Answer> {
    if (transactionalId === '') return Promise.resolve(refused(ErrorCode.INVALID_REQUEST));
    const shard = this.shardOf(transactionalId);
    if (typeof shard === 'number') return Promise.resolve(refused(shard));
    return shard.submit(transactionalId, event);
  }

  /**
   * Returns producer id and epoch, and fences the previous producer. `expected`: the id and epoch that the producer has
   * (KIP-360).
   */
  initProducerId(transactionalId: string, timeoutMs: number, expected: ProducerIdAndEpoch | null): Promise<Answer> {
    if (transactionalId === '') return Promise.resolve(refused(ErrorCode.INVALID_REQUEST));
    if (timeoutMs <= 0 || timeoutMs > this.config.timeoutMsMax) {
      return Promise.resolve(refused(ErrorCode.INVALID_TRANSACTION_TIMEOUT));
    }
    return this.submit(transactionalId, { type: 'init', timeoutMs, expected });
  }

  /** Adds partitions to the producer's transaction, and begins one if none is open. */
  async addPartitions(
    transactionalId: string,
    producer: ProducerIdAndEpoch,
    partitions: readonly TopicPartition[],
    clientTransactionVersion: number,
  ): Promise<number> {
    const event = { type: 'add', ...producer, partitions, clientTransactionVersion } as const;
    return (await this.submit(transactionalId, event)).errorCode;
  }

  /**
   * Returns NONE if all partitions are in the producer's open transaction. It is synchronous, so the transaction cannot
   * end before an append in the same tick.
   */
  verify(transactionalId: string, producer: ProducerIdAndEpoch, partitions: readonly TopicPartition[]): number {
    if (transactionalId === '') return ErrorCode.INVALID_REQUEST;
    const shard = this.shardOf(transactionalId);
    if (typeof shard === 'number') return shard;
    return verify(shard.transactions.get(transactionalId), producer, partitions);
  }

  /** Resolves once the outcome is committed, with the producer id and epoch to use next. The markers follow. */
  endTransaction(
    transactionalId: string,
    producer: ProducerIdAndEpoch,
    isCommit: boolean,
    clientTransactionVersion: number,
  ): Promise<Answer> {
    return this.submit(transactionalId, { type: 'end', ...producer, isCommit, clientTransactionVersion });
  }

  async abortTimedOut(): Promise<void> {
    await Promise.all(this.shards.loaded().map((shard) => shard.abortTimedOut()));
  }

  async expire(): Promise<void> {
    await Promise.all(this.shards.loaded().map((shard) => shard.expire(this.config.expirationMs)));
  }

  /** The transaction, or a Kafka error code. */
  describe(transactionalId: string): Transaction | number {
    if (transactionalId === '') return ErrorCode.INVALID_REQUEST;
    const shard = this.shardOf(transactionalId);
    if (typeof shard === 'number') return shard;
    return shard.transactions.get(transactionalId) ?? ErrorCode.TRANSACTIONAL_ID_NOT_FOUND;
  }

  /**
   * The ids of this broker that match the filter, and the filter's unknown states. COORDINATOR_LOAD_IN_PROGRESS while
   * some ids are still loading.
   */
  list(filter: TransactionFilter): {
    readonly errorCode: number;
    readonly unknownStates: string[];
    readonly transactions: Transaction[];
  } {
    const unknownStates = filter.states.filter((each) => !TRANSACTION_STATES.includes(each as TransactionState));
    const nowMs = this.clock.now();
    const transactions: Transaction[] = [];
    // Unknown states match nothing, and do not disable the filter.
    for (const shard of this.shards.loaded()) {
      for (const each of shard.transactions.values()) {
        if (filter.states.length > 0 && !filter.states.includes(each.state)) continue;
        if (filter.producerIds.length > 0 && !filter.producerIds.includes(each.producerId)) continue;
        if (filter.durationMs >= 0 && nowMs - each.startTimestampMs <= filter.durationMs) continue;
        if (filter.pattern !== null && !filter.pattern.test(each.transactionalId)) continue;
        transactions.push(each);
      }
    }
    const errorCode = this.shards.isLoading ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NONE;
    return { errorCode, unknownStates, transactions: errorCode === ErrorCode.NONE ? transactions : [] };
  }
}

function failLoudly(message: string): never {
  throw new Error(message);
}
