/**
 * Divides the scenarios among the jobs of `--shard`.
 *
 * Invariant: the shard of a scenario depends only on its kind, or on its number if it is a plan. Each job observes the
 * service separately and may list slightly different points, but no scenario can fall between two jobs.
 */
import type { FaultKind } from '../faults/list.ts';
import { PLANS_PER_SEED } from '../faults/random/generate.ts';
import type { Fault } from './fault.ts';

/**
 * The seconds that a kind typically takes for a correct service of the corpus, or the kind that it runs with, because
 * it follows up on that kind or reuses its instances or its measurements. For `random`, they are those of one plan.
 */
const SECONDS: Readonly<Record<FaultKind, number | FaultKind>> = {
  'lasting-error': 20,
  backlog: 20,
  latency: 'backlog',
  outage: 20,
  pair: 'outage',
  join: 20,
  leave: 'join',
  random: 21,
  hang: 15,
  'broker-outage': 12,
  zombie: 12,
  'hold-then-kill': 8,
  'kill-before': 10,
  'kill-after': 8,
  poison: 6,
  tombstone: 'poison',
  denied: 8,
  'server-error': 6,
  'dependency-error': 4,
  'lost-response': 4,
  sigterm: 4,
  sigint: 4,
  downtime: 4,
  'new-group': 4,
  'add-partition': 3,
  'slow-call': 3,
  'retriable-error': 2,
  evict: 2,
  duplicate: 2,
  concurrent: 1,
  'leader-change': 1,
  spread: 1,
  aborted: 1,
  // RabbitMQ's kinds take the places of Kafka's.
  'broker-restart': 'denied',
  'connection-close': 'new-group',
  'channel-close': 'add-partition',
  blocked: 'retriable-error',
  'lost-ack': 'evict',
  cancel: 'evict',
  nack: 'leader-change',
  'lost-confirm': 'spread',
  unroutable: 'aborted',
};

/** Returns a number from 1 to `count`. The longest remaining unit goes to the job with the least work. */
export function shardOf({ kind, point }: Fault, count: number): number {
  const entry = SECONDS[kind as FaultKind];
  const unit = typeof entry === 'string' ? entry : kind;
  const part = kind === 'random' ? Number(point.split('.')[1]) : 1;
  const loads: number[] = Array(count).fill(0);
  const units = Object.entries(SECONDS).flatMap(([name, seconds]) =>
    typeof seconds === 'number' ? { name, seconds } : [],
  );
  for (const { name, seconds } of units.sort((a, b) => b.seconds - a.seconds)) {
    for (let each = 1; each <= (name === 'random' ? PLANS_PER_SEED : 1); each++) {
      const job = loads.indexOf(Math.min(...loads));
      if (name === unit && each === part) return job + 1;
      loads[job]! += seconds;
    }
  }
  throw new Error(`${kind}@${point} belongs to no shard`);
}
