/**
 * Derives the warnings of a cluster, most severe first. Each kind appears once, with the affected resources and the
 * question of the study guide that explains it.
 */
import type { ClusterDescription } from '@mqlab/core/client/admin/admin-calls.ts';
import type { TopicMetadata } from '@mqlab/core/client/metadata.ts';
import type { Facts } from './facts.ts';
import type { GroupProgress } from './group-progress.ts';

export type WarningKind =
  | 'no-leader'
  | 'under-min-isr'
  | 'broker-gone'
  | 'no-controller'
  | 'dir-offline'
  | 'disk-fills'
  | 'stuck'
  | 'growing'
  | 'missed'
  | 'hanging'
  | 'lag-unknown'
  | 'behind'
  | 'unread';

export interface WarningSubject {
  readonly name: string;
  /** The console view that shows the resource. */
  readonly view: 'topic' | 'group' | 'broker' | 'transactions';
  /** The name of the resource in that view. */
  readonly id: string;
  /** Records, replicas of a broker, or free bytes of a disk. */
  readonly amount?: number;
  readonly seconds?: number | null;
  readonly perSecond?: number | null;
}

export interface Warning {
  readonly kind: WarningKind;
  readonly isBad: boolean;
  /** The id of a question in `labs/study/questions`. */
  readonly question: string;
  readonly count: number;
  /** At most `SUBJECTS_MAX` of the `count` resources, largest amount first. */
  readonly subjects: readonly WarningSubject[];
}

const SUBJECTS_MAX = 5;
/** A disk causes a warning if less than 10% is free, or if it will be full within a day. */
const DISK_LEFT_MIN = 0.1;
const DISK_SECONDS_MIN = 24 * 3600;
const HANGING_MS = 60_000;

export const KINDS: Readonly<Record<WarningKind, { readonly isBad: boolean; readonly question: string }>> = {
  'no-leader': { isBad: true, question: 'machine-dies' },
  'under-min-isr': { isBad: true, question: 'machine-dies' },
  'broker-gone': { isBad: true, question: 'machine-dies' },
  'no-controller': { isBad: true, question: 'kraft' },
  'dir-offline': { isBad: true, question: 'lost' },
  'disk-fills': { isBad: true, question: 'piled-up' },
  missed: { isBad: true, question: 'lost' },
  stuck: { isBad: true, question: 'piled-up' },
  hanging: { isBad: true, question: 'exactly-once' },
  'lag-unknown': { isBad: false, question: 'monitoring' },
  growing: { isBad: false, question: 'piled-up' },
  behind: { isBad: false, question: 'machine-dies' },
  unread: { isBad: false, question: 'piled-up' },
};

export interface DiskOutlook {
  readonly broker: number;
  readonly path: string;
  readonly totalBytes: number;
  readonly usableBytes: number;
  /** The time until the disk is full, or null if its usage is not growing. */
  readonly seconds: number | null;
}

export function warningsOf(
  facts: Facts,
  groups: readonly GroupProgress[],
  disks: readonly DiskOutlook[],
): readonly Warning[] {
  const found: Record<WarningKind, WarningSubject[]> = {
    ...partitionWarnings(facts),
    'broker-gone': offlineBrokers(facts),
    'no-controller': facts.lacksController ? [{ name: 'KRaft', view: 'broker', id: '' }] : [],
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
    // A group without partitions, such as that of Kafka Connect's workers, may consume nothing.
    'lag-unknown': groups
      .filter(({ group, lag, partitions }) => lag === null && (partitions.length > 0 || facts.staleGroups.has(group)))
      .map(({ group }) => ({ name: group, view: 'group', id: group })),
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
    .map(({ group, lag, knownLag, idleMs, growth }) => ({
      name: group,
      view: 'group',
      id: group,
      amount: lag ?? knownLag,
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
      if (state !== 'good' && state !== 'unknown')
        found[state].push({ name: `${topic.name}-${partition.index}`, view: 'topic', id: topic.name });
    }
  return found;
}

/** `unknown`: the leader that the metadata names does not respond. */
export type PartitionState = 'good' | 'unknown' | 'behind' | 'under-min-isr' | 'no-leader';

/** The state of a partition. As in Kafka, `min.insync.replicas` is capped at the replication factor. */
export function stateOf(
  { minInSync, unreachable }: Facts,
  { name }: TopicMetadata,
  { leader, isr, replicas }: TopicMetadata['partitions'][number],
): PartitionState {
  if (leader < 0) return 'no-leader';
  if (unreachable.has(leader)) return 'unknown';
  // Without a quorum, the ISR cannot shrink.
  const inSync = isr.filter((id) => !unreachable.has(id)).length;
  if (inSync < Math.min(minInSync.get(name) ?? 1, replicas.length)) return 'under-min-isr';
  return inSync < replicas.length ? 'behind' : 'good';
}

export function liveBrokers({ cluster, unreachable }: Facts): ClusterDescription['brokers'] {
  return cluster?.brokers.filter(({ nodeId, isFenced }) => !isFenced && !unreachable.has(nodeId)) ?? [];
}

/** Brokers that are fenced or do not respond, or that have replicas assigned but are not registered. */
export function offlineBrokers(facts: Facts): WarningSubject[] {
  const { cluster, topics } = facts;
  if (cluster === null) return [];
  const live = new Set(liveBrokers(facts).map(({ nodeId }) => nodeId));
  const gone = new Map(cluster.brokers.filter(({ nodeId }) => !live.has(nodeId)).map(({ nodeId }) => [nodeId, 0]));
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
