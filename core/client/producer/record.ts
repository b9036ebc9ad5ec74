import type { ClientError } from '../client-error.ts';

export interface RecordHeader {
  readonly key: string;
  readonly value: Uint8Array | string | null;
}

/** A record to send. A null value is a tombstone. */
export interface ProducerRecord<K = unknown, V = unknown> {
  readonly topic: string;
  readonly value: V | null;
  readonly key?: K | null;
  /** The partition to send to. Default: chosen by the partitioner. */
  readonly partition?: number;
  /** Milliseconds since the epoch. Default: now. */
  readonly timestamp?: number;
  readonly headers?: readonly RecordHeader[];
}

/**
 * Where a record was written. `offset` is -1 with acks=0, and for a duplicate whose offset the broker no longer has.
 */
export interface RecordMetadata {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** The record's timestamp, or the broker's if the topic uses LogAppendTime. */
  readonly timestamp: number;
}

/** Called once per record, with either an error or the record's metadata. */
export type DeliveryCallback = (error: ClientError | null, metadata: RecordMetadata | null) => void;
