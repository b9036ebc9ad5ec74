/**
 * The bug and its fix: two ways to hand the records of one partition to N workers.
 *
 * Kafka delivers a partition in order. What happens after `poll` is up to the application.
 */
import { QueueDispatcher, WorkQueue } from './work-queue.ts';
import type { Worker } from './worker.ts';

/** The bug. Every worker stays busy, but two records of one key run concurrently, and the second may finish first. */
export class ThreadPool extends QueueDispatcher {
  constructor(workers: readonly Worker[], queueSize: number) {
    // #excerpt thread-pool
    // One queue for all workers: any free worker takes the next record.
    const queues = [new WorkQueue(workers, queueSize)];
    const queueOf = () => queues[0]!;
    // #end
    super(queues, queueOf);
  }
}

/**
 * The fix. The records of a key pass through one queue in log order, one at a time.
 *
 * It has two costs. The fullest queue limits throughput (`../model.ts`). And different keys still finish out of order,
 * so only the lowest unfinished offset is safe to commit (`commit-policies.ts`).
 */
export class KeyedQueues extends QueueDispatcher {
  constructor(workers: readonly Worker[], queueSize: number, hash = laneByHash) {
    // #excerpt keyed-queues
    // One queue per worker: the same key always reaches the same worker.
    const queues = workers.map((worker) => new WorkQueue([worker], queueSize));
    const queueOf = (key: string | null) => queues[hash(key, queues.length)]!;
    // #end
    super(queues, queueOf);
  }
}

/** FNV-1a over the UTF-16 code units, with a final mix for the low bits. Records without a key share a queue. */
export function laneByHash(key: string | null, lanes: number): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < (key?.length ?? 0); at++) hash = Math.imul(hash ^ key!.charCodeAt(at), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return ((hash ^ (hash >>> 13)) >>> 0) % lanes;
}
