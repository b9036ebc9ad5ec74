/**
 * Reads the average and peak load of each topic from the metrics of the JMX exporter or of kafka_exporter.
 *
 * Invariant: the topics' averages add up to the cluster's average, and their peaks to the cluster's peak. This also
 * holds if topics are created or deleted in the period, or if a broker is scraped twice.
 */

import { sum } from '@mqlab/core/support/lists.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { formatQuantity } from '@mqlab/reports/format.ts';
import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import type { Labels, Query } from '../../../common/prometheus/query.ts';
import { named, Reader } from '../../../common/prometheus/reader.ts';
import type { BrokerShares } from '../../model/balance/shares.ts';
import { type TopicRates, withoutDeleted } from './deleted-topics.ts';
import { findTargets } from './duplicates.ts';
import { ALL_TOPICS, findMeter, type Meter, PER_TOPIC, rateOf, TOPIC_METRICS } from './meters.ts';
import { checkOneCluster } from './one-cluster.ts';
import { type BrokerMetrics, type CpuReading, readCpu, withoutCpu } from './read-cpu.ts';
import { readLayout } from './read-layout.ts';
import { readShares } from './read-shares.ts';
import { type Coverage, coverageOf, findWindow, type Window } from './windows.ts';

/** A value is undefined if no exporter reports it. Rates are averages per second over the whole period. */
export interface ObservedTopic {
  readonly name: string;
  /** Log bytes, after compression. */
  readonly bytesIn: number | undefined;
  readonly messagesIn: number | undefined;
  /** Scaled so that the peaks of all topics add up to the peak of the cluster. */
  readonly peakFactor: number;
  readonly consumerGroups: number | undefined;
  readonly partitions: number | undefined;
  readonly replicas: number | undefined;
}

export interface Observed extends CpuReading {
  readonly topics: readonly ObservedTopic[];
  /** The time that the averages cover. */
  readonly seconds: number;
  /** A peak is the highest average over this time. */
  readonly windowSeconds: number;
  /** Empty without metrics per broker. */
  readonly shares: readonly BrokerShares[];
  readonly warnings: readonly Bilingual[];
}

/** The metrics that give the load. `rates` is PromQL for bytes or records per second, by topic. */
interface Source {
  readonly rates: string;
  readonly window: Window;
  readonly coverage: Coverage;
  readonly targets: readonly Labels[];
  readonly brokers?: BrokerMetrics;
}

const OFFSETS = 'kafka_topic_partition_current_offset';
/** Recent topics are reported if the load with them exceeds the average by this factor. */
const GROWTH_REPORTED = 1.1;

/** Topics peak at different times, but the model adds their peaks. */
function peakFactorsOf(topics: readonly TopicRates[], clusterPeak: number): (topic: TopicRates) => number {
  const total = sum(topics, (each) => each.average);
  const excess = sum(topics, (each) => each.peak) - total;
  const share = excess > 0 ? Math.min(1, Math.max(0, (clusterPeak - total) / excess)) : 0;
  return ({ average, peak }) => (average > 0 ? 1 + Math.max(0, peak / average - 1) * share : 1);
}

/**
 * An end offset is not a counter. It steps back after an unclean election, which `rate` would take for a restart from
 * zero. Around a step back, only growth beyond the highest offset of the previous window counts.
 */
function offsetRates(reader: Reader, { seconds }: Window): string {
  const offsets = reader.series(named(OFFSETS), PER_TOPIC);
  const range = `${offsets}[${seconds}s]`;
  const steady = `delta(${range}) unless resets(${offsets}[${2 * seconds}s]) > 0`;
  const growth = `max_over_time(${range}) - max_over_time(${range} offset ${seconds}s)`;
  // Several exporters may report the same partition.
  return `sum by (topic) (max by (topic, partition) (clamp_min((${steady}) or (${growth}), 0))) / ${seconds}`;
}

function meterRates({ reader, window, targets }: BrokerMetrics, meter: Meter): string {
  const rates = rateOf(reader, meter, PER_TOPIC, window.seconds);
  return `sum by (topic) (max without (${targets.replicaLabels.join(', ')}) (${rates}))`;
}

async function offsetSource(reader: Reader, window: Window, targets: readonly Labels[]): Promise<Source> {
  const samples = `max(count_over_time(${reader.series(named(OFFSETS), PER_TOPIC)}[${window.seconds}s]))`;
  return { rates: offsetRates(reader, window), window, coverage: await coverageOf(reader, window, samples), targets };
}

async function brokerSource(all: Reader, initial: Window, bytesIn: Meter): Promise<Source> {
  const targets = await findTargets(all, bytesIn, initial.seconds);
  const reader = all.where(targets.matcher);
  // The duplicates that are left out may have had the shortest scrape interval.
  const window =
    (targets.matcher && (await findWindow(reader, reader.series(...bytesIn.matchers, PER_TOPIC)))) || initial;
  const samplesOf = (scope: string): string =>
    `count_over_time(${reader.series(...bytesIn.matchers, scope)}[${window.seconds}s])`;
  // A broker without topics still reports its total.
  const idle = `${samplesOf(ALL_TOPICS)} and ${rateOf(reader, bytesIn, ALL_TOPICS, window.seconds)} == 0`;
  const samples = `max without (${['topic', ...targets.replicaLabels].join(', ')}) (${samplesOf(PER_TOPIC)} or (${idle}))`;
  const brokers: BrokerMetrics = {
    reader,
    window,
    targets,
    coverage: await coverageOf(reader, window, samples),
    bytesIn,
    bytesOut: await findMeter(reader, TOPIC_METRICS, 'BytesOut', PER_TOPIC, bytesIn),
    messagesIn: await findMeter(reader, TOPIC_METRICS, 'MessagesIn', PER_TOPIC, bytesIn),
  };
  return {
    rates: meterRates(brokers, bytesIn),
    window,
    coverage: brokers.coverage,
    targets: targets.distinct,
    brokers,
  };
}

/** A topic that lacks samples in a complete window had no traffic in it. */
async function averagesOf(
  reader: Reader,
  { rates, window, coverage }: Pick<Source, 'rates' | 'window' | 'coverage'>,
): Promise<Map<string, number>> {
  const windows = coverage.completeTimes.length;
  if (windows === 0) return new Map();
  return reader.byTopic(
    `sum_over_time(${reader.steps(`${rates} ${coverage.isComplete}`, window.seconds)}) / ${windows}`,
  );
}

/** Falls back to kafka_exporter, which has its own scrape interval and gaps. */
async function messagesOf(reader: Reader, brokers: BrokerMetrics): Promise<Map<string, number>> {
  const { messagesIn } = brokers;
  if (messagesIn) return averagesOf(reader, { ...brokers, rates: meterRates(brokers, messagesIn) });
  const window = await findWindow(reader, reader.series(named(OFFSETS), PER_TOPIC));
  return window === undefined ? new Map() : averagesOf(reader, await offsetSource(reader, window, []));
}

/** @param existing Topics that are known to exist, even if they have been idle since a broker restarted. */
async function readRates(
  reader: Reader,
  source: Source,
  existing: ReadonlySet<string>,
): Promise<{ all: TopicRates[]; clusterPeak: number }> {
  const { rates, window, coverage, brokers } = source;
  const over = (aggregate: string, expression: string, condition: string): string =>
    `${aggregate}_over_time(${reader.steps(`${expression} ${condition}`, window.seconds)})`;
  const averages = await averagesOf(reader, source);
  const lifetimeAverages = await reader.byTopic(over('avg', rates, coverage.isComplete));
  const peaks = await reader.byTopic(over('max', rates, coverage.isScraped));
  const latest = await reader.byTopic(rates, coverage.completeTimes.at(-1));
  const bytesOut =
    brokers?.bytesOut && (await averagesOf(reader, { ...brokers, rates: meterRates(brokers, brokers.bytesOut) }));
  const messages = brokers === undefined ? averages : await messagesOf(reader, brokers);
  const all = [...averages].map(
    ([name, average]): TopicRates => ({
      name,
      isDeleted: !latest.has(name) && !existing.has(name),
      average,
      lifetimeAverage: lifetimeAverages.get(name) ?? average,
      peak: peaks.get(name) ?? average,
      bytesOut: bytesOut && (bytesOut.get(name) ?? 0),
      messages: messages.get(name),
    }),
  );
  return { all, clusterPeak: (await reader.number(over('max', `sum(${rates})`, coverage.isScraped))) ?? 0 };
}

/** @param growth The load of today's topics, each averaged over its own lifetime, relative to the period's average. */
function warningsOf({ window, coverage, brokers }: Source, seconds: number, growth: number): Bilingual[] {
  const { scrapedSeconds, targetShare } = coverage;
  const covered = Math.round((100 * scrapedSeconds) / seconds);
  const [scraped, excess] = [Math.round(targetShare * 100), Math.round(100 * (growth - 1))];
  return [
    scrapedSeconds < (seconds - 2 * window.seconds) * 0.95 &&
      en`The metrics cover ${covered} % of the period. The gaps are left out, and may hide a peak.`
        .zh`指标只覆盖了该时段的${covered} %。缺失的时段没有计入，可能漏掉峰值。`,
    targetShare < 0.98 &&
      en`On average, ${scraped} % of the brokers were scraped. If the others had traffic, the load may be too low.`
        .zh`平均只采集到${scraped} % 的 broker。如果其余 broker 也有流量，负载会被低估。`,
    growth > GROWTH_REPORTED &&
      en`With the topics that were created in the period, the load is ${excess} % above the average. If they stay, use a shorter --period.`
        .zh`算上期间新建的主题，负载比平均值高${excess} %。如果它们会长期存在，请缩短 --period。`,
    brokers?.bytesIn.isGauge === true &&
      en`${brokers.bytesIn.name} is not a counter, so it is read as bytes per second. Its smoothing may hide a peak.`
        .zh`${brokers.bytesIn.name}不是 counter，按每秒字节数读取。它经过平滑，可能掩盖峰值。`,
  ].filter((each) => each !== false);
}

async function findSource(reader: Reader, within: string): Promise<Source> {
  const bytesIn = await findMeter(reader, TOPIC_METRICS, 'BytesIn', PER_TOPIC);
  const main = [...(bytesIn?.matchers ?? [named(OFFSETS)]), PER_TOPIC];
  const found = await reader.query(`count without (topic, partition) (${reader.last(...main)})`);
  if (found.length === 0)
    throw new UsageError(
      `--prometheus: no metrics of Kafka ${within}. Expected kafka_server_brokertopicmetrics_bytesin_total ` +
        `(JMX exporter) or ${OFFSETS} (kafka_exporter), with a topic label`,
    );
  const window = await findWindow(reader, reader.series(...main));
  if (window === undefined) throw new UsageError(`--prometheus: too few samples ${within}. Use a longer --period`);
  const exporters = found.map(({ labels }) => labels);
  return bytesIn ? brokerSource(reader, window, bytesIn) : offsetSource(reader, window, exporters);
}

/**
 * @param selector Label matchers that pick one cluster, such as `job="kafka-prod"`.
 * @throws UsageError if the period has no metrics of Kafka, or too few samples for a rate.
 */
export async function readLoad(query: Query, seconds: number, selector = ''): Promise<Observed> {
  const reader = new Reader(query, seconds, [selector.trim().replace(/^\{|\}$/g, '')]);
  const within = `in the last ${formatQuantity(seconds, 's')}${selector === '' ? '' : ` with ${selector}`}`;
  const source = await findSource(reader, within);
  const { window, coverage, targets, brokers } = source;
  const series =
    brokers?.reader.series(...brokers.bytesIn.matchers, PER_TOPIC) ?? reader.series(named(OFFSETS), PER_TOPIC);
  const origin = { series, targets, isPerBroker: brokers !== undefined, windowSeconds: window.seconds };
  const mixed = await checkOneCluster(reader, origin, selector);
  const { partitions, replicas, groups, existing } = await readLayout(reader);
  const { all, clusterPeak } = await readRates(reader, source, existing);
  const growth = sum(all, (each) => (each.isDeleted ? 0 : each.lifetimeAverage)) / sum(all, (each) => each.average);
  const planned = withoutDeleted(all, clusterPeak).sort((a, b) => (a.name < b.name ? -1 : 1));
  const peakFactorOf = peakFactorsOf(planned, clusterPeak);
  const topics = planned.map((each): ObservedTopic => {
    const { name, average, bytesOut } = each;
    const names = each.isDeleted ? all.filter(({ isDeleted }) => isDeleted).map((topic) => topic.name) : [name];
    const most = (counts: ReadonlyMap<string, number>): number =>
      names.reduce((highest, topic) => Math.max(highest, counts.get(topic) ?? 0), 0);
    const readers = groups.size === 0 ? undefined : most(groups);
    return {
      name,
      bytesIn: brokers === undefined ? undefined : average,
      messagesIn: each.messages,
      peakFactor: peakFactorOf(each),
      consumerGroups: bytesOut === undefined || average === 0 ? readers : bytesOut / average,
      partitions: most(partitions) || undefined,
      replicas: most(replicas) || undefined,
    };
  });
  return {
    topics,
    seconds: Math.min(seconds, coverage.scrapedSeconds),
    windowSeconds: window.seconds,
    shares: brokers === undefined ? [] : await readShares(brokers),
    warnings: [...warningsOf(source, seconds, growth), ...mixed],
    ...(brokers === undefined
      ? withoutCpu(
          en`Prometheus has no BytesInPerSec from the JMX exporter`.zh`Prometheus 中没有 JMX exporter 的 BytesInPerSec`,
        )
      : await readCpu(brokers)),
  };
}
