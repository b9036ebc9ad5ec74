import { ControlType as Control, type ControlType, decodeControlType } from '../../protocol/control-record.ts';
import { type Record, recordDataOf, recordsOf } from '../../protocol/record.ts';
import { batchesIn, type RecordBatch } from '../../protocol/record-batch.ts';
import { RecordCursor, type RecordHeader } from '../../protocol/record-cursor.ts';
import { WireError } from '../../protocol/wire-error.ts';
import { ClientError } from '../client-error.ts';
import type { Deserializer } from '../producer/serializers.ts';
import { BatchView, type OpenBatch } from './batch-view.ts';
import type { PartitionState } from './subscription.ts';

/** A record returned by `poll`. */
export interface ConsumerRecord<K = Buffer, V = Buffer> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds since the epoch. */
  readonly timestamp: number;
  readonly timestampType: 'CreateTime' | 'LogAppendTime';
  readonly key: K | null;
  readonly value: V | null;
  readonly headers: readonly RecordHeader[];
  /** The leader epoch of the record's batch, or -1 if unknown. */
  readonly leaderEpoch: number;
}

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

export interface Deserializers<K, V> {
  readonly key: Deserializer<K>;
  readonly value: Deserializer<V>;
}

/**
 * The fetched data of one partition. Batches are decompressed and decoded only when poll reaches them.
 *
 * Invariants:
 * - Records before the fetch offset are skipped, because brokers send whole batches.
 * - Control batches are never returned.
 * - With read_committed, a producer's records between an aborted transaction's first offset and its marker are skipped.
 * - `nextOffset` is where the next fetch starts. It advances past skipped records too.
 */
export class FetchedPartition {
  readonly state: PartitionState;
  nextOffset: number;
  /** The leader epoch of the batch before `nextOffset`, even if it was skipped. -1 before the first batch. */
  lastEpoch = -1;
  private readonly batches: Iterator<RecordBatch>;
  private readonly aborted: AbortedTransaction[] | null;
  private readonly abortedProducers = new Set<number>();
  private readonly checksCrc: boolean;
  private batch: OpenBatch | null = null;
  private failure: ClientError | null = null;

  constructor(
    state: PartitionState,
    fetchOffset: number,
    records: Buffer,
    aborted: readonly AbortedTransaction[] | null,
    checksCrc: boolean,
  ) {
    this.state = state;
    this.nextOffset = fetchOffset;
    this.batches = batchesIn(records);
    this.aborted = aborted === null ? null : [...aborted].sort((a, b) => a.firstOffset - b.firstOffset);
    this.checksCrc = checksCrc;
  }

  /**
   * Appends up to `countMax` records to `target`. Returns false if none remain. Once it throws ClientError, every later
   * call does.
   */
  take<K, V>(target: ConsumerRecord<K, V>[], countMax: number, deserializers: Deserializers<K, V>): boolean {
    if (this.failure !== null) throw this.failure;
    const end = target.length + countMax;
    try {
      while (target.length < end) {
        const batch = this.batch ?? this.openNext();
        if (batch === null) return false;
        const record = this.next(batch, deserializers);
        if (record !== null) target.push(record);
      }
    } catch (error) {
      this.failure = this.asClientError(error);
      throw this.failure;
    }
    return true;
  }

  /**
   * Appends at least one batch, up to `recordsMax` records, starting with any partly read batch. Returns false if none
   * remain. Throws ClientError.
   */
  takeBatches(target: BatchView[], recordsMax: number): boolean {
    if (this.failure !== null) throw this.failure;
    let left = recordsMax;
    try {
      while (left > 0) {
        const batch = this.batch ?? this.openNext();
        if (batch === null) return false;
        target.push(new BatchView(this.state, batch, this.nextOffset));
        left -= batch.recordCount;
        this.batch = null;
        this.nextOffset = batch.nextOffset;
        this.lastEpoch = batch.partitionLeaderEpoch;
      }
    } catch (error) {
      this.failure = this.asClientError(error);
      throw this.failure;
    }
    return true;
  }

  /** Returns the next record of the open batch. Returns null at its end, or for a record before the position. */
  private next<K, V>(batch: OpenBatch, deserializers: Deserializers<K, V>): ConsumerRecord<K, V> | null {
    const { cursor, partitionLeaderEpoch } = batch;
    if (!cursor.next()) {
      this.nextOffset = batch.nextOffset;
      this.batch = null;
      return null;
    }
    const offset = batch.baseOffset + cursor.offsetDelta;
    if (offset < this.nextOffset) return null;
    const { topic, partition } = this.state;
    const { key, value } = cursor;
    const record: ConsumerRecord<K, V> = {
      topic,
      partition,
      offset,
      timestamp: batch.logAppendTime ?? batch.baseTimestamp + cursor.timestampDelta,
      timestampType: batch.logAppendTime === null ? 'CreateTime' : 'LogAppendTime',
      key: key === null ? null : this.deserialized(offset, 'key', deserializers.key, key),
      value: value === null ? null : this.deserialized(offset, 'value', deserializers.value, value),
      headers: cursor.headers(),
      leaderEpoch: partitionLeaderEpoch,
    };
    this.nextOffset = offset + 1;
    this.lastEpoch = partitionLeaderEpoch;
    return record;
  }

  private deserialized<T>(offset: number, what: string, deserializer: Deserializer<T>, bytes: Buffer): T {
    try {
      return deserializer(this.state.topic, bytes);
    } catch (cause) {
      const message = `cannot deserialize the ${what} of ${this.state.key} at offset ${offset}: ${(cause as Error).message}; seek past the record to continue`;
      throw new ClientError('DESERIALIZATION', message, { cause });
    }
  }

  /** Opens the next batch with records for the application, or returns null. */
  private openNext(): OpenBatch | null {
    for (;;) {
      const { value: batch, done } = this.batches.next();
      if (done || batch === undefined) return null;
      if (batch.nextOffset <= this.nextOffset) continue;
      if (this.checksCrc && !batch.isCrcValid) {
        throw new ClientError(
          'CORRUPT_MESSAGE',
          `the batch of ${this.state.key} at offset ${batch.baseOffset} has an invalid CRC`,
          {
            code: 2,
          },
        );
      }
      if (!this.isVisible(batch)) {
        this.nextOffset = batch.nextOffset;
        this.lastEpoch = batch.partitionLeaderEpoch;
        continue;
      }
      this.batch = opened(batch);
      return this.batch;
    }
  }

  private isVisible(batch: RecordBatch): boolean {
    if (this.aborted !== null && batch.hasProducerId) {
      while (this.aborted.length > 0 && this.aborted[0]!.firstOffset <= batch.lastOffset) {
        this.abortedProducers.add(this.aborted.shift()!.producerId);
      }
      if (batch.isControl && controlTypeOf(batch) === Control.ABORT) this.abortedProducers.delete(batch.producerId);
      else if (batch.isTransactional && this.abortedProducers.has(batch.producerId)) return false;
    }
    return !batch.isControl;
  }

  private asClientError(error: unknown): ClientError {
    if (error instanceof ClientError) return error;
    if (!(error instanceof WireError)) throw error;
    const message = `${this.state.key} at offset ${this.nextOffset} cannot be decoded: ${error.message}`;
    return new ClientError('CORRUPT_MESSAGE', message, { code: 2, cause: error });
  }
}

function opened(batch: RecordBatch): OpenBatch {
  return {
    cursor: new RecordCursor(recordDataOf(batch), batch.recordCount),
    recordCount: batch.recordCount,
    baseOffset: batch.baseOffset,
    nextOffset: batch.nextOffset,
    baseTimestamp: batch.baseTimestamp,
    logAppendTime: batch.isLogAppendTime ? batch.maxTimestamp : null,
    partitionLeaderEpoch: batch.partitionLeaderEpoch,
  };
}

function controlTypeOf(batch: RecordBatch): ControlType | number {
  const first = recordsOf(batch).next().value as Record | undefined;
  return first === undefined ? -1 : decodeControlType(first.key);
}
