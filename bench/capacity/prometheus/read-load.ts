/**
 * Reads the average and peak load of each topic from the metrics of the JMX exporter or of kafka_exporter.
 *
 * Invariant: a window that was not scraped throughout counts neither as traffic nor as silence. Counter resets are left
 * to Prometheus's `rate`.
 */

import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { formatQuantity } from '@mqlab/reports/format.ts';
import { shellQuoted } from '../../cleanup/shell-word.ts';
import { sum } from '../model/demand.ts';
import type { Query } from './query.ts';

/** A value is undefined if no exporter reports it. Rates are averages per second. */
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

export interface Observed {
  readonly topics: readonly ObservedTopic[];
  /** The time that the averages cover. */
  readonly seconds: number;
  /** A peak is the highest average over this time. */
  readonly windowSeconds: number;
  readonly warnings: readonly string[];
}

/** Tried in this order. The later ones suit slow scrapes, and servers that have little data yet. */
const WINDOWS_SECONDS = [300, 1800, 60, 15, 5];
const WINDOWS_MIN = 3;
/** The share of the usual samples that a window needs. `rate` is too low for one that is partly empty. */
const FULL_WINDOW = 0.85;
const OFFSETS = 'kafka_topic_partition_current_offset';
const JMX = '(?i)kafka_server_brokertopicmetrics_';

class Reader {
  readonly query: Query;
  readonly period: string;
  readonly #selector: string;

  constructor(query: Query, seconds: number, selector: string) {
    this.query = query;
    this.period = `${Math.ceil(seconds)}s`;
    this.#selector = selector;
  }

  /** The series without a topic are the totals of a broker. */
  series(name: string, ...matchers: string[]): string {
    return `${name}{${['topic!=""', ...matchers, this.#selector].filter(Boolean).join(',')}}`;
  }

  /** Finds one of Kafka's meters, whose name depends on the exporter's rules. */
  async meter(meter: string): Promise<string | undefined> {
    const forms = [
      [`__name__=~"${JMX}${meter}(_?persec)?(_count|_total|_count_total)"`],
      [`__name__=~"${JMX}(count|total)"`, `name="${meter}PerSec"`],
    ];
    for (const matchers of forms) {
      const names = await this.query(
        `count by (__name__) (last_over_time(${this.series('', ...matchers)}[${this.period}]))`,
      );
      const name = names.map(({ labels }) => labels.__name__!).sort()[0];
      if (name !== undefined) return this.series(name, ...matchers.slice(1));
    }
    return undefined;
  }

  async byTopic(expression: string): Promise<Map<string, number>> {
    return new Map((await this.query(expression)).map(({ labels, value }) => [labels.topic!, value]));
  }

  async number(expression: string): Promise<number> {
    return (await this.query(expression))[0]?.value ?? 0;
  }

  /** Includes series that have ended, so that an exporter that is down now does not hide them. */
  last(name: string): string {
    return `last_over_time(${this.series(name)}[${this.period}])`;
  }

  /** Returns the window, and a condition that selects the full ones. */
  async window(series: string, seconds: number): Promise<{ window: number; isFull: string } | undefined> {
    for (const window of WINDOWS_SECONDS.filter((each) => each * WINDOWS_MIN <= seconds)) {
      const samples = `max(count_over_time(${series}[${window}s]))`;
      const over = `[${this.period}:${window}s]`;
      if ((await this.number(`count_over_time((${samples} > 1)${over})`)) < WINDOWS_MIN) continue;
      const usual = await this.number(`quantile_over_time(0.5, (${samples} > 1)${over})`);
      return { window, isFull: `and on () (${samples} >= ${Math.max(2, usual * FULL_WINDOW)})` };
    }
    return undefined;
  }
}

/** Topics peak at different times, but the model adds their peaks. */
function peakFactorsOf(averages: Map<string, number>, peaks: Map<string, number>, clusterPeak: number) {
  const total = (rates: Map<string, number>): number => sum([...rates.values()], Number);
  const excess = total(peaks) - total(averages);
  const share = excess > 0 ? Math.min(1, Math.max(0, (clusterPeak - total(averages)) / excess)) : 0;
  return (topic: string): number => {
    const average = averages.get(topic)!;
    return average > 0 ? 1 + Math.max(0, (peaks.get(topic) ?? 0) / average - 1) * share : 1;
  };
}

/** Reads partitions and replicas from kafka_exporter, or else from the JMX exporter's metrics per partition. */
async function layoutOf(reader: Reader) {
  const perPartition = [
    `max by (topic, partition) (${reader.last('kafka_topic_partition_replicas')})`,
    `max by (topic, partition) (${reader.last('kafka_cluster_partition_replicascount')})`,
  ].join(' or ');
  return {
    partitions: await reader.byTopic(
      `max by (topic) (${reader.last('kafka_topic_partitions')}) or count by (topic) (${perPartition})`,
    ),
    replicas: await reader.byTopic(`max by (topic) (${perPartition})`),
    groups: await reader.byTopic(
      `count by (topic) (count by (topic, consumergroup) (${reader.last('kafka_consumergroup_current_offset')}))`,
    ),
  };
}

/**
 * @param selector Label matchers that pick one cluster, such as `job="kafka-prod"`.
 * @throws UsageError if the period has no metrics of Kafka, or too few samples for a rate.
 */
export async function readLoad(query: Query, seconds: number, selector = ''): Promise<Observed> {
  const reader = new Reader(query, seconds, selector.trim().replace(/^\{|\}$/g, ''));
  const within = `in the last ${formatQuantity(seconds, 's')}${selector === '' ? '' : ` with ${selector}`}`;
  const bytesIn = await reader.meter('BytesIn');
  const main = bytesIn ?? reader.series(OFFSETS);
  const clusters = await query(`count by (job, cluster, namespace) (last_over_time(${main}[${reader.period}]))`);
  if (clusters.length === 0)
    throw new UsageError(
      `--prometheus: no metrics of Kafka ${within}. Expected kafka_server_brokertopicmetrics_bytesin_total ` +
        `(JMX exporter) or ${OFFSETS} (kafka_exporter), with a topic label`,
    );
  const found = await reader.window(main, seconds);
  if (found === undefined) throw new UsageError(`--prometheus: too few samples ${within}. Use a longer --period`);
  const { window, isFull } = found;
  const over = (aggregate: string, rates: string): string =>
    `${aggregate}_over_time((${rates} ${isFull})[${reader.period}:${window}s])`;
  const meterRate = (series: string): string => `sum by (topic) (rate(${series}[${window}s]))`;
  // Several exporters may report the same partition.
  const offsetRate = `sum by (topic) (max by (topic, partition) (rate(${reader.series(OFFSETS)}[${window}s])))`;
  const rates = bytesIn === undefined ? offsetRate : meterRate(bytesIn);
  const averages = await reader.byTopic(over('avg', rates));
  const peaks = await reader.byTopic(over('max', rates));
  const peakFactorOf = peakFactorsOf(averages, peaks, await reader.number(over('max', `sum(${rates})`)));
  const averageOf = async (meter: string): Promise<Map<string, number> | undefined> => {
    const series = await reader.meter(meter);
    return series === undefined ? undefined : reader.byTopic(over('avg', meterRate(series)));
  };
  const bytesOut = bytesIn === undefined ? undefined : await averageOf('BytesOut');
  const messages =
    bytesIn === undefined
      ? averages
      : ((await averageOf('MessagesIn')) ?? (await reader.byTopic(over('avg', offsetRate))));
  const { partitions, replicas, groups } = await layoutOf(reader);

  const covered = window * (await reader.number(over('count', `sum(${rates})`)));
  const targets = `count(count by (instance) (rate(${main}[${window}s])))`;
  const scraped = (await reader.number(over('avg', targets))) / (await reader.number(over('max', targets)));
  const sources = clusters.map(({ labels }) => Object.entries(labels).map(([name, value]) => `${name}="${value}"`));
  const warnings = [
    covered < (seconds - 2 * window) * 0.95 &&
      `The metrics cover ${Math.round((100 * covered) / seconds)} % of the period. The gaps are left out, and may hide a peak.`,
    bytesIn !== undefined &&
      scraped < 0.98 &&
      `On average, ${Math.round(scraped * 100)} % of the brokers were scraped. If the others had traffic, the load is too low.`,
    sources.length > 1 &&
      `The metrics mix ${sources.length} sources. If they are different clusters or duplicates, choose one: ` +
        `--selector ${shellQuoted(sources[0]!.join(','))}.`,
  ].filter((each) => each !== false);
  const topics = [...averages]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, average]): ObservedTopic => {
      const readers = groups.size === 0 ? undefined : (groups.get(name) ?? 0);
      return {
        name,
        bytesIn: bytesIn === undefined ? undefined : average,
        messagesIn: messages.get(name),
        peakFactor: peakFactorOf(name),
        consumerGroups: bytesOut === undefined || average === 0 ? readers : (bytesOut.get(name) ?? 0) / average,
        partitions: partitions.get(name),
        replicas: replicas.get(name) || undefined,
      };
    });
  return { topics, seconds: Math.min(seconds, covered), windowSeconds: window, warnings };
}
