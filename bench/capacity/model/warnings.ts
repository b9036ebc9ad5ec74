/** What a reader of a plan must know before relying on it. */

import { sum } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import { en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { ORDERS } from '../../common/workload/orders.ts';
import { cpuScaleOf, LIMIT_COSTS } from '../cpu/limit/limit-model.ts';
import { needsStoragePlugin, volumeNearLimit } from '../providers/limits.ts';
import { SAMPLE_RECORDS } from './constants.ts';
import { cacheBytes, diskReadsOf, sustainedCores, usageOf } from './constraints.ts';
import { demandOf, isTiered, partitionsOf, type TopicDemand } from './demand.ts';
import { balanceWarnings, repartitionWarnings, unmetWarnings } from './partition-warnings.ts';
import type { Question, TopicLoad } from './question.ts';
import { boundaryOf } from './search.ts';
import type { ClusterPlan } from './size-cluster.ts';
import { count, limitText, shortDuration, TIERED_STORAGE } from './words.ts';
import { writeStopNote } from './write-stop.ts';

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
export function validationText(
  { hardware, zones, tls, topics }: Question,
  { brokers, bottleneck }: ClusterPlan,
): Bilingual {
  const links = `${(VALIDATED.linkBytesPerSecond * 8) / 1e6} Mbit/s`;
  const range = en`the validated range (${VALIDATED.brokers} Kafka brokers, ${links} links)`
    .zh`（${VALIDATED.brokers}台 Kafka broker，带宽${links}）`;
  const differences = joined(
    [
      brokers > VALIDATED.brokers && en`more brokers`.zh`broker 更多`,
      hardware.networkBytesPerSecond > VALIDATED.linkBytesPerSecond && en`faster links`.zh`带宽更高`,
      ['disk-throughput', 'cpu', 'partitions'].includes(bottleneck) &&
        en`${bottleneck} as the bottleneck`.zh`瓶颈在${limitText(bottleneck)}`,
      zones > 1 && en`zones`.zh`多可用区`,
      tls && 'TLS',
      topics.some(isTiered) && TIERED_STORAGE,
    ],
    ', ',
  );
  const where =
    differences.en === ''
      ? en`within ${range}`.zh`在实测验证的范围内${range}`
      : en`outside ${range}: ${differences}`.zh`超出了实测验证的范围${range}：${differences}`;
  return en`This plan is ${where}. Run --load-test before you buy.`.zh`本方案${where}。采购前请用 --load-test 压测。`;
}

/** How long a topic keeps a record at the average load, if `retention.bytes` is its only limit. */
function secondsBySize({ topic, diskRatio, partitions }: TopicDemand): number {
  return ((topic.retentionBytes ?? Infinity) * partitions) / (topic.bytesPerSecond * diskRatio);
}

function retentionWarnings({ outageSeconds }: Question, { demand }: ClusterPlan): Bilingual[] {
  const warnings: Bilingual[] = [];
  const [first, ...others] = demand.topics.filter(
    (each) => !each.topic.isUnlimited && secondsBySize(each) < each.topic.retentionSeconds * 0.99,
  );
  if (first !== undefined) {
    const time = (seconds: number): Bilingual =>
      seconds < 2 * DAY_SECONDS ? shortDuration(seconds) : count(seconds / DAY_SECONDS, 'day');
    const [from, to] = [time(first.topic.retentionSeconds), time(secondsBySize(first))];
    const whose = demand.topics.length > 1 && en` of ${first.topic.name}`.zh`${first.topic.name}的`;
    const more = others.length > 0 && en`, and that of ${others.length} more`.zh`，另有${others.length}个主题也会缩短`;
    warnings.push(
      en`retention.bytes cuts the retention${whose} from ${from} to ${to}${more}.`
        .zh`retention.bytes 会把${whose}保留时间从${from}缩短到${to}${more}。`,
    );
  }
  const losesRecords = (each: TopicDemand): boolean =>
    each.topic.consumerGroups > 0 &&
    Math.min(each.topic.retentionSeconds || Infinity, secondsBySize(each)) < outageSeconds;
  if (demand.topics.some(losesRecords))
    warnings.push(
      en`An outage of ${shortDuration(outageSeconds)} exceeds the retention, so consumers lose records.`
        .zh`消费中断${shortDuration(outageSeconds)}就超过了保留时间，消息会在消费前过期。`,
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
export function compressionWarnings(question: Question, plan: ClusterPlan): Bilingual[] {
  const { payload } = question.constants;
  const assumed = plan.demand.topics.filter(({ topic }) => hasAssumedRatio(topic));
  if (assumed.length === 0 || ![SAMPLE_RECORDS, ORDERS].some((name) => payload.startsWith(name))) return [];
  const codecs = [...new Map(assumed.map(({ topic, diskRatio }) => [topic.compression, 1 / diskRatio]))];
  const ratios = (factor: number): Bilingual =>
    joined(
      codecs.map(([name, ratio]) => `${name} ${formatNumber(Math.round((10 * ratio) / factor) / 10)}:1`),
      ', ',
    );
  const factor = growthUntilFull(question, plan) ?? Infinity;
  const canFill = factor > 1 && codecs.every(([, ratio]) => ratio >= factor);
  const effect = canFill
    ? en`. The disks fill up at ${ratios(factor)}`.zh`。压缩比降到${ratios(factor)}时磁盘会写满`
    : en`, and sizes the disks`.zh`，磁盘容量据此计算`;
  return [
    en`The compression ratio is that of ${payload} (${ratios(1)})${effect}. Give --compression-ratio, or --measure --input FILE.`
      .zh`压缩比（${ratios(1)}）来自样本数据，不是你的消息${effect}。请用 --compression-ratio 指定，或用 --measure --input FILE 实测。`,
  ];
}

function memoryWarnings(question: Question, { demand, survivors }: ClusterPlan): Bilingual[] {
  const perBroker = demand.peak.writes / survivors;
  const available = cacheBytes(question.hardware);
  if (question.hardware.rated !== undefined || perBroker * question.lagSeconds <= available) return [];
  const reads = formatQuantity(diskReadsOf(question, demand, survivors) / survivors, 'bytes/s');
  const cached = shortDuration(available / perBroker);
  return [
    en`Memory is too small for the lag: the page cache holds ${cached} of peak writes. The plan includes ${reads} of disk reads per broker for the rest.`
      .zh`内存不足以覆盖消费延迟：页缓存只能容纳${cached}的峰值写入。其余要读磁盘，已按每台${reads}计入。`,
  ];
}

/** The Java consumer's `fetch.max.wait.ms`. */
const FETCH_WAIT_SECONDS = 0.5;
const IDLE_FETCH_SHARE_MAX = 0.1;

/** The CPU estimate counts only fetches that return data. */
function idleFetchWarnings(question: Question, { demand, brokers, survivors }: ClusterPlan): Bilingual[] {
  const connections = sum(demand.topics, (each) => {
    const partitions = partitionsOf(each, brokers);
    return each.topic.consumerGroups * Math.min(partitions, Math.max(survivors, each.consumers));
  });
  const fetches = connections / FETCH_WAIT_SECONDS;
  const cores = fetches * LIMIT_COSTS.consumerFetches * cpuScaleOf(question);
  const share = cores / survivors / sustainedCores(question.hardware);
  if (question.hardware.rated !== undefined || share < IDLE_FETCH_SHARE_MAX) return [];
  const [perSecond, percent] = [formatNumber(Math.round(fetches)), formatNumber(Math.round(share * 100))];
  return [
    en`Even without traffic, the consumers send ${perSecond} fetches per second. That can take another ${percent} % of the CPU, which the estimate omits. Run --load-test.`
      .zh`即使没有流量，消费者每秒也会发${perSecond}次 fetch 请求。这可能再占用${percent} % 的 CPU，估算中没有计入。请用 --load-test 压测。`,
  ];
}

/** @param advised The topics with the partition counts to advise. */
export function planWarnings(question: Question, plan: ClusterPlan, advised?: readonly TopicLoad[]): Bilingual[] {
  const { topics, constants, hardware, partitionBytesPerSecond } = question;
  const { name, cpuBaseline } = hardware;
  const share = volumeNearLimit(hardware);
  const assumed = formatQuantity(partitionBytesPerSecond, 'bytes/s');
  return [
    ...unmetWarnings(question, plan),
    ...balanceWarnings(question, plan, advised),
    ...repartitionWarnings(question, advised),
    topics.some(({ replicas }) => replicas === 1) &&
      en`With one replica, a failed broker makes its partitions unavailable and can lose data.`
        .zh`只有一个副本时，broker 一挂，它的分区就不可用，还可能丢数据。`,
    writeStopNote(question),
    needsStoragePlugin(question) &&
      en`Tiered storage needs a RemoteStorageManager plugin, which Apache Kafka does not include.`
        .zh`分层存储需要 RemoteStorageManager 插件，Apache Kafka 不自带。`,
    cpuBaseline !== undefined &&
      en`${name} is burstable. The plan counts only its baseline of ${cpuBaseline * 100} % of the cores.`
        .zh`${name}是突发性能机型。这里只按${cpuBaseline * 100} % 的基准 CPU 性能计算。`,
    share !== null &&
      en`The volume is at ${Math.floor(share * 100)} % of the provider's largest size, so it can hardly grow.`
        .zh`云盘已达最大规格的${Math.floor(share * 100)} %，几乎没有扩容空间。`,
    ...idleFetchWarnings(question, plan),
    ...memoryWarnings(question, plan),
    ...compressionWarnings(question, plan),
    topics.some((each) => each.compression === 'none' && (each.compressionRatio ?? 1) > 1) &&
      en`The CPU time for compressed batches is not included. Name the codec with --compression.`
        .zh`没有计入处理压缩批次的 CPU 开销。请用 --compression 指定压缩算法。`,
    ...retentionWarnings(question, plan),
    (constants.cluster?.produceBytesPerSecond ?? Infinity) < partitionBytesPerSecond &&
      en`One partition accepted less than the ${assumed} that the plan assumes. Measure from a machine near the brokers, or lower --partition-throughput.`
        .zh`实测的单分区吞吐低于假设的${assumed}。请在靠近 broker 的机器上重测，或调低 --partition-throughput。`,
    plan.brokers > BROKERS_USUAL_MAX &&
      en`With more than ${BROKERS_USUAL_MAX} brokers, consider larger brokers, tiered storage or several clusters.`
        .zh`broker 超过${BROKERS_USUAL_MAX}台，建议换更大的机型、用分层存储或拆分集群。`,
  ].filter((each) => each !== false && each !== null);
}
