/** Stores the samples of one scrape, whether it was saved to a file or comes from Prometheus. */

import { sum } from '@mqlab/core/support/lists.ts';
import { isClusterLabel } from '../../../common/prometheus/labels.ts';
import type { Labels } from '../../../common/prometheus/query.ts';
import { POLL_RECORDS } from '../../live/stalls.ts';
import { severalClusters } from './clusters.ts';
import {
  BURROW_STATUSES,
  EXPORTERS,
  type Exporter,
  type Level,
  levelsOf,
  MEMBER_LABELS,
  type Metrics,
} from './lag-metrics.ts';
import { remarkOnReady, setConsumers } from './queues.ts';
import { type Measure, type Sheet, setOwner, type Track } from './sheet.ts';

/** The label `__name__` has the metric's name. */
export interface Value {
  readonly labels: Labels;
  readonly value: number;
}

type Lookup = (role: keyof Metrics) => readonly Value[];

/** Two exporters, or two metrics of one, read the offsets at different moments. */
const DRIFT = 0.1;
const PARTITIONS_MAX = 100_000;

/** Replicas of an exporter differ only in their instance or pod. */
const namesSource = (label: string): boolean => isClusterLabel(label) || label === 'job';

const exceeds = (a: number, b: number): boolean => a > (1 + DRIFT) * b + POLL_RECORDS;

export function trackOf(
  sheet: Sheet,
  { labels: names }: Exporter,
  labels: Labels,
  group?: string | null,
): Track | null {
  const partition = labels[names.partition ?? ''] ?? '';
  return sheet.track({
    group: group ?? labels[names.group ?? ''] ?? null,
    topic: labels[names.topic] ?? null,
    partition: /^\d+$/.test(partition) ? Number(partition) : null,
    rest: '',
    vhost: labels.vhost,
  });
}

/** Records the labels of a group's series that say where it comes from. */
export function addOrigin({ clusters }: Sheet, { labels: names }: Exporter, labels: Labels): void {
  const known = ['__name__', 'vhost', ...Object.values(names), ...MEMBER_LABELS];
  const others = Object.entries(labels).filter(([label]) => !known.includes(label));
  clusters.addUnknown(Object.fromEntries(others), labels[names.topic] ?? null);
}

export const measureOf = (level: Level): Measure => (level === 'committed' ? 'committed' : 'lag');

/** -1 stands for an offset that does not exist. The track counts as one of the group's even without a lag. */
export function setValue(track: Track, measure: Measure, row: number, value: number): void {
  const isValid = Number.isFinite(value) && value !== -1 && (measure === 'lag' || value >= 0);
  track[measure].set(row, isValid ? value : Number.NaN);
  if (track.lag.isEmpty) track.lag.set(row, Number.NaN);
}

/** Redpanda also reports its internal partitions, whose names a topic can have too. */
function lookupOf(sheet: Sheet, { metrics, labels: names }: Exporter, samples: readonly Value[]): Lookup {
  const byName = Map.groupBy(samples, ({ labels }) => labels.__name__);
  const isWanted = ({ labels }: Value): boolean =>
    sheet.clusters.selects(labels) && (labels.redpanda_namespace ?? 'kafka') === 'kafka';
  return (role) =>
    (role in metrics ? (byName.get(metrics[role]) ?? []) : []).filter(
      (each) => isWanted(each) && (isLevel(role) || sheet.wants(each.labels[names.group ?? ''] ?? null)),
    );
}

/** The samples of these also list the groups that `--group` can select. */
const isLevel = (role: keyof Metrics): boolean => /^(lag|committed|topicLag|groupLag)$/.test(role);

/** Stores a saved scrape. It reads the first exporter that has the group, at its most detailed level. */
export function storeScrape(sheet: Sheet, row: number, samples: readonly Value[]): void {
  for (const exporter of EXPORTERS) {
    const find = lookupOf(sheet, exporter, samples);
    for (const level of levelsOf(exporter)) {
      const all = find(level);
      if (exporter.system !== undefined && all.length > 0) {
        if (sheet.tracks.size > 0 && sheet.system !== exporter.system) continue;
        sheet.system = exporter.system;
      }
      const own = byTrack(sheet, exporter, all);
      if (own.size === 0) continue;
      for (const { labels } of [...[...own.values()].flat(), ...find('identity')])
        sheet.clusters.add(labels, namesSource);
      for (const { labels } of [...own.values()].flat()) addOrigin(sheet, exporter, labels);
      storeOffsets(sheet, exporter, level, row, own, find);
      storeContext(sheet, exporter, level, row, samples);
      return;
    }
  }
}

function byTrack(
  sheet: Sheet,
  exporter: Exporter,
  samples: readonly Value[],
  group?: string | null,
): Map<Track, Value[]> {
  const tracks = Map.groupBy(samples, ({ labels }) => trackOf(sheet, exporter, labels, group));
  tracks.delete(null);
  return tracks as Map<Track, Value[]>;
}

/** Several samples of one partition come from replicas of an exporter, unless their values differ. */
function oneOf(samples: readonly Value[]): Value {
  const [most, ...others] = samples.toSorted((a, b) => (b.value || 0) - (a.value || 0));
  for (const { labels, value } of others.filter(({ value }) => value >= 0)) {
    const label = Object.keys({ ...labels, ...most!.labels }).find(
      (name) => labels[name] !== most!.labels[name] && name !== 'shard' && !MEMBER_LABELS.includes(name),
    );
    if (label !== undefined && exceeds(most!.value, value))
      throw severalClusters(label, samples.map((each) => each.labels[label] ?? '').sort());
  }
  return most!;
}

function storeOffsets(
  sheet: Sheet,
  exporter: Exporter,
  level: Level,
  row: number,
  own: ReadonlyMap<Track, readonly Value[]>,
  find: Lookup,
): void {
  for (const [track, samples] of own) {
    const { labels, value } = oneOf(samples);
    setValue(track, measureOf(level), row, value);
    setMember(track, row, labels);
  }
  const tracks = [...own.keys()];
  if (level === 'ready') {
    const unacknowledged = byTrack(sheet, exporter, find('unacknowledged'));
    for (const [track, [each]] of unacknowledged) track.lag.set(row, track.lag.at(row) + each!.value);
    if (unacknowledged.size === 0) remarkOnReady(sheet);
  }
  if (exporter.system === 'rabbitmq' && tracks[0]!.topic === null)
    sheet.remark(
      'This is the sum of all queues of a node. /metrics/per-object has each queue.',
      '这是节点上所有队列之和，各队列的数据在 /metrics/per-object。',
    );
  if (tracks[0]!.partition === null) return;
  const topics = new Set<string | null | undefined>(tracks.map(({ topic }) => topic));
  for (const measure of ['committed', 'end', 'start'] as const) {
    const samples = find(measure).filter(
      ({ labels }) =>
        topics.has(labels[exporter.labels.topic]) &&
        sheet.wants(labels[exporter.labels.group!] ?? null) &&
        sheet.clusters.contains(labels),
    );
    // A follower of Redpanda can be behind its leader.
    for (const [track, all] of byTrack(sheet, exporter, samples, tracks[0]!.group))
      setValue(
        track,
        measure,
        row,
        exporter.isPerBroker ? Math.max(...all.map(({ value }) => value)) : oneOf(all).value,
      );
  }
}

export function setMember(track: Track, row: number, { consumer_id: member }: Labels): void {
  if (member !== undefined) setOwner(track, row, member === 'unknown' ? null : member);
}

/** Stores the members, and compares the lags in this row with what the other metrics say about the group. */
export function storeContext(
  sheet: Sheet,
  exporter: Exporter,
  level: Level,
  row: number,
  samples: readonly Value[],
): void {
  const { labels: names, metrics, ok = 0 } = exporter;
  const lookup = lookupOf(sheet, exporter, samples);
  const find: Lookup = (role) =>
    lookup(role).filter(
      ({ labels }) => sheet.wants(labels[names.group ?? ''] ?? null) && sheet.clusters.contains(labels),
    );
  const tracks = [...sheet.tracks.values()];
  if (exporter.system === 'rabbitmq') {
    const ofQueues = (role: keyof Metrics): [Track, Value[]][] =>
      [...byTrack(sheet, exporter, find(role))].filter(([track]) => !track.lag.isEmpty);
    for (const [track, [each]] of ofQueues('ready')) track.ready.set(row, each!.value);
    for (const [track, [each]] of ofQueues('members')) setConsumers(track, row, each!.value);
    return;
  }
  const members = find('members').map(({ value }) => value);
  if (members.length > 0) sheet.members.set(row, Math.max(...members));
  if (find('up').some(({ value }) => value === 0)) sheet.omit('source-warning', `${metrics.up} 0`, row);

  const isSelected = ({ labels }: Value): boolean => (sheet.flags.topic ?? labels[names.topic]) === labels[names.topic];
  for (const { labels, value } of [...find('groupStatus'), ...find('partitionStatus')].filter(isSelected)) {
    const place = labels.topic === undefined ? '' : ` ${labels.topic}-${labels.partition}`;
    if (value > ok) sheet.omit('source-warning', `Burrow ${BURROW_STATUSES[value - ok] ?? value}${place}`, row);
  }
  if (level !== 'lag' && level !== 'committed') return;

  const byTopic = Map.groupBy(tracks, ({ topic }): string | null | undefined => topic);
  for (const { labels, value } of find('partitions')) {
    const topic = labels[names.topic];
    const numbers = new Set(byTopic.get(topic)?.map(({ partition }) => partition));
    for (let at = 0; numbers.size > 0 && at < Math.min(value, PARTITIONS_MAX); at++)
      if (!numbers.has(at)) sheet.omit('missing-partition', `${topic}-${at}`, row);
  }
  // Redpanda updates its sum only once a minute.
  for (const { labels, value } of exporter.isPerBroker
    ? []
    : [...find('topicLag'), ...find('groupLag')].filter(isSelected)) {
    const topic = labels[names.topic];
    const parts = topic === undefined ? tracks : (byTopic.get(topic) ?? []);
    if (
      exceeds(
        value,
        sum(parts, ({ lag }) => Math.max(0, lag.at(row)) || 0),
      )
    )
      sheet.omit('missing-rows', `${labels.__name__}${topic === undefined ? '' : `{${topic}}`} ${value}`, row);
  }
  if (exporter.ok === undefined || find('committed').length === 0) return;
  // Burrow reports a lag of zero for a partition without a commit, and no committed offset or zero.
  const committed = byTrack(sheet, exporter, find('committed'));
  for (const track of tracks)
    if (track.lag.at(row) === 0 && track.end.at(row) > 1 && !committed.get(track)?.some(({ value }) => value > 0))
      sheet.omit('no-commit', track.name, row);
}
