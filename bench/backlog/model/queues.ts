/**
 * How many of a consumer's in-memory queues are busy.
 *
 * Records are handed over in log order, and a full queue blocks all later ones. So a run of one key that exceeds the
 * capacity leaves the other queues idle, even if every key has the same share.
 */

import { largest, sum } from '@mqlab/core/support/lists.ts';
import { NO_KEY, type Partition } from './backlog.ts';
import { fullestQueueShare, keylessHashOf, orderedKeysOf, queueOf } from './keys.ts';

export const QUEUE_CAPACITY_DEFAULT = 100;

export interface Queues {
  readonly count: number;
  /** The records that can wait in each. */
  readonly capacity: number;
}

/**
 * Hands records over to their queues. The unit of time is that of one record.
 *
 * @returns When the last one is done, and the mean number of busy queues until it was handed over.
 */
export function handOver(targets: Int32Array, { count, capacity }: Queues): { time: number; busy: number } {
  const ends = new Array<number>(count).fill(0);
  let now = 0;
  for (const queue of targets) {
    now = Math.max(now, ends[queue]! - capacity);
    ends[queue] = Math.max(now, ends[queue]!) + 1;
  }
  const done = targets.length - sum(ends, (end) => Math.max(0, end - now));
  return { time: largest(ends, (end) => end), busy: now === 0 ? count : done / now };
}

/** As if the keys were well mixed. */
export const busyByShares = (partition: Partition, count: number): number =>
  1 / fullestQueueShare(orderedKeysOf(partition), count);

export function busyQueues(partition: Partition, queues: Queues): number {
  const most = busyByShares(partition, queues.count);
  if ((partition.sequence?.length ?? 0) <= queues.capacity) return most;
  const keyless = keylessHashOf(partition);
  const targets = partition.sequence!.map((hash) => queueOf(hash === NO_KEY ? keyless : hash, queues.count));
  return Math.min(most, handOver(targets, queues).busy);
}
