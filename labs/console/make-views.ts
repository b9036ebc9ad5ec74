/** Converts the monitor's data to the responses of the console's API. */

import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import type { ConfigEntry } from '@mqlab/core/client/admin/configs.ts';
import { totalOf } from '@mqlab/core/client/admin/lag.ts';
import { isUnsupported } from '@mqlab/core/client/admin/parts.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { partitionKey } from '@mqlab/core/client/consumer/topic-partition.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { ClusterMonitor } from '../kit/monitor/cluster-monitor.ts';
import type { Facts } from '../kit/monitor/facts.ts';
import { speedOf, worstOf } from '../kit/monitor/pace.ts';
import { type DiskOutlook, offlineBrokers, type PartitionState, stateOf } from '../kit/monitor/warnings.ts';
import type {
  BrokerView,
  GroupRow,
  GroupView,
  LagView,
  OverviewView,
  PartitionRow,
  SettingView,
  TopicRow,
  TopicView,
  TransactionView,
} from './views.ts';

const CURVE_POINTS = 60;
const HANGING_MAX = 50;
/** The values of `ConfigSource` in DescribeConfigs for a default and for a topic override. */
const DEFAULT = 5;
const OF_TOPIC = 1;
const STATES: readonly PartitionState[] = ['no-leader', 'unknown', 'under-min-isr', 'behind', 'good'];

export function overviewOf(
  monitor: ClusterMonitor,
): Omit<OverviewView, 'servers' | 'allowsChanges' | 'hasStudy' | 'now'> {
  const { facts } = monitor;
  const disks = monitor.disks();
  // A new topic has no rate for a few seconds, which should not hide that of the others.
  const speeds = [...facts.topics.keys()].flatMap((name) =>
    hasEnds(facts, name) ? (speedOf(monitor.written.read(name), facts.at) ?? []) : null,
  );
  return {
    at: facts.at,
    isStale: facts.isStale,
    clusterId: facts.cluster?.clusterId ?? null,
    activeController: facts.quorum?.leaderId ?? null,
    roundMs: Math.round(monitor.roundMs),
    problems: facts.problems,
    warnings: monitor.warnings(),
    brokers: brokersOf(monitor, disks),
    topics: facts.topics.size,
    partitions: [...facts.topics.values()].reduce((sum, { partitions }) => sum + partitions.length, 0),
    groups: facts.groups.size,
    producedPerSecond: totalOf(speeds),
  };
}

const hasEnds = ({ topics, ends }: Facts, name: string): boolean =>
  topics.get(name)!.partitions.every(({ index }) => ends.has(partitionKey(name, index)));

const secondsSince = ({ now }: ClusterMonitor, at: number): number => (now() - at) / 1000;

function lagViewOf(parts: readonly LagView[]): LagView {
  return { lag: totalOf(parts.map(({ lag }) => lag)), isUpperBound: parts.some((each) => each.isUpperBound) };
}

function brokersOf({ facts }: ClusterMonitor, disks: readonly DiskOutlook[]): BrokerView[] {
  const counts = new Map<number, { leads: number; replicas: number; behind: number }>();
  const countOf = (id: number) => {
    let count = counts.get(id);
    if (count === undefined) counts.set(id, (count = { leads: 0, replicas: 0, behind: 0 }));
    return count;
  };
  for (const { partitions } of facts.topics.values())
    for (const { leader, replicas, isr } of partitions) {
      if (leader >= 0) countOf(leader).leads++;
      for (const id of replicas) {
        const count = countOf(id);
        count.replicas++;
        if (!isr.includes(id)) count.behind++;
      }
    }
  const known = facts.cluster?.brokers ?? [];
  const gone = offlineBrokers(facts).map(({ id }) => Number(id));
  const ids = [...new Set([...known.map(({ nodeId }) => nodeId), ...gone])].sort((a, b) => a - b);
  return ids.map((id) => {
    const broker = known.find(({ nodeId }) => nodeId === id);
    const dirs = facts.logDirs.get(id) ?? [];
    return {
      id,
      address: broker === undefined || broker.host === '' ? null : addressText(broker),
      rack: broker?.rack ?? null,
      state:
        broker === undefined ? 'gone' : broker.isFenced ? 'fenced' : facts.unreachable.has(id) ? 'unreachable' : 'up',
      isActiveController: facts.quorum?.leaderId === id,
      ...countOf(id),
      dirs: dirs.map(({ path, error, replicas, usableBytes, totalBytes }) => ({
        path,
        error: error?.kind ?? null,
        bytes: replicas.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
        usableBytes: usableBytes < 0 ? null : usableBytes,
        totalBytes: totalBytes < 0 ? null : totalBytes,
        fullInSeconds: disks.find((disk) => disk.broker === id && disk.path === path)?.seconds ?? null,
      })),
    };
  });
}

/** The size and offset lag of each replica, by `topic-partition@broker`. */
function sizesOf({ facts }: ClusterMonitor): ReadonlyMap<string, { bytes: number; behind: number }> {
  const sizes = new Map<string, { bytes: number; behind: number }>();
  for (const [broker, dirs] of facts.logDirs)
    for (const { replicas } of dirs)
      for (const { topic, partition, sizeBytes, offsetLag, isFuture } of replicas)
        if (!isFuture) sizes.set(`${topic}-${partition}@${broker}`, { bytes: sizeBytes, behind: offsetLag });
  return sizes;
}

type Readers = ReadonlyMap<string, TopicRow['groups']>;

/** The groups that consume each topic. */
function readersOf(monitor: ClusterMonitor): Readers {
  const readers = new Map<string, TopicRow['groups'][number][]>();
  for (const { group, partitions } of monitor.groups()) {
    for (const [topic, own] of Map.groupBy(partitions, (each) => each.topic)) {
      const row = { group, ...lagViewOf(own), trend: worstOf(own).trend };
      if (readers.has(topic)) readers.get(topic)!.push(row);
      else readers.set(topic, [row]);
    }
  }
  return readers;
}

export function topicRows(monitor: ClusterMonitor): TopicRow[] {
  const [sizes, readers] = [sizesOf(monitor), readersOf(monitor)];
  return [...monitor.facts.topics.keys()].map((name) => topicRow(monitor, name, sizes, readers));
}

function topicRow(
  monitor: ClusterMonitor,
  name: string,
  sizes: ReturnType<typeof sizesOf>,
  readers: Readers,
): TopicRow {
  const { facts, written } = monitor;
  const groups = readers.get(name) ?? [];
  const topic = facts.topics.get(name)!;
  const { partitions, isInternal } = topic;
  const states = partitions.map((each) => stateOf(facts, topic, each));
  const bytes = partitions.map(({ index, leader }) => sizes.get(`${name}-${index}@${leader}`)?.bytes ?? null);
  const records = partitions.map(({ index }) => {
    const [start, end] = [facts.starts.get(`${name}-${index}`), facts.ends.get(`${name}-${index}`)];
    return start === undefined || end === undefined ? null : end - start;
  });
  return {
    name,
    isInternal,
    partitions: partitions.length,
    replicas: Math.max(0, ...partitions.map(({ replicas }) => replicas.length)),
    state: STATES.find((state) => states.includes(state)) ?? 'good',
    bytes: totalOf(bytes),
    records: totalOf(records),
    perSecond: hasEnds(facts, name) ? speedOf(written.read(name), facts.at) : null,
    groups: groups.toSorted((a, b) => (b.lag ?? Number.MAX_VALUE) - (a.lag ?? Number.MAX_VALUE)),
    ...(groups.length === 0 && !facts.isStale ? { lag: 0 } : lagViewOf(groups)),
    ...(facts.isStale && { staleSeconds: secondsSince(monitor, facts.at) }),
  };
}

/** Returns null if it does not exist. */
export async function topicView(monitor: ClusterMonitor, admin: Admin, name: string): Promise<TopicView | null> {
  const { facts } = monitor;
  const topic = facts.topics.get(name);
  if (topic === undefined) return null;
  const sizes = sizesOf(monitor);
  const found = await admin.describeConfigsEach([{ type: 'topic', name }], { timeoutMs: 3_000 });
  const settings = found.get(`topic:${name}`);
  const rows = topic.partitions.map((partition): PartitionRow => {
    const { index, leader, leaderEpoch, replicas, isr } = partition;
    const key = partitionKey(name, index);
    return {
      partition: index,
      state: stateOf(facts, topic, partition),
      leader: leader < 0 ? null : leader,
      leaderEpoch,
      replicas: replicas.map((node) => {
        const size = sizes.get(`${key}@${node}`);
        return { node, isInSync: isr.includes(node), bytes: size?.bytes ?? null, behind: size?.behind ?? null };
      }),
      start: facts.starts.get(key) ?? null,
      end: facts.ends.get(key) ?? null,
    };
  });
  return {
    ...topicRow(monitor, name, sizes, readersOf(monitor)),
    minInSync: facts.minInSync.get(name) ?? null,
    rows,
    settings: settings === undefined || settings instanceof ClientError ? null : settingsOf(settings),
  };
}

function settingsOf(entries: readonly ConfigEntry[]): SettingView[] {
  return entries
    .filter(({ source }) => source !== DEFAULT)
    .map(({ name, value, source, isSensitive }) => ({
      name,
      value: isSensitive ? null : value,
      isOwn: source === OF_TOPIC,
    }))
    .sort((a, b) => Number(b.isOwn) - Number(a.isOwn) || (a.name < b.name ? -1 : 1));
}

export function groupRows(monitor: ClusterMonitor): GroupRow[] {
  return [...monitor.facts.groups.keys()].map((group) => groupRow(monitor, group));
}

function groupRow(monitor: ClusterMonitor, group: string): GroupRow {
  const { type, state, members } = monitor.facts.groups.get(group)!;
  const { lag, knownLag, isUpperBound, trend, drainSeconds, growth, consumed, idleMs, partitions } =
    monitor.progress(group);
  const [readAt, last] = [monitor.facts.staleGroups.get(group), monitor.lastLags.get(group)];
  const { values } = monitor.lags.read(group);
  const every = Math.max(1, Math.ceil(values.length / CURVE_POINTS));
  return {
    group,
    type,
    state,
    members: readAt === 0 ? null : members.length,
    ...(readAt ? { staleSeconds: secondsSince(monitor, readAt) } : {}),
    topics: [...new Set(partitions.map(({ topic }) => topic))],
    lag,
    knownLag,
    isUpperBound,
    ...(lag === null && last && { lastLag: { lag: last.lag, ageSeconds: secondsSince(monitor, last.at) } }),
    trend,
    drainSeconds,
    growth,
    consumed,
    idleSeconds: idleMs / 1000,
    curve: values.filter((_, at) => (values.length - 1 - at) % every === 0),
  };
}

/** Returns null if it does not exist. */
export function groupView(monitor: ClusterMonitor, group: string): GroupView | null {
  const description = monitor.facts.groups.get(group);
  if (description === undefined) return null;
  const progress = monitor.progress(group);
  const near = monitor.lags.read(group);
  const far = monitor.day.read(group);
  const pointsOf = ({ times, values }: typeof near) => times.map((time, at) => [time, values[at]!] as const);
  const first = near.times[0] ?? Number.POSITIVE_INFINITY;
  return {
    ...groupRow(monitor, group),
    coordinator: description.coordinator,
    assignor: description.assignor,
    produced: progress.produced,
    memberRows: description.members.map(({ memberId, groupInstanceId, clientId, host, partitions }) => ({
      memberId,
      instanceId: groupInstanceId,
      clientId,
      host,
      partitions: partitions.map(({ topic, partition }) => `${topic}-${partition}`),
    })),
    rows: progress.partitions.map(({ idleMs: _, ageMs, growth: __, ...row }) => ({
      ...row,
      ageSeconds: ageMs === null ? null : ageMs / 1000,
    })),
    past: [...pointsOf(far).filter(([time]) => time < first), ...pointsOf(near)],
  };
}

/** The open transactions that block `read_committed` consumers, with their state at the coordinator. */
export async function transactionViews(monitor: ClusterMonitor, admin: Admin): Promise<TransactionView[]> {
  const { waiting, at, isStale, problems } = monitor.facts;
  if (isStale) throw new Error(problems[0]);
  if (waiting.length === 0) return [];
  // Kafka before 3.0 cannot list transactions. The blocked partitions are still shown.
  const listed = await admin.listTransactions().catch((error: unknown) => {
    if (isUnsupported(error)) return null;
    throw error;
  });
  const known = new Map(listed?.map((each) => [each.producerId, each]));
  const longest = waiting.toSorted((a, b) => a.sinceMs - b.sinceMs).slice(0, HANGING_MAX);
  return Promise.all(
    longest.map(async ({ topic, partition, lastStableOffset, logEndOffset, sinceMs }) => {
      const producers = await admin.describeProducers({ topic, partition }).catch(() => []);
      const first = producers
        .filter(({ transactionStartOffset }) => transactionStartOffset >= 0)
        .sort((a, b) => a.transactionStartOffset - b.transactionStartOffset)[0];
      const transaction = first === undefined ? undefined : known.get(first.producerId);
      return {
        topic,
        partition,
        lastStableOffset,
        records: logEndOffset - lastStableOffset,
        seconds: (at - sinceMs) / 1000,
        producerId: first?.producerId ?? null,
        transactionalId: transaction?.transactionalId ?? null,
        state: transaction?.state ?? null,
        isOrphaned: listed !== null && first !== undefined && transaction === undefined,
      };
    }),
  );
}
