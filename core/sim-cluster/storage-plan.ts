/**
 * Plans for the storage search: outages during which a disk is replaced or a log is damaged. Plain data, drawn from a seed.
 *
 * Invariant: a plan damages one node at a time, and asks only for what the cluster's settings can guarantee.
 */
import type { Random } from '../ports/random.ts';
import { LOG_DAMAGES, type LogDamage } from './disk-damage.ts';

type Damage = LogDamage | 'empty-disk' | 'none';

/**
 * | outage | what goes down |
 * |---|---|
 * | stop, kill, power-cut | the victim |
 * | stop-all, kill-all | the whole cluster |
 * | stop-all-lagging | one node, which then misses records and metadata; later the rest |
 * | last-standing | the other brokers stop, and the victim loses power and returns first |
 */
type Outage = 'stop' | 'kill' | 'power-cut' | 'stop-all' | 'kill-all' | 'stop-all-lagging' | 'last-standing';

export interface Episode {
  /** The topic's cleanup.policy while records are written, and during the outage. */
  readonly policies: readonly [writing: Policy, outage: Policy];
  readonly outage: Outage;
  readonly victim: number;
  readonly damage: Damage;
}

export type Policy = 'delete' | 'compact';

export interface StoragePlan {
  readonly brokers: 1 | 3;
  /** Separate controllers; 0 if the brokers are the controllers. */
  readonly controllers: 0 | 1;
  readonly minInSync: 1 | 2;
  readonly isElrEnabled: boolean;
  readonly episodes: readonly Episode[];
}

const EPISODES = 3;
const INDEX_DAMAGES = ['none', 'delete-indexes', 'corrupt-indexes'] as const;
const OLD_SEGMENT_DAMAGES = ['delete-old-segment', 'truncate-old-segment'] as const;
const TOTAL_LOSSES = ['empty-disk', 'delete-directory'] as const;

export function drawStoragePlan(random: Random): StoragePlan {
  const pick = <const T>(choices: readonly T[]): T => choices[random.integer(choices.length)]!;
  const brokers = pick([1, 3, 3]);
  const controllers = brokers === 1 ? 0 : pick([0, 1]);
  const shape = { brokers, controllers, minInSync: pick([1, 2, 2, 2]), isElrEnabled: pick([false, true, true, true]) };
  const episodes = Array.from({ length: EPISODES }, (): Episode => {
    const outage = pick(outagesOf(shape));
    const policies = [pick(['delete', 'delete', 'compact']), pick(['delete', 'delete', 'compact'])] as const;
    return { policies, outage, victim: 1 + random.integer(brokers), damage: pick(damagesOf(shape, outage)) };
  });
  return { ...shape, episodes };
}

type Shape = Omit<StoragePlan, 'episodes'>;

/** Two replicas are known to be complete at all times. */
function hasSecondCopy({ brokers, minInSync, isElrEnabled }: Shape): boolean {
  return brokers > 1 && minInSync > 1 && isElrEnabled;
}

function outagesOf(shape: Shape): readonly Outage[] {
  if (shape.brokers === 1) return ['stop', 'stop', 'kill'];
  const any = ['stop', 'kill', 'power-cut', 'stop-all', 'stop-all', 'kill-all'] as const;
  if (!hasSecondCopy(shape)) return any;
  return [
    ...any,
    'stop-all-lagging',
    'stop-all-lagging',
    ...(shape.controllers > 0 ? (['last-standing'] as const) : []),
  ];
}

function damagesOf(shape: Shape, outage: Outage): readonly Damage[] {
  if (outage === 'power-cut' || outage === 'last-standing') return ['none'];
  if (outage === 'stop-all-lagging') return TOTAL_LOSSES;
  const isClean = outage === 'stop' || outage === 'stop-all';
  if (shape.brokers === 1) {
    // After a crash, a partial batch above the recovery point is a torn write, and ends the log.
    return isClean
      ? LOG_DAMAGES.filter((each) => each !== 'delete-directory')
      : [...INDEX_DAMAGES, 'delete-old-segment'];
  }
  if (!isClean) return [...INDEX_DAMAGES, ...TOTAL_LOSSES];
  const tail = hasSecondCopy(shape) ? (['truncate-last-segment', 'truncate-last-segment'] as const) : [];
  return [...INDEX_DAMAGES, ...TOTAL_LOSSES, ...OLD_SEGMENT_DAMAGES, ...tail];
}
