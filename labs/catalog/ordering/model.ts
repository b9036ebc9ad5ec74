/**
 * Predicts the throughput of per-key queues. Pure.
 *
 * Time is counted in rounds of one handler time. Each of these bounds is at least the one before it:
 *
 *     records / queues    every worker is always busy
 *     hottest key         if that is more: the records of a key are processed one at a time
 *     fullest queue       the hash puts several keys into one queue
 *     rounds              a full queue blocks the records behind it, so other workers idle (head-of-line blocking)
 */
import { laneByHash } from './app/keyed-queues.ts';
import type { Workload } from './parameters.ts';

export type Bottleneck = 'workers' | 'hot-key' | 'collisions' | 'blocking';

export interface Prediction {
  readonly recordsPerSecond: number;
  /** Over one queue. */
  readonly speedUp: number;
  /** The throughput that no number of queues exceeds, because of the hottest key. */
  readonly recordsPerSecondMax: number;
  /** The records that pass through the fullest queue. */
  readonly fullestQueue: number;
  /** The largest reason why the speed-up is below the number of queues, or `workers` if it is close to it. */
  readonly bottleneck: Bottleneck;
}

/** A smaller slowdown is not named as a bottleneck. */
const SLOWDOWN_MIN = 1.1;

export function predict({ queues, queueSize, handlerMs, keys }: Workload): Prediction {
  const route = keys.map((key) => laneByHash(key, queues));
  const evenShare = keys.length / queues;
  const hottestKey = highestCount(keys);
  const fullestQueue = highestCount(route);
  const rounds = roundsToDrain(route, queues, queueSize);
  const slowdowns: readonly (readonly [Bottleneck, number])[] = [
    ['workers', SLOWDOWN_MIN],
    ['hot-key', hottestKey / evenShare],
    ['collisions', fullestQueue / Math.max(hottestKey, evenShare)],
    ['blocking', rounds / fullestQueue],
  ];
  const rateAt = (count: number): number => (keys.length * 1000) / (count * handlerMs);
  return {
    recordsPerSecond: rateAt(rounds),
    speedUp: keys.length / rounds,
    recordsPerSecondMax: rateAt(hottestKey),
    fullestQueue,
    bottleneck: slowdowns.reduce((worst, each) => (each[1] > worst[1] ? each : worst))[0],
  };
}

/** How often the most frequent value occurs. */
export function highestCount<Value>(values: readonly Value[]): number {
  const counts = new Map<Value, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts.values()].reduce((most, count) => Math.max(most, count), 0);
}

/**
 * Blocking depends on the order of the keys, so it has no closed form. In each round, every busy worker finishes a
 * record, the reader dispatches up to the first full queue, and then the worker takes its next record.
 *
 * @param route The queue of each record, in log order.
 */
function roundsToDrain(route: readonly number[], queues: number, queueSize: number): number {
  /** By queue, including the record in progress. */
  const held = new Array<number>(queues).fill(0);
  const busy: number[] = [];
  let next = 0;
  const dispatch = (): void => {
    while (next < route.length && held[route[next]!]! <= queueSize) {
      const queue = route[next++]!;
      if (++held[queue]! === 1) busy.push(queue);
    }
  };
  dispatch();
  let rounds = 0;
  for (; busy.length > 0; rounds++) {
    for (const queue of busy.splice(0)) {
      dispatch();
      if (--held[queue]! > 0) busy.push(queue);
    }
  }
  return rounds;
}
