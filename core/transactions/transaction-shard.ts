import type { Append, CoordinatorLog } from '../groups/coordinator-log.ts';
import type { Shard } from '../groups/coordinator-shards.ts';
import { type Clock, sleep } from '../ports/clock.ts';
import { ErrorCode } from '../protocol/errors.ts';
import type { MarkerWriter } from './marker-writer.ts';
import { decodeTransactionRecord, transactionRecord } from './records.ts';
import { isPrepared, partitionsOf, type Transaction } from './transaction.ts';
import {
  type Answer,
  type DecisionContext,
  decide,
  isTimedOut,
  refused,
  type TransactionEvent,
} from './transitions.ts';

/**
 * The transactional ids of one partition of `__transaction_state`: keeps their state in memory, and carries out the
 * decisions of `transitions.ts`.
 *
 * Invariants: state changes only by replaying committed records. Each id has at most one pending decision, also after
 * its client has timed out with COORDINATOR_NOT_AVAILABLE. A prepared transaction is continued until it is complete, if
 * necessary by the next leader. After `close` nothing has an effect.
 */
interface TransactionShardParts {
  readonly log: CoordinatorLog;
  readonly clock: Clock;
  /** The partition's leader epoch. Markers carry it, so that those of an older coordinator are rejected. */
  readonly coordinatorEpoch: number;
  readonly markers: MarkerWriter;
  /** A new producer id; null: none is available at the moment. */
  readonly takeProducerId: () => Promise<number | null>;
  /** The cluster's transaction.version: from 1 on records are written in the flexible format. */
  readonly transactionVersion: () => number;
}

const RETRY_BACKOFF_MS = 100;

export class TransactionShard implements Shard {
  readonly transactions = new Map<string, Transaction>();
  private readonly parts: TransactionShardParts;
  /** Ids with an uncommitted record, or markers that are being written. */
  private readonly pending = new Set<string>();
  private closed = false;

  constructor(parts: TransactionShardParts) {
    this.parts = parts;
  }

  /** Replays the log, and continues prepared transactions. */
  load(): void {
    this.parts.log.readAll((key, value) => {
      const record = decodeTransactionRecord(key, value);
      if (record !== null) this.replay(record.transactionalId, record.value);
    });
    for (const transaction of this.transactions.values()) {
      if (isPrepared(transaction)) void this.complete(transaction.transactionalId);
    }
  }

  /** This broker is no longer the coordinator, or stops. */
  close(): void {
    this.closed = true;
  }

  private replay(transactionalId: string, value: Transaction | null): void {
    if (value === null) this.transactions.delete(transactionalId);
    else this.transactions.set(transactionalId, value);
  }

  private context(): DecisionContext {
    const { clock, transactionVersion } = this.parts;
    return {
      nowMs: clock.now(),
      transactionVersion: transactionVersion(),
      isPending: false,
      newProducerId: null,
    };
  }

  /** Decides, stores the record, and returns the result. Never rejects. */
  async submit(transactionalId: string, event: TransactionEvent): Promise<Answer> {
    let newProducerId: number | null = null;
    for (;;) {
      if (this.closed) return refused(ErrorCode.NOT_COORDINATOR);
      // A new id can be pending before it has a transaction: of two concurrent InitProducerId only one may create it.
      const isPending = this.pending.has(transactionalId);
      const transaction = this.transactions.get(transactionalId);
      if (isPending && transaction === undefined) return refused(ErrorCode.CONCURRENT_TRANSACTIONS);
      const context = { ...this.context(), isPending, newProducerId };
      const decision = decide(transactionalId, transaction, event, context);
      switch (decision.kind) {
        case 'answer':
          return decision.answer;
        case 'needsProducerId':
          newProducerId = await this.parts.takeProducerId();
          // As in Kafka, a retriable error.
          if (newProducerId === null) return refused(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
          break;
        case 'store': {
          const errorCode = await this.store(transactionalId, decision.next).answer;
          return errorCode === ErrorCode.NONE ? decision.answer : refused(errorCode);
        }
      }
    }
  }

  private store(transactionalId: string, next: Transaction | null): Append {
    const { log, transactionVersion } = this.parts;
    const append = log.append([transactionRecord(transactionalId, next, transactionVersion() >= 1 ? 1 : 0)]);
    if (append.refused !== ErrorCode.NONE) return append;
    this.pending.add(transactionalId);
    void append.committed.then((errorCode) => {
      // If leadership was lost, the next leader may or may not have the record.
      if (errorCode !== ErrorCode.NONE || this.closed) return;
      this.pending.delete(transactionalId);
      this.replay(transactionalId, next);
      if (next !== null && isPrepared(next)) void this.complete(transactionalId);
    });
    return append;
  }

  /**
   * Writes the markers of a prepared transaction, then its Complete… record. Retries until it has succeeded or the
   * shard is closed.
   */
  private async complete(transactionalId: string): Promise<void> {
    const { clock, markers, coordinatorEpoch } = this.parts;
    const prepared = this.transactions.get(transactionalId)!;
    this.pending.add(transactionalId);
    const { producerId, producerEpoch } = prepared;
    const marker = {
      producerId,
      producerEpoch,
      coordinatorEpoch,
      isCommit: prepared.state === 'PrepareCommit',
      transactionVersion: prepared.clientTransactionVersion,
    };
    let rest = [...partitionsOf(prepared)];
    while (rest.length > 0 && !this.closed) {
      rest = [...(await markers.write(marker, rest))];
      if (rest.length > 0) await sleep(clock, RETRY_BACKOFF_MS);
    }
    while (!this.closed) {
      const decision = decide(transactionalId, prepared, { type: 'complete' }, this.context());
      if (decision.kind !== 'store')
        throw new Error(`unexpected decision ${decision.kind} while completing ${transactionalId}`);
      if (this.store(transactionalId, decision.next).refused === ErrorCode.NONE) return;
      await sleep(clock, RETRY_BACKOFF_MS);
    }
  }

  /** Aborts transactions whose timeout has expired. */
  async abortTimedOut(): Promise<void> {
    const nowMs = this.parts.clock.now();
    for (const transaction of [...this.transactions.values()]) {
      if (isTimedOut(transaction, nowMs)) await this.submit(transaction.transactionalId, { type: 'timeout' });
    }
  }

  /** Removes ids that were idle for `expirationMs`. */
  async expire(expirationMs: number): Promise<void> {
    const beforeMs = this.parts.clock.now() - expirationMs;
    for (const { transactionalId, lastUpdateTimestampMs } of [...this.transactions.values()]) {
      if (lastUpdateTimestampMs <= beforeMs) await this.submit(transactionalId, { type: 'expire', expirationMs });
    }
  }
}
