import { recordDataOf } from '../../protocol/record.ts';
import { batchesIn, type RecordBatch } from '../../protocol/record-batch.ts';
import type { RecordHeader } from '../../protocol/record-cursor.ts';
import { RecordCursor } from '../../protocol/record-cursor.ts';
import { ClientError } from '../client-error.ts';
import type { ConsumerRecord, Deserializers } from '../consumer/fetched-partition.ts';
import { keyOf, type TopicPartition } from '../consumer/topic-partition.ts';
import type { OffsetAcknowledgement } from './acknowledgements.ts';

/** A record returned by a share consumer's `poll`. */
export interface ShareRecord<K = Buffer, V = Buffer> extends ConsumerRecord<K, V> {
  /** 1 on the first delivery. The broker stops redelivering at group.share.delivery.count.limit. */
  readonly deliveryCount: number;
}

export interface AcquiredRange {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryCount: number;
}

interface AcquiredRecords<K, V> {
  readonly records: readonly ShareRecord<K, V>[];
  /**
   * Acquired offsets that are not returned: gaps, corrupt batches (rejected) and records that fail to deserialize
   * (released).
   */
  readonly verdicts: ReadonlyMap<number, OffsetAcknowledgement>;
  /** The first decoding or deserialization error. */
  readonly failure: ClientError | null;
}

/**
 * Extracts this member's records from a ShareFetch response, which has whole batches and a list of acquired offsets.
 * Each acquired offset yields either a record or an acknowledgement.
 */
export function acquiredIn<K, V>(
  place: TopicPartition,
  bytes: Buffer,
  ranges: readonly AcquiredRange[],
  deserializers: Deserializers<K, V>,
  checksCrc: boolean,
): AcquiredRecords<K, V> {
  const records: ShareRecord<K, V>[] = [];
  const verdicts = new Map<number, OffsetAcknowledgement>();
  const counts = new Map<number, number>();
  for (const { firstOffset, lastOffset, deliveryCount } of ranges)
    for (let offset = firstOffset; offset <= lastOffset; offset++) counts.set(offset, deliveryCount);
  let failure: ClientError | null = null;
  for (const batch of batchesIn(bytes)) {
    if (batch.isControl) continue;
    try {
      if (checksCrc && !batch.isCrcValid) throw new Error('invalid CRC');
      const cursor = new RecordCursor(recordDataOf(batch), batch.recordCount);
      while (cursor.next()) {
        const offset = batch.baseOffset + cursor.offsetDelta;
        const deliveryCount = counts.get(offset);
        if (deliveryCount === undefined) continue;
        counts.delete(offset);
        const raw = { key: cursor.key, value: cursor.value, headers: cursor.headers() };
        const timestamp = batch.isLogAppendTime ? batch.maxTimestamp : batch.baseTimestamp + cursor.timestampDelta;
        try {
          records.push(recordOf(place, batch, offset, timestamp, raw, deliveryCount, deserializers));
        } catch (cause) {
          verdicts.set(offset, 'release');
          const message = `cannot deserialize ${keyOf(place)} at offset ${offset}: ${(cause as Error).message}; the record was released`;
          failure ??= new ClientError('DESERIALIZATION', message, { cause });
        }
      }
    } catch (cause) {
      for (let offset = batch.baseOffset; offset < batch.nextOffset; offset++)
        if (counts.delete(offset)) verdicts.set(offset, 'reject');
      const message = `the batch of ${keyOf(place)} at offset ${batch.baseOffset} cannot be decoded: ${(cause as Error).message}; it was rejected`;
      failure ??= new ClientError('CORRUPT_MESSAGE', message, { code: 2, cause });
    }
  }
  for (const offset of counts.keys()) verdicts.set(offset, 'gap');
  return { records, verdicts, failure };
}

function recordOf<K, V>(
  { topic, partition }: TopicPartition,
  batch: RecordBatch,
  offset: number,
  timestamp: number,
  raw: { readonly key: Buffer | null; readonly value: Buffer | null; readonly headers: readonly RecordHeader[] },
  deliveryCount: number,
  deserializers: Deserializers<K, V>,
): ShareRecord<K, V> {
  return {
    topic,
    partition,
    offset,
    timestamp,
    timestampType: batch.isLogAppendTime ? 'LogAppendTime' : 'CreateTime',
    key: raw.key === null ? null : deserializers.key(topic, raw.key),
    value: raw.value === null ? null : deserializers.value(topic, raw.value),
    headers: raw.headers,
    leaderEpoch: batch.partitionLeaderEpoch,
    deliveryCount,
  };
}
