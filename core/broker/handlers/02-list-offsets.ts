import { ErrorCode } from '../../protocol/errors.ts';
import { ListOffsets } from '../../protocol/messages/02-list-offsets.ts';
import type { Partition } from '../../replica/partition.ts';
import { missingReplicaError } from '../dispatch/current-leader.ts';
import { handlerOf } from '../dispatch/handler.ts';

/**
 * ListOffsets 1–11: looks up an offset by timestamp.
 *
 *     −1   latest: the high watermark, or the last stable offset for read_committed
 *     −2   earliest: the log start offset
 *     −3   the record with the largest timestamp
 *     −4   earliest local offset
 *     −5   latest tiered offset (none: there is no tiered storage)
 *     −6   earliest offset pending upload (none)
 *     ≥ 0  the first record at or after that time
 *
 * Only committed records are visible. A record at or above the client's end offset is reported as absent (−1, −1). A
 * follower (replicaId ≥ 0) gets the log end offset.
 *
 * A new leader whose high watermark is below its epoch's start offset returns OFFSET_NOT_AVAILABLE
 * (LEADER_NOT_AVAILABLE before v5). A special timestamp that the request version lacks returns UNSUPPORTED_VERSION.
 */
const LATEST = -1;
const EARLIEST = -2;
const MAX_TIMESTAMP = -3;
const EARLIEST_LOCAL = -4;
const LATEST_TIERED = -5;
const EARLIEST_PENDING_UPLOAD = -6;
const READ_COMMITTED = 1;
const OFFSET_NOT_AVAILABLE_SINCE = 5;
/** The version that introduced each special timestamp. */
const SINCE: ReadonlyMap<number, number> = new Map([
  [LATEST, 1],
  [EARLIEST, 1],
  [MAX_TIMESTAMP, 7],
  [EARLIEST_LOCAL, 8],
  [LATEST_TIERED, 9],
  [EARLIEST_PENDING_UPLOAD, 11],
]);

interface Found {
  readonly errorCode: number;
  readonly timestamp: number;
  readonly offset: number;
  readonly leaderEpoch: number;
}

const ABSENT: Found = { errorCode: ErrorCode.NONE, timestamp: -1, offset: -1, leaderEpoch: -1 };

export const listOffsetsHandler = handlerOf(ListOffsets, (broker, request, call) => {
  const isFollower = request.replicaId >= 0;
  if (isFollower) call.throttle.exempt();
  const isolationLevel = request.isolationLevel === READ_COMMITTED ? 'read_committed' : 'read_uncommitted';
  const unavailable =
    call.apiVersion >= OFFSET_NOT_AVAILABLE_SINCE ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.LEADER_NOT_AVAILABLE;
  const readableOf = (partition: Partition): ReadableEnd => ({
    end: isFollower ? partition.log.logEndOffset : partition.readableEnd(isolationLevel),
    problem: isFollower || partition.isWatermarkKnown ? ErrorCode.NONE : unavailable,
  });
  return {
    topics: request.topics.map(({ name, partitions }) => {
      const asked = new Map<number, number>();
      for (const { partitionIndex } of partitions) asked.set(partitionIndex, (asked.get(partitionIndex) ?? 0) + 1);
      return {
        name,
        partitions: once(partitions).map(({ partitionIndex, currentLeaderEpoch, timestamp }) => {
          const partition = broker.replicas.partition(name, partitionIndex);
          const found =
            asked.get(partitionIndex)! > 1
              ? { ...ABSENT, errorCode: ErrorCode.INVALID_REQUEST }
              : timestamp < 0 && call.apiVersion < (SINCE.get(timestamp) ?? Number.POSITIVE_INFINITY)
                ? { ...ABSENT, errorCode: ErrorCode.UNSUPPORTED_VERSION }
                : partition === undefined
                  ? { ...ABSENT, errorCode: missingReplicaError(broker.image, name, partitionIndex) }
                  : find(partition, currentLeaderEpoch, timestamp, readableOf(partition));
          return { partitionIndex, ...found };
        }),
      };
    }),
  };
});

/** A duplicate partition gets a single result, with an error. */
function once<T extends { readonly partitionIndex: number }>(partitions: readonly T[]): readonly T[] {
  return [...new Map(partitions.map((each) => [each.partitionIndex, each])).values()];
}

/** The end offset for this client, and the error if it is not certain yet. */
interface ReadableEnd {
  readonly end: number;
  readonly problem: number;
}

function find(partition: Partition, currentLeaderEpoch: number, timestamp: number, readable: ReadableEnd): Found {
  const problem = partition.check(currentLeaderEpoch);
  if (problem !== ErrorCode.NONE) return { ...ABSENT, errorCode: problem };
  const { log } = partition;
  const at = (offset: number): Found => ({ ...ABSENT, offset, leaderEpoch: epochOf(partition, offset) });
  switch (timestamp) {
    case LATEST:
      if (readable.problem !== ErrorCode.NONE) return { ...ABSENT, errorCode: readable.problem };
      return { ...ABSENT, offset: readable.end, leaderEpoch: partition.leaderEpoch };
    case EARLIEST:
    case EARLIEST_LOCAL:
      return at(log.logStartOffset);
    case LATEST_TIERED:
    case EARLIEST_PENDING_UPLOAD:
      return ABSENT;
    default: {
      const record = timestamp === MAX_TIMESTAMP ? log.maxTimestampRecord() : log.offsetForTimestamp(timestamp);
      if (record === null || record.offset >= readable.end) return { ...ABSENT, errorCode: readable.problem };
      return { ...record, errorCode: ErrorCode.NONE };
    }
  }
}

function epochOf(partition: Partition, offset: number): number {
  const epoch = partition.log.epochs.epochFor(offset);
  return epoch >= 0 ? epoch : partition.leaderEpoch;
}
