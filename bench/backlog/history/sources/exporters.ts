/** Finds the exporter that has a group's lag in Prometheus, and builds the expressions that read it. */

import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { visibleName } from '@mqlab/core/support/visible.ts';
import { isClusterLabel } from '../../../common/prometheus/labels.ts';
import type { Labels } from '../../../common/prometheus/query.ts';
import { named, type Reader } from '../../../common/prometheus/reader.ts';
import type { HistoryFlags } from '../readings.ts';
import { equal, severalClusters } from './clusters.ts';
import {
  EXPORTER_NAMES,
  EXPORTERS,
  type Exporter,
  type Level,
  levelsOf,
  MEMBER_LABELS,
  type Metrics,
} from './lag-metrics.ts';
import { listed, quoted } from './messages.ts';

/** Shorter than the five minutes for which Prometheus returns a sample, so that steps miss none. */
const SEARCH_STEP_SECONDS = 240;
const COMPARISONS_MAX = 20;

export interface Expressions {
  readonly scrapeTime: string;
  /** The newest sample of each partition, whichever exporter or member it is labeled with. */
  readonly newest: string;
  /** Of the metric that gives the lag. */
  readonly values: string;
  readonly end?: string;
  readonly start?: string;
}

export interface Source {
  readonly exporter: Exporter;
  readonly level: Level;
  readonly lastScrape: number;
  readonly recent: Expressions;
  /** `timestamp()` is slow over days, so these take the time of a scrape from partition 0 alone. */
  readonly older: Expressions;
  /** The labels of each target and topic in the period. */
  readonly origins: readonly Labels[];
  /** The time of each series' last sample. */
  readonly sampleTimes: string;
  /** The other metrics of the group, from the same cluster. */
  readonly context: Readonly<Partial<Record<keyof Metrics, string>>>;
}

type Found = Pick<Source, 'exporter' | 'level' | 'lastScrape'>;

const CONTEXT = [
  'committed',
  'topicLag',
  'groupLag',
  'members',
  'partitions',
  'groupStatus',
  'partitionStatus',
  'up',
  'ready',
] as const;

/** A queue has no group, so either flag names it. */
function matchersOf({ labels }: Exporter, { group, topic }: HistoryFlags): string[] {
  if (labels.group !== undefined) return [equal(labels.group, group), equal(labels.topic, topic)];
  return [equal(labels.topic, topic ?? group)];
}

export async function findSource(reader: Reader, flags: HistoryFlags): Promise<Source> {
  const found: Found[] = [];
  // Without --group, a selector can name several queues.
  const usable = EXPORTERS.filter(
    ({ labels }) => (flags.group ?? (labels.group ? undefined : (flags.topic ?? flags.selector))) !== undefined,
  );
  const isFresh = ({ lastScrape }: Found, now: number): boolean => lastScrape > now - SEARCH_STEP_SECONDS;
  for (const exporter of usable) {
    if (found.some((each) => isFresh(each, Date.now() / 1000))) break;
    for (const level of levelsOf(exporter)) {
      const series = reader.series(named(exporter.metrics[level]!), ...matchersOf(exporter, flags));
      if ((await reader.number(`count(last_over_time(${series}[${Math.ceil(reader.seconds) + 300}s]))`)) === undefined)
        continue;
      const scrapeTime = `max(timestamp(${series}))`;
      const lastScrape =
        (await reader.number(scrapeTime)) ??
        (await reader.number(`max_over_time(${scrapeTime}[${Math.ceil(Math.min(reader.seconds, 3600))}s:5s])`)) ??
        (await reader.number(`max_over_time(${reader.steps(scrapeTime, SEARCH_STEP_SECONDS)})`));
      if (lastScrape !== undefined) found.push({ exporter, level, lastScrape });
      break;
    }
  }
  const latest = Math.max(...found.map(({ lastScrape }) => lastScrape));
  const chosen = found.find((each) => isFresh(each, latest));
  if (chosen === undefined) throw await notFound(reader, flags);
  return sourceOf(reader, flags, chosen);
}

async function sourceOf(reader: Reader, flags: HistoryFlags, found: Found): Promise<Source> {
  const { exporter, level, lastScrape } = found;
  const { labels: names, metrics, isPerBroker } = exporter;
  const { group, topic, partition } = names;
  const list = (...labels: (string | undefined)[]): string => labels.filter(Boolean).join();
  const place = list(topic, partition ?? 'vhost');
  const lag = reader.series(named(metrics[level]!), ...matchersOf(exporter, flags));
  const seen = `last_over_time(${lag}[${reader.period}])`;
  const topics = (await reader.query(`count by(${topic})(${seen})`)).map(({ labels }) => labels[topic]).join('|');
  const ofTopics = (name: string): string =>
    reader.series(
      named(name),
      /^[\w.|-]{1,2000}$/.test(topics) ? `${topic}=~"${topics}"` : '',
      isPerBroker ? 'redpanda_namespace=~"kafka|"' : '',
    );
  const hasOffsets = metrics.end !== undefined && (level === 'lag' || level === 'committed');
  const targets = (await reader.query(`count without(${list(place, ...MEMBER_LABELS)})(${seen})`)).map(
    ({ labels }) => labels,
  );
  const clusterLabels = ['job', ...new Set(targets.flatMap(Object.keys).filter(isClusterLabel))];
  const sameTopic = isPerBroker
    ? `on(${list(topic, ...clusterLabels)})`
    : `ignoring(${list(group, partition, ...MEMBER_LABELS)})`;
  if (targets.length > 1) {
    // Two exporters of one cluster see overlapping ranges of values.
    const apart = (series: string): string =>
      `avg(max by(${place})(min_over_time(${series}[10m]) and ${sameTarget} ${lag}) > bool ` +
      `min by(${place})((max_over_time(${series}[10m]) * 2 - min_over_time(${series}[10m])) and ${sameTarget} ${lag}))`;
    const sameTarget = `ignoring(${list(group, ...MEMBER_LABELS)})`;
    const differ = hasOffsets && !isPerBroker ? `${apart(ofTopics(metrics.end!))} or ${apart(lag)}` : apart(lag);
    checkOneCluster(targets, false);
    // An exporter may have stopped long ago, so each is compared with the others while it still ran.
    const running = await reader.timeline(
      `count without(${list(place, ...MEMBER_LABELS)})(${lag})`,
      SEARCH_STEP_SECONDS,
    );
    const lastSeen = new Map(running.map(({ labels, time }) => [labels, time - 2 * SEARCH_STEP_SECONDS]));
    for (const time of [lastScrape, ...[...new Set(lastSeen.values())].sort((a, b) => b - a).slice(0, COMPARISONS_MAX)])
      checkOneCluster(targets, ((await reader.number(differ, time)) ?? 0) > 0);
  }
  const newestOf = (series: string): string =>
    `(${series} and (timestamp(${series}) == on(${place}) group_left() max by(${place})(timestamp(${series}))))`;
  const expressions = (timed: string, newest: string): Expressions => {
    const offsets = (name: string | undefined): string | undefined =>
      hasOffsets && name !== undefined ? `max by(${place})(${ofTopics(name)} and ${sameTopic} ${newest})` : undefined;
    return {
      scrapeTime: `max(timestamp(${timed}))`,
      newest,
      values: `max by(${place})${newest}`,
      end: offsets(metrics.end),
      start: offsets(metrics.start),
    };
  };
  const recent = expressions(lag, newestOf(lag));
  const first = reader.series(named(metrics[level]!), ...matchersOf(exporter, flags), equal(partition, '0'));
  const anyPartition = `ignoring(${list(partition, 'shard', ...MEMBER_LABELS)})`;
  const lacksFirst = !hasOffsets || (await reader.number(`count(${lag} unless ${anyPartition} ${first})`, lastScrape));
  const older = lacksFirst ? recent : expressions(first, `(${lag} and ${anyPartition} ${newestOf(first)})`);
  const contextOf = (role: keyof Metrics): string => {
    const series =
      role === 'partitions'
        ? ofTopics(metrics[role]!)
        : reader.series(named(metrics[role]!), role === 'up' ? '' : matchersOf(exporter, flags)[0]!);
    return `(${series} and on(${list(...clusterLabels, isPerBroker || role === 'members' ? '' : 'instance')}) ${recent.newest})`;
  };
  return {
    ...found,
    origins: (await reader.query(`count without(${list(partition, ...MEMBER_LABELS)})(${seen})`)).map(
      ({ labels }) => labels,
    ),
    recent,
    older: { ...older, start: undefined },
    sampleTimes: `timestamp(${lag})`,
    context: Object.fromEntries(CONTEXT.filter((role) => role in metrics).map((role) => [role, contextOf(role)])),
  };
}

function checkOneCluster(targets: readonly Labels[], valuesDiffer: boolean): void {
  const valuesOf = (label: string): string[] => [...new Set(targets.map((labels) => labels[label] ?? ''))].sort();
  const labels = ['job', 'instance', ...targets.flatMap(Object.keys)].filter((label) => valuesOf(label).length > 1);
  const cluster = labels.find((label) => isClusterLabel(label) && valuesOf(label).filter(Boolean).length > 1);
  const label = cluster ?? (valuesDiffer ? labels[0] : undefined);
  if (label !== undefined) throw severalClusters(label, valuesOf(label));
}

async function notFound(reader: Reader, { group, topic, selector, period = '7d' }: HistoryFlags): Promise<UsageError> {
  const groups: string[] = [];
  for (const exporter of EXPORTERS) {
    const { labels: names, metrics } = exporter;
    const label = names.group ?? names.topic;
    for (const metric of levelsOf(exporter).map((level) => named(metrics[level]!))) {
      if (group !== undefined && topic !== undefined && names.group !== undefined) {
        const found = await reader.query(`count by(${names.topic})(${reader.last(metric, equal(label, group))})`);
        const topics = found.flatMap(({ labels }) => labels[names.topic] ?? []);
        if (topics.length > 0)
          return new UsageError(`--topic ${quoted(topic)}: the group has only ${listed(topics, 20)}`);
      }
      for (const { labels } of await reader.query(`count by(${label})(${reader.series(metric)})`))
        if (labels[label] !== undefined) groups.push(labels[label]);
    }
  }
  const problem =
    group === undefined ? '--prometheus requires --group' : `--group ${quoted(group)}: no lag in the last ${period}`;
  const found =
    groups.length > 0 ? `the groups ${listed(groups.sort(), 20)}` : `no lag per group or queue from ${EXPORTER_NAMES}`;
  return new UsageError(`${problem}. Prometheus has ${found}${selector ? ` with ${visibleName(selector)}` : ''}`);
}
