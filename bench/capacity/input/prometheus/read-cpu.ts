/**
 * Reads the brokers' CPU time and request rates in the cluster's busiest window.
 *
 * Invariant: all values come from one window and from the same scrape targets, the brokers. KRaft controllers also
 * report CPU time, Fetch requests and idle `BrokerTopicMetrics`. So a broker is a target that has the metrics of a
 * topic, or that has replicated data.
 */
import { en, type Part } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { named, namedLike, type Reader } from '../../../common/prometheus/reader.ts';
import type { Targets } from './duplicates.ts';
import { ALL_TOPICS, findMeter, type Meter, PER_TOPIC, REQUEST_METRICS, rateOf, TOPIC_METRICS } from './meters.ts';
import type { Coverage, Window } from './windows.ts';

/** Rates are per second, summed over the brokers. */
export interface ObservedCpu {
  readonly brokers: number;
  /** CPU seconds per second of all broker JVMs. */
  readonly cores: number;
  readonly produceRequests: number;
  readonly followerFetches: number;
  readonly consumerFetches: number;
  /** From producers. */
  readonly bytesIn: number;
  /** To consumers. */
  readonly bytesOut: number;
  /** Received by followers. */
  readonly replicationBytes: number | null;
  readonly records: number | null;
}

export interface CpuReading {
  readonly cpu: ObservedCpu | null;
  /** One sentence that says why `cpu` is null. */
  readonly cpuNote: Bilingual | null;
}

/** What the load reader has found out about the JMX exporter's metrics. */
export interface BrokerMetrics {
  readonly reader: Reader;
  readonly window: Window;
  readonly coverage: Coverage;
  readonly targets: Targets;
  readonly bytesIn: Meter;
  readonly bytesOut: Meter | undefined;
  readonly messagesIn: Meter | undefined;
}

interface CpuTime {
  readonly name: string;
  /** PromQL for the cores of each target that was scraped throughout the window and did not restart. */
  readonly cores: string;
  /** The labels that identify a target both in this metric and in Kafka's. */
  readonly labels: readonly string[];
}

/** Sums an expression over the brokers in the chosen window. Returns undefined if it has no series. */
type Total = (rates: string) => Promise<number | undefined>;

const PROCESS_CPU = 'process_cpu_seconds_total';
/** The JVM's attribute comes first, because it describes the broker even if the exporter is a separate process. */
const CPU_NAMES = [namedLike('process_?cpu_?time(_ns|_nanoseconds|_seconds)?(_total)?'), namedLike(PROCESS_CPU)];
/** Outside this range, an exporter's rule has changed the unit. */
const CORES_PER_BROKER = { min: 1e-4, max: 1024 };

export const withoutCpu = (reason: Bilingual): CpuReading => ({
  cpu: null,
  cpuNote: en`The cluster's own CPU usage is unknown: ${reason}.`.zh`无法得到集群实际的 CPU 使用量：${reason}。`,
});

const missing = (metric: Part): CpuReading =>
  withoutCpu(en`Prometheus has no ${metric} for the brokers`.zh`Prometheus 中没有 broker 的${metric}`);
const rateText = (request: string): Bilingual => en`RequestsPerSec of ${request}`.zh`RequestsPerSec（${request}）`;

async function findCpuTime({ reader, window, targets, bytesIn }: BrokerMetrics): Promise<CpuTime | undefined> {
  const standalone = reader.last(named('jmx_exporter_build_info'), 'name=~".*(httpserver|standalone).*"');
  for (const [index, matcher] of CPU_NAMES.entries()) {
    const ofBrokers = `${reader.last(matcher)} and on (job, instance) ${reader.last(...bytesIn.matchers, PER_TOPIC)}`;
    const found = await reader.query(index === 0 ? ofBrokers : `${ofBrokers} unless on (job, instance) ${standalone}`);
    const name = found.map(({ labels }) => labels.__name__!).sort()[0];
    if (name === undefined) continue;
    const range = `${reader.series(named(name))}[${window.seconds}s]`;
    const rate = `rate(${range}) / ${/_seconds/i.test(name) ? 1 : 1e9}`;
    const labels = new Set(targets.distinct.flatMap((each) => Object.keys(each)));
    return {
      name,
      cores: `(${rate} and count_over_time(${range}) >= ${window.samplesMin} and resets(${range}) == 0)`,
      labels: [...labels].filter((label) => found.some((each) => label in each.labels)),
    };
  }
  return undefined;
}

/** Some rules put the version into the `request` label, as in `Produce, version=9`. */
const requestsOf = (request: string): string => `request=~"(?i)(${request})(,.*)?"`;

/** Kafka counts each fetch under `Fetch`, and also under either `FetchFollower` or `FetchConsumer`. */
async function fetchesOf(
  rate: (request: string) => Promise<number | undefined>,
  hasFollowers: boolean,
  hasConsumers: boolean,
): Promise<{ followers: number | undefined; consumers: number | undefined }> {
  // Kafka creates a meter with its first request.
  const followers = (await rate('FetchFollower')) ?? (hasFollowers ? undefined : 0);
  const consumers = await rate('FetchConsumer');
  const all = await rate('Fetch');
  const rest = (part: number | undefined): number | undefined =>
    all === undefined || part === undefined ? undefined : Math.max(0, all - part);
  return {
    followers: followers ?? rest(consumers),
    consumers: consumers ?? rest(followers) ?? (hasConsumers ? undefined : 0),
  };
}

async function read(metrics: BrokerMetrics): Promise<CpuReading> {
  const { reader, window, coverage, targets, bytesIn } = metrics;
  const cpuTime = await findCpuTime(metrics);
  if (cpuTime === undefined) return missing(en`${PROCESS_CPU} or ProcessCpuTime`.zh`${PROCESS_CPU}或 ProcessCpuTime`);
  const requests = await findMeter(reader, REQUEST_METRICS, 'Requests', requestsOf('Produce'), bytesIn);
  if (requests === undefined) return missing(rateText('Produce'));
  const outMeter = metrics.bytesOut ?? (await findMeter(reader, TOPIC_METRICS, 'BytesOut', ALL_TOPICS, bytesIn));
  if (outMeter === undefined) return missing('BytesOutPerSec');
  const replication = await findMeter(reader, TOPIC_METRICS, 'ReplicationBytesIn', ALL_TOPICS, bytesIn);

  const rate = (meter: Meter, scope: string): string => rateOf(reader, meter, scope, window.seconds);
  const labels = cpuTime.labels.join(', ');
  const leaders = rate(bytesIn, `${PER_TOPIC},topic!="__cluster_metadata"`);
  const followers =
    replication && `max_over_time(${reader.series(...replication.matchers, ALL_TOPICS)}[${window.seconds}s]) > 0`;
  const brokers = `group by (${labels}) (${[leaders, followers].filter(Boolean).join(' or ')})`;
  const once = (rates: string): string => `max without (${targets.replicaLabels.join(', ')}) (${rates})`;
  const ofBrokers = (rates: string): string => once(`${rates} and on (${labels}) ${brokers}`);
  const unmeasured = `${once(brokers)} unless ${once(`group by (${labels}) (${cpuTime.cores})`)}`;
  const candidates = await reader.timeline(
    `sum(${once(leaders)}) ${coverage.isComplete} unless on () (${unmeasured})`,
    window.seconds,
  );
  if (candidates.length === 0)
    return withoutCpu(
      en`Prometheus never has ${cpuTime.name} for all brokers at once`
        .zh`Prometheus 从未同时采集到所有 broker 的${cpuTime.name}`,
    );
  const busiest = candidates.reduce((best, each) => (each.value >= best.value ? each : best));
  const total: Total = (rates) => reader.number(`sum(${ofBrokers(rates)})`, busiest.time);

  const count = (await reader.number(`count(${once(brokers)})`, busiest.time)) ?? 0;
  const cores = (await total(cpuTime.cores)) ?? 0;
  if (!(cores / count >= CORES_PER_BROKER.min && cores / count <= CORES_PER_BROKER.max))
    return withoutCpu(en`the unit of ${cpuTime.name} is not known`.zh`${cpuTime.name}的单位未知`);
  const produceRequests = await total(rate(requests, requestsOf('Produce')));
  if (produceRequests === undefined)
    return missing(en`${rateText('Produce')} in the busiest window`.zh`峰值时段${rateText('Produce')}`);
  const bytesOut = (await total(rate(outMeter, metrics.bytesOut ? PER_TOPIC : ALL_TOPICS))) ?? 0;
  const replicationBytes = (replication && (await total(rate(replication, ALL_TOPICS)))) ?? null;
  const hasFollowers = count > 1 && replicationBytes !== 0;
  const fetches = await fetchesOf((request) => total(rate(requests, requestsOf(request))), hasFollowers, bytesOut > 0);
  if (fetches.followers === undefined) return missing(rateText('FetchFollower'));
  if (fetches.consumers === undefined) return missing(rateText('FetchConsumer'));
  const cpu: ObservedCpu = {
    brokers: count,
    cores,
    produceRequests,
    followerFetches: fetches.followers,
    consumerFetches: fetches.consumers,
    bytesIn: busiest.value,
    bytesOut,
    replicationBytes,
    records: (metrics.messagesIn && (await total(rate(metrics.messagesIn, PER_TOPIC)))) ?? null,
  };
  return { cpu, cpuNote: null };
}

/** Never throws, because a plan does not need these values. */
export async function readCpu(metrics: BrokerMetrics): Promise<CpuReading> {
  try {
    return await read(metrics);
  } catch (error) {
    const { message } = error as Error;
    return withoutCpu(en`a query failed (${message})`.zh`查询失败（${message}）`);
  }
}
