/** What a reader of a plan must know before relying on it. */
import { formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import { ORDERS } from '../../orders.ts';
import { cpuScaleOf, LIMIT_COSTS } from '../cpu/limit/limit-model.ts';
import { DAY_SECONDS } from '../inputs.ts';
import { needsStoragePlugin, volumeNearLimit } from '../providers/limits.ts';
import { SAMPLE_RECORDS } from './constants.ts';
import { cacheBytes, diskReadsOf, sustainedCores, usageOf } from './constraints.ts';
import { demandOf, isTiered, partitionsOf, sum, type TopicDemand } from './demand.ts';
import { balanceWarnings, repartitionWarnings, unmetWarnings } from './partition-warnings.ts';
import type { Question, TopicLoad } from './question.ts';
import { boundaryOf } from './search.ts';
import type { ClusterPlan } from './size-cluster.ts';
import { writeStopWarning } from './write-stop.ts';

export { replicasForWrites, writeStopWarning } from './write-stop.ts';

const BROKERS_USUAL_MAX = 200;

/** The cluster of the validation. Links of 16 Mbit/s keep three brokers network-bound on two shared cores. */
export const VALIDATED = { brokers: 3, linkBytesPerSecond: 2e6 } as const;

export const EVEN_SPREAD =
  'Load is assumed to be spread evenly over partitions and brokers, and all topics to peak at the same time.';

export const MODEL_LIMITS = [
  'CPU time depends on the number of requests, and so on the producers, batch.size, keys and the latency goal.',
  'The latency goal sets only how far requests can merge. The latency of disks and networks is not modeled.',
  EVEN_SPREAD,
  'Rebuild and drain times assume the average load, no throttling and enough fetcher threads.',
  'Transactions, connection counts, IOPS and fsync before the acknowledgement are not modeled.',
];

/** Says in which respects the plan differs from the cluster that the model was checked against. */
export function validationNote(
  { hardware, zones, tls, topics }: Question,
  { brokers, bottleneck }: ClusterPlan,
): string {
  const range = `the validated range (${VALIDATED.brokers} Kafka brokers, ${(VALIDATED.linkBytesPerSecond * 8) / 1e6} Mbit/s links)`;
  const differences = [
    brokers > VALIDATED.brokers && 'more brokers',
    hardware.networkBytesPerSecond > VALIDATED.linkBytesPerSecond && 'faster links',
    ['disk-throughput', 'cpu', 'partitions'].includes(bottleneck) && `${bottleneck} as the bottleneck`,
    zones > 1 && 'zones',
    tls && 'TLS',
    topics.some(isTiered) && 'tiered storage',
  ].filter((each) => each !== false);
  const where = differences.length === 0 ? `within ${range}` : `outside ${range}: ${differences.join(', ')}`;
  return `This plan is ${where}. Run --load-test before you buy.`;
}

/** How long a topic keeps a record at the average load, if `retention.bytes` is its only limit. */
function secondsBySize({ topic, diskRatio, partitions }: TopicDemand): number {
  return ((topic.retentionBytes ?? Infinity) * partitions) / (topic.bytesPerSecond * diskRatio);
}

function retentionWarnings({ outageSeconds }: Question, { demand }: ClusterPlan): string[] {
  const warnings: string[] = [];
  const [first, ...others] = demand.topics.filter(
    (each) => !each.topic.isUnlimited && secondsBySize(each) < each.topic.retentionSeconds * 0.99,
  );
  if (first !== undefined) {
    const [from, to] = [first.topic.retentionSeconds, secondsBySize(first)].map((seconds) =>
      seconds < 2 * DAY_SECONDS ? formatQuantity(seconds, 's') : `${formatNumber(seconds / DAY_SECONDS)} days`,
    );
    const whose = demand.topics.length === 1 ? '' : ` of ${first.topic.name}`;
    const more = others.length === 0 ? '' : `, and that of ${others.length} more`;
    warnings.push(`retention.bytes cuts the retention${whose} from ${from} to ${to}${more}.`);
  }
  const losesRecords = (each: TopicDemand): boolean =>
    each.topic.consumerGroups > 0 &&
    Math.min(each.topic.retentionSeconds || Infinity, secondsBySize(each)) < outageSeconds;
  if (demand.topics.some(losesRecords))
    warnings.push(
      `An outage of ${formatQuantity(outageSeconds, 's')} exceeds the retention, so consumers lose records.`,
    );
  return warnings;
}

function hasAssumedRatio({ compression, compressionRatio, diskRatio }: TopicLoad): boolean {
  return compression !== 'none' && (compressionRatio ?? diskRatio) === undefined;
}

/** Returns by what factor the topics with an assumed ratio can grow until the disks are full, or null if by any. */
function growthUntilFull(question: Question, { demand, brokers }: ClusterPlan): number | null {
  const fits = (factor: number): boolean => {
    const topics = demand.topics.map(({ topic, diskRatio }) =>
      hasAssumedRatio(topic) ? { ...topic, diskRatio: diskRatio * factor } : topic,
    );
    const changed = { ...question, topics };
    return usageOf('disk-size', changed, demandOf(changed), brokers).utilization <= 1;
  };
  return boundaryOf(fits, 1e-3)?.[0] ?? null;
}

/** Returns one warning if a compression ratio is not that of the user's records. */
export function compressionWarnings(question: Question, plan: ClusterPlan): string[] {
  const { payload } = question.constants;
  const assumed = plan.demand.topics.filter(({ topic }) => hasAssumedRatio(topic));
  if (assumed.length === 0 || ![SAMPLE_RECORDS, ORDERS].some((name) => payload.startsWith(name))) return [];
  const codecs = [...new Map(assumed.map(({ topic, diskRatio }) => [topic.compression, 1 / diskRatio]))];
  const ratios = (factor: number): string =>
    codecs.map(([name, ratio]) => `${name} ${formatNumber(Math.round((10 * ratio) / factor) / 10)}:1`).join(', ');
  const factor = growthUntilFull(question, plan) ?? Infinity;
  const canFill = factor > 1 && codecs.every(([, ratio]) => ratio >= factor);
  const effect = canFill ? `. The disks fill up at ${ratios(factor)}` : ', and sizes the disks';
  return [
    `The compression ratio is that of ${payload} (${ratios(1)})${effect}. ` +
      'Give --compression-ratio, or --measure --input FILE.',
  ];
}

function memoryWarnings(question: Question, { demand, survivors }: ClusterPlan): string[] {
  const perBroker = demand.peak.writes / survivors;
  const available = cacheBytes(question.hardware);
  if (question.hardware.rated !== undefined || perBroker * question.lagSeconds <= available) return [];
  const reads = formatQuantity(diskReadsOf(question, demand, survivors) / survivors, 'bytes/s');
  return [
    `Memory is too small for the lag: the page cache holds ${formatQuantity(available / perBroker, 's')} of peak ` +
      `writes. The plan includes ${reads} of disk reads per broker for the rest.`,
  ];
}

/** The Java consumer's `fetch.max.wait.ms`. */
const FETCH_WAIT_SECONDS = 0.5;
const IDLE_FETCH_SHARE_MAX = 0.1;

/** The CPU estimate counts only fetches that return data. */
function idleFetchWarnings(question: Question, { demand, brokers, survivors }: ClusterPlan): string[] {
  const connections = sum(demand.topics, (each) => {
    const partitions = partitionsOf(each, brokers);
    return each.topic.consumerGroups * Math.min(partitions, Math.max(survivors, each.consumers));
  });
  const fetches = connections / FETCH_WAIT_SECONDS;
  const cores = fetches * LIMIT_COSTS.consumerFetches * cpuScaleOf(question);
  const share = cores / survivors / sustainedCores(question.hardware);
  if (question.hardware.rated !== undefined || share < IDLE_FETCH_SHARE_MAX) return [];
  return [
    `Even without traffic, the consumers send ${formatNumber(Math.round(fetches))} fetches per second. That can take ` +
      `another ${formatNumber(Math.round(share * 100))} % of the CPU, which the estimate omits. Run --load-test.`,
  ];
}

/** @param advised The topics with the partition counts to advise. */
export function warningsOf(question: Question, plan: ClusterPlan, advised?: readonly TopicLoad[]): string[] {
  const { topics, constants } = question;
  const warnings = [
    ...unmetWarnings(question, plan),
    ...balanceWarnings(question, plan, advised),
    ...repartitionWarnings(question, advised),
  ];
  if (topics.some(({ replicas }) => replicas === 1))
    warnings.push('With one replica, a failed broker makes its partitions unavailable and can lose data.');
  const stop = writeStopWarning(question);
  if (stop !== null) warnings.push(stop);
  if (needsStoragePlugin(question))
    warnings.push('Tiered storage needs a RemoteStorageManager plugin, which Apache Kafka does not include.');
  const { name, cpuBaseline } = question.hardware;
  if (cpuBaseline !== undefined)
    warnings.push(`${name} is burstable. The plan counts only its baseline of ${cpuBaseline * 100} % of the cores.`);
  const share = volumeNearLimit(question.hardware);
  if (share !== null)
    warnings.push(
      `The volume is at ${Math.floor(share * 100)} % of the provider's largest size, so it can hardly grow.`,
    );
  warnings.push(...idleFetchWarnings(question, plan), ...memoryWarnings(question, plan));
  warnings.push(...compressionWarnings(question, plan));
  if (topics.some((each) => each.compression === 'none' && (each.compressionRatio ?? 1) > 1))
    warnings.push('The CPU time for compressed batches is not included. Name the codec with --compression.');
  warnings.push(...retentionWarnings(question, plan));
  if (constants.cluster !== undefined && constants.cluster.produceBytesPerSecond < question.partitionBytesPerSecond)
    warnings.push(
      `One partition accepted less than the ${formatQuantity(question.partitionBytesPerSecond, 'bytes/s')} that the plan ` +
        'assumes. Measure from a machine near the brokers, or lower --partition-throughput.',
    );
  if (plan.brokers > BROKERS_USUAL_MAX)
    warnings.push(
      `With more than ${BROKERS_USUAL_MAX} brokers, consider larger brokers, tiered storage or several clusters.`,
    );
  return warnings;
}
