/** Finds the exporter that has a group's lag in Prometheus, and builds the expressions that read it. */
import type { Labels } from '@mqlab/bench/capacity/prometheus/query.ts';
import { named, type Reader } from '@mqlab/bench/capacity/prometheus/reader.ts';
import { shellQuoted } from '@mqlab/bench/cleanup/shell-word.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { visibleName } from '@mqlab/core/cli/kit/visible.ts';
import type { HistoryFlags } from '../readings.ts';
import { listed, quoted } from './messages.ts';

/** kafka_exporter reads the offsets for each scrape. kafka-lag-exporter serves those of its last poll. */
const EXPORTERS = [
  { lag: 'kafka_consumergroup_lag', end: 'kafka_topic_partition_current_offset', group: 'consumergroup', polls: false },
  { lag: 'kafka_consumergroup_group_lag', end: 'kafka_partition_latest_offset', group: 'group', polls: true },
] as const;
const MEMBER_LABELS = 'member_host,consumer_id,client_id';
const BY_PARTITION = 'by(topic,partition)';
/** Shorter than the five minutes for which Prometheus returns a sample, so that steps miss none. */
const SEARCH_STEP_SECONDS = 240;

export interface Expressions {
  readonly scrapeTime: string;
  /** The newest sample of each partition, whichever exporter or member it is labeled with. */
  readonly newest: string;
  readonly lags: string;
  readonly ends: string;
}

export interface Source {
  readonly polls: boolean;
  readonly lastScrape: number;
  readonly recent: Expressions;
  /** `timestamp()` is slow over days, so these take the time of a scrape from partition 0 alone. */
  readonly older: Expressions;
  readonly memberCount: string;
}

const newestOf = (series: string): string =>
  `(${series} and (timestamp(${series}) == on(topic,partition) group_left() max ${BY_PARTITION}(timestamp(${series}))))`;

const equal = (label: string, value?: string): string =>
  value === undefined ? '' : `${label}=${JSON.stringify(value)}`;

export async function findSource(reader: Reader, flags: HistoryFlags): Promise<Source> {
  const sources: Source[] = [];
  for (const exporter of flags.group === undefined ? [] : EXPORTERS) {
    const [group, topic] = [equal(exporter.group, flags.group), equal('topic', flags.topic)];
    const lag = reader.series(named(exporter.lag), group, topic);
    const scrapeTime = `max(timestamp(${lag}))`;
    const lastScrape =
      (await reader.number(scrapeTime)) ??
      (await reader.number(`max_over_time(${scrapeTime}[${Math.ceil(Math.min(reader.seconds, 3600))}s:5s])`)) ??
      (await reader.number(`max_over_time(${reader.steps(scrapeTime, SEARCH_STEP_SECONDS)})`));
    if (lastScrape === undefined) continue;
    const seen = `last_over_time(${lag}[${reader.period}])`;
    const topics = [...(await reader.byTopic(`count by(topic)(${seen})`)).keys()].join('|');
    const end = reader.series(named(exporter.end), /^[\w.|-]{1,2000}$/.test(topics) ? `topic=~"${topics}"` : '');
    const ofGroup = `and ignoring(${exporter.group},${MEMBER_LABELS})`;
    const targets = (await reader.query(`count without(topic,partition,${MEMBER_LABELS})(${seen})`)).map(
      ({ labels }) => labels,
    );
    if (targets.length > 1) {
      // Two exporters of one cluster see overlapping ranges of values.
      const apart = (series: string): string =>
        `avg(max ${BY_PARTITION}(min_over_time(${series}[10m]) ${ofGroup} ${lag}) > bool ` +
        `min ${BY_PARTITION}((max_over_time(${series}[10m]) * 2 - min_over_time(${series}[10m])) ${ofGroup} ${lag}))`;
      checkOneCluster(targets, ((await reader.number(`${apart(end)} or ${apart(lag)}`, lastScrape)) ?? 0) > 0);
    }
    const expressions = (timed: string, newest: string): Expressions => ({
      scrapeTime: `max(timestamp(${timed}))`,
      newest,
      lags: `max ${BY_PARTITION}${newest}`,
      ends: `max ${BY_PARTITION}(${end} ${ofGroup} ${newest})`,
    });
    const recent = expressions(lag, newestOf(lag));
    const first = reader.series(named(exporter.lag), group, topic, 'partition="0"');
    const sameTopic = `ignoring(partition,${MEMBER_LABELS})`;
    const lacksFirst = await reader.number(`count(${lag} unless ${sameTopic} ${first})`, lastScrape);
    sources.push({
      polls: exporter.polls,
      lastScrape,
      recent,
      older: lacksFirst ? recent : expressions(first, `(${lag} and ${sameTopic} ${newestOf(first)})`),
      memberCount: `max(${reader.series(named('kafka_consumergroup_members'), equal('consumergroup', flags.group))})`,
    });
  }
  const latest = Math.max(...sources.map(({ lastScrape }) => lastScrape));
  const source = sources.find(({ lastScrape }) => lastScrape > latest - SEARCH_STEP_SECONDS);
  if (source === undefined) throw await notFound(reader, flags);
  return source;
}

function checkOneCluster(targets: readonly Labels[], valuesDiffer: boolean): void {
  const valuesOf = (label: string): string[] => [...new Set(targets.map((labels) => labels[label] ?? ''))].sort();
  const labels = ['job', 'instance', ...targets.flatMap(Object.keys)].filter((label) => valuesOf(label).length > 1);
  const cluster = labels.find((label) => /cluster|^env/.test(label) && valuesOf(label).filter(Boolean).length > 1);
  const label = cluster ?? (valuesDiffer ? labels[0] : undefined);
  if (label === undefined) return;
  throw new UsageError(
    `Several clusters have this group: ${label} is ${listed(valuesOf(label), 20)}. ` +
      `Choose one, as in --selector ${visibleName(shellQuoted(equal(label, valuesOf(label)[0])))}`,
  );
}

async function notFound(reader: Reader, { group, topic, selector, period = '7d' }: HistoryFlags): Promise<UsageError> {
  const groups: string[] = [];
  for (const exporter of EXPORTERS) {
    if (group !== undefined && topic !== undefined) {
      const topics = await reader.byTopic(
        `count by(topic)(${reader.last(named(exporter.lag), equal(exporter.group, group))})`,
      );
      if (topics.size > 0)
        return new UsageError(`--topic ${quoted(topic)}: the group has only ${listed(topics.keys(), 20)}`);
    }
    const samples = await reader.query(`count by(${exporter.group})(${reader.series(named(exporter.lag))})`);
    for (const { labels } of samples) groups.push(labels[exporter.group] ?? '');
  }
  const problem =
    group === undefined ? '--prometheus requires --group' : `--group ${quoted(group)}: no lag in the last ${period}`;
  const found =
    groups.length > 0
      ? `the groups ${listed(groups.sort(), 20)}`
      : `no ${EXPORTERS[0].lag} (kafka_exporter) or ${EXPORTERS[1].lag} (kafka-lag-exporter)`;
  return new UsageError(`${problem}. Prometheus has ${found}${selector ? ` with ${visibleName(selector)}` : ''}`);
}
