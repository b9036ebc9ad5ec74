import type { Clock } from '../../ports/clock.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import type { Partition } from '../../replica/partition.ts';
import { failedRead, type IsolationLevel, type PartitionRead } from '../../replica/partition-read.ts';
import type { ReplicationThrottle } from '../quotas/replication-throttle.ts';
import type { RequestCall } from '../requests/request-call.ts';
import { type FetchOrigin, type Neighbours, NO_PREFERRED_REPLICA, preferredReplica } from './fetch-origin.ts';
import type { FetchPartition } from './fetch-sessions.ts';

/**
 * Reads the partitions of a fetch: when it arrives, and again when it is woken. Reading has no side effects.
 */

/** A partition of a fetch. */
export interface FetchItem {
  readonly wanted: FetchPartition;
  readonly partition: Partition | null;
  /** Set when there is no partition to read. */
  readonly errorCode: number;
}

export interface ItemRead extends PartitionRead {
  /** If this is not −1, the consumer is redirected and nothing is read. */
  readonly preferredReadReplica: number;
}

export interface Reads {
  readonly reads: readonly ItemRead[];
  readonly bytes: number;
  /** There is an error, a diverging epoch or a preferred replica: the response must not wait. */
  readonly hasNews: boolean;
  /** There is a high watermark that this follower has not been sent. */
  readonly hasNewWatermark: boolean;
}

/** What a fetch needs from its broker. */
interface FetchBroker extends Neighbours {
  readonly clock: Clock;
  readonly sentToFollowers: ReplicationThrottle;
}

/** A fetch request in progress. */
export interface FetchCall {
  readonly broker: FetchBroker;
  readonly call: RequestCall;
  readonly origin: FetchOrigin;
  readonly items: readonly FetchItem[];
  readonly isolationLevel: IsolationLevel;
  readonly bytesMax: number;
}

/**
 * Records a follower's fetch offsets. Call it once per fetch, before the first read, so that the response includes the
 * resulting high watermark.
 */
export function recordFollowerPositions({ origin, items }: FetchCall): void {
  if (origin.kind !== 'follower') return;
  for (const { wanted, partition } of items) partition?.followerFetched(origin, wanted);
}

/** Reads the available data, within the size limits. */
export function readAll(fetch: FetchCall): Reads {
  const { origin, items, isolationLevel } = fetch;
  let bytesLeft = fetch.bytesMax;
  let bytes = 0;
  let hasNews = false;
  let hasNewWatermark = false;
  const reads = items.map(({ wanted, partition, errorCode }): ItemRead => {
    if (partition === null) {
      hasNews = true;
      return itemRead(failedRead(errorCode), NO_PREFERRED_REPLICA);
    }
    const preferredReadReplica = preferredReplica(fetch.broker, fetch.call, origin, partition, wanted.fetchOffset);
    const isElsewhere = preferredReadReplica !== NO_PREFERRED_REPLICA;
    const isEmpty = isElsewhere || isHeldBack(fetch.broker, origin, partition);
    const read = partition.read({
      fetchOffset: wanted.fetchOffset,
      maxBytes: isEmpty ? 0 : Math.max(0, Math.min(wanted.maxBytes, bytesLeft)),
      minOneBatch: bytes === 0 && !isEmpty,
      isolationLevel,
      currentLeaderEpoch: wanted.currentLeaderEpoch,
      lastFetchedEpoch: wanted.lastFetchedEpoch,
      allowsFollower: origin.kind === 'consumer' && origin.allowsFollower,
      follower: origin.kind === 'follower' ? origin : undefined,
    });
    if (origin.kind === 'follower' && partition.isBehindWatermark(origin.brokerId)) hasNewWatermark = true;
    if (read.errorCode !== ErrorCode.NONE || read.divergingEpoch !== null || isElsewhere) hasNews = true;
    const length = read.slice?.length ?? 0;
    bytes += length;
    bytesLeft -= length;
    return itemRead(read, preferredReadReplica);
  });
  return { reads, bytes, hasNews, hasNewWatermark };
}

/** A literal without spread, because this runs for every partition of every fetch. */
function itemRead(read: PartitionRead, preferredReadReplica: number): ItemRead {
  return {
    errorCode: read.errorCode,
    highWatermark: read.highWatermark,
    lastStableOffset: read.lastStableOffset,
    logStartOffset: read.logStartOffset,
    slice: read.slice,
    abortedTransactions: read.abortedTransactions,
    divergingEpoch: read.divergingEpoch,
    preferredReadReplica,
  };
}

/** Applies leader.replication.throttled.rate. Followers in the ISR are exempt. */
function isHeldBack({ sentToFollowers, clock }: FetchBroker, origin: FetchOrigin, partition: Partition): boolean {
  if (origin.kind !== 'follower' || partition.inSyncReplicas.includes(origin.brokerId)) return false;
  return sentToFollowers.waitMs(partition.topic, partition.partition, clock.monotonic()) > 0;
}

/** A cheap check whether reading the logs could find anything new. */
export function mayHaveNews({ origin, items, isolationLevel }: FetchCall): boolean {
  return items.some(({ wanted, partition }) => {
    if (partition === null || partition.log.logStartOffset > wanted.fetchOffset) return true;
    const { currentLeaderEpoch, fetchOffset } = wanted;
    if (origin.kind === 'follower') {
      return (
        partition.log.logEndOffset > fetchOffset ||
        partition.isBehindWatermark(origin.brokerId) ||
        partition.checkFetch(origin, currentLeaderEpoch) !== ErrorCode.NONE
      );
    }
    const problem = origin.allowsFollower
      ? partition.checkReplica(currentLeaderEpoch)
      : partition.check(currentLeaderEpoch);
    return problem !== ErrorCode.NONE || partition.readableEnd(isolationLevel) > fetchOffset;
  });
}
