/**
 * What is wrong with a cluster, the worst first: each kind once, with the things that it is about, and the question of the study page that explains it.
 *
 * Invariant: a pure function of what was seen. Nothing is said of what is not known.
 */
import type { TopicMetadata } from '@mqlab/core/client/metadata.ts';
import type { Facts } from './facts.ts';
import type { GroupProgress } from './group-progress.ts';

export type WarningKind =
  | 'no-leader'
  | 'under-min-isr'
  | 'broker-gone'
  | 'dir-offline'
  | 'disk-fills'
  | 'stuck'
  | 'growing'
  | 'missed'
  | 'hanging'
  | 'behind'
  | 'unread';

export interface WarningSubject {
  readonly name: string;
  /** Where the console shows it. */
  readonly view: 'topic' | 'group' | 'broker' | 'transactions';
  /** Of the view. */
  readonly id: string;
  /** Records, or bytes of a disk. */
  readonly amount?: number;
  readonly seconds?: number | null;
  readonly perSecond?: number | null;
}

export interface Warning {
  readonly kind: WarningKind;
  readonly isBad: boolean;
  /** The folder of `labs/questions` without its number. */
  readonly question: string;
  readonly count: number;
  /** The first ones. */
  readonly subjects: readonly WarningSubject[];
}

const SUBJECTS_MAX = 5;
/** A disk is told with a tenth left, or when it lasts for less than a day as it goes. */
const DISK_LEFT_MIN = 0.1;
const DISK_SECONDS_MIN = 24 * 3600;
const HANGING_MS = 60_000;

export const KINDS: Readonly<Record<WarningKind, { readonly isBad: boolean; readonly question: string }>> = {
  'no-leader': { isBad: true, question: 'machine-dies' },
  'under-min-isr': { isBad: true, question: 'machine-dies' },
  'broker-gone': { isBad: true, question: 'machine-dies' },
  'dir-offline': { isBad: true, question: 'lost' },
  'disk-fills': { isBad: true, question: 'piled-up' },
  missed: { isBad: true, question: 'lost' },
  stuck: { isBad: true, question: 'piled-up' },
  hanging: { isBad: true, question: 'exactly-once' },
  growing: { isBad: false, question: 'piled-up' },
  behind: { isBad: false, question: 'machine-dies' },
  unread: { isBad: false, question: 'piled-up' },
};

export interface DiskOutlook {
  readonly broker: number;
  readonly path: string;
  readonly totalBytes: number;
  readonly usableBytes: number;
  /** Until it is full; null: it does not fill. */
  readonly seconds: number | null;
}

export function warningsOf(
  facts: Facts,
  groups: readonly GroupProgress[],
  disks: readonly DiskOutlook[],
): readonly Warning[] {
  const found: Record<WarningKind, WarningSubject[]> = {
    ...partitionWarnings(facts),
    'broker-gone': goneBrokers(facts),
    'dir-offline': [...facts.logDirs].flatMap(([broker, dirs]) =>
      dirs
        .filter(({ error }) => error !== null)
        .map(({ path }) => ({ name: `broker ${broker}: ${path}`, view: 'broker', id: String(broker) }) as const),
    ),
    'disk-fills': disks
      .filter(
        ({ totalBytes, usableBytes, seconds }) =>
          usableBytes < totalBytes * DISK_LEFT_MIN || (seconds !== null && seconds < DISK_SECONDS_MIN),
      )
      .map(({ broker, path, usableBytes, seconds }) => ({
        name: `broker ${broker}: ${path}`,
        view: 'broker',
        id: String(broker),
        amount: usableBytes,
        seconds,
      })),
    hanging: facts.waiting
      .filter(({ sinceMs }) => facts.at - sinceMs >= HANGING_MS)
      .map(({ topic, partition, sinceMs, lastStableOffset, logEndOffset }) => ({
        name: `${topic}-${partition}`,
        view: 'transactions',
        id: '',
        amount: logEndOffset - lastStableOffset,
        seconds: (facts.at - sinceMs) / 1000,
      })),
    missed: groups
      .filter(({ missed }) => missed > 0)
      .map(({ group, missed }) => ({ name: group, view: 'group', id: group, amount: missed })),
    stuck: groupsThat(groups, 'stuck'),
    growing: groupsThat(groups, 'growing'),
    unread: groupsThat(groups, 'unread'),
  };
  return (Object.keys(KINDS) as WarningKind[])
    .filter((kind) => found[kind].length > 0)
    .map((kind) => ({
      kind,
      ...KINDS[kind],
      count: found[kind].length,
      subjects: found[kind].toSorted((a, b) => (b.amount ?? 0) - (a.amount ?? 0)).slice(0, SUBJECTS_MAX),
    }));
}

function groupsThat(groups: readonly GroupProgress[], trend: GroupProgress['trend']): WarningSubject[] {
  return groups
    .filter((each) => each.trend === trend)
    .map(({ group, lag, idleMs, growth }) => ({
      name: group,
      view: 'group',
      id: group,
      amount: lag,
      seconds: idleMs / 1000,
      perSecond: growth,
    }));
}

function partitionWarnings(facts: Facts): Record<'no-leader' | 'under-min-isr' | 'behind', WarningSubject[]> {
  const found = { 'no-leader': [], 'under-min-isr': [], behind: [] } as Record<
    'no-leader' | 'under-min-isr' | 'behind',
    WarningSubject[]
  >;
  for (const topic of facts.topics.values())
    for (const partition of topic.partitions) {
      const state = stateOf(facts, topic, partition);
      if (state !== 'good')
        found[state].push({ name: `${topic.name}-${partition.index}`, view: 'topic', id: topic.name });
    }
  return found;
}

export type PartitionState = 'good' | 'behind' | 'under-min-isr' | 'no-leader';

/** What is worst about a partition. With as many replicas as min.insync.replicas asks for, or fewer, all of them must be in sync. */
export function stateOf(
  { minInSync }: Facts,
  { name }: TopicMetadata,
  { leader, isr, replicas }: TopicMetadata['partitions'][number],
): PartitionState {
  if (leader < 0) return 'no-leader';
  if (isr.length < Math.min(minInSync.get(name) ?? 1, replicas.length)) return 'under-min-isr';
  return isr.length < replicas.length ? 'behind' : 'good';
}

/** Registered and out of service, or named by replicas and not there at all. */
export function goneBrokers({ cluster, topics }: Facts): WarningSubject[] {
  if (cluster === null) return [];
  const live = new Set(cluster.brokers.filter(({ isFenced }) => !isFenced).map(({ nodeId }) => nodeId));
  const gone = new Map(cluster.brokers.filter(({ isFenced }) => isFenced).map(({ nodeId }) => [nodeId, 0]));
  for (const { partitions } of topics.values())
    for (const { replicas } of partitions)
      for (const id of replicas) if (!live.has(id)) gone.set(id, (gone.get(id) ?? 0) + 1);
  return [...gone].map(([id, replicas]) => ({
    name: `broker ${id}`,
    view: 'broker',
    id: String(id),
    amount: replicas,
  }));
}
