import { api, array, int16, int32, int64, string } from '../schema.ts';

/**
 * TxnOffsetCommit: commits a group's offsets in a transaction (KIP-98).
 *
 * v2 adds leader epochs (KIP-320), v3 the member for zombie fencing (KIP-447), and v4 TRANSACTION_ABORTABLE. v5 adds
 * the offsets partition to the transaction implicitly (KIP-890).
 */
export const TxnOffsetCommit = api(
  28,
  'TxnOffsetCommit',
  { versions: '0-5', flexible: '3+' },
  {
    transactionalId: string(),
    groupId: string(),
    producerId: int64(),
    producerEpoch: int16(),
    generationId: int32('3+', { default: -1 }),
    memberId: string('3+'),
    groupInstanceId: string('3+', { nullable: '3+', default: null }),
    topics: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
        committedOffset: int64(),
        committedLeaderEpoch: int32('2+', { default: -1 }),
        committedMetadata: string('0+', { nullable: '0+' }),
      }),
    }),
  },
  {
    throttleTimeMs: int32('0+'),
    topics: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
        errorCode: int16(),
      }),
    }),
  },
);
