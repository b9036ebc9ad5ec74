import { ErrorCode } from '../protocol/errors.ts';
import { batchesIn, MAGIC_V2 } from '../protocol/record-batch.ts';
import { WireError } from '../protocol/wire-error.ts';
import { type Rejected, rejected } from './append-result.ts';

/**
 * Selects the fetched batches that a follower may append: complete, valid and with increasing offsets.
 *
 * The CRC is checked, because the bytes came over the network. Selection stops at a truncated batch, or at one with an
 * epoch above the leader's.
 */
interface FollowerBatches {
  readonly kind: 'batches';
  /** The length of the valid prefix. */
  readonly bytes: number;
  /** −1 when there is no batch. */
  readonly firstOffset: number;
  /** The last offset of the first batch. */
  readonly firstLastOffset: number;
  readonly nextOffset: number;
  readonly maxTimestamp: number;
}

export function followerBatches(records: Buffer, leaderEpochMax: number): FollowerBatches | Rejected {
  let bytes = 0;
  let nextOffset = -1;
  let firstOffset = -1;
  let firstLastOffset = -1;
  let maxTimestamp = -1;
  try {
    for (const batch of batchesIn(records)) {
      if (batch.magic !== MAGIC_V2 || !batch.isCrcValid || batch.lastOffsetDelta < 0) {
        return rejected(ErrorCode.CORRUPT_MESSAGE, `The batch at offset ${batch.baseOffset} has a CRC mismatch.`);
      }
      if (batch.partitionLeaderEpoch > leaderEpochMax) break;
      if (batch.baseOffset < nextOffset) {
        const message = `The batch at offset ${batch.baseOffset} overlaps the previous batch; expected at least offset ${nextOffset}.`;
        return rejected(ErrorCode.CORRUPT_MESSAGE, message);
      }
      if (firstOffset < 0) {
        firstOffset = batch.baseOffset;
        firstLastOffset = batch.lastOffset;
      }
      maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp);
      nextOffset = batch.nextOffset;
      bytes += batch.bytes;
    }
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    return rejected(ErrorCode.CORRUPT_MESSAGE, error.message);
  }
  return { kind: 'batches', bytes, firstOffset, firstLastOffset, nextOffset, maxTimestamp };
}
