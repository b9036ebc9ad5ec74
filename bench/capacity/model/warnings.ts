/** What a reader of a plan must know before relying on it. */
import { formatQuantity } from '@mqlab/reports/format.ts';
import { ORDERS } from '../../orders.ts';
import { SAMPLE_RECORDS } from './constants.ts';
import { cacheBytes, diskReadsOf } from './constraints.ts';
import { isTiered, PARTITION_DISK_SHARE, type TopicDemand } from './demand.ts';
import type { Question } from './question.ts';
import type { ClusterPlan } from './size-cluster.ts';

const BROKERS_USUAL_MAX = 200;

/** The cluster of the validation. Links of 16 Mbit/s keep three brokers network-bound on two shared cores. */
export const VALIDATED = { brokers: 3, linkBytesPerSecond: 2e6 } as const;

export const MODEL_LIMITS = [
  'CPU costs are those of large batches. Small batches cost several times as much.',
  'Load is assumed to be spread evenly over partitions and brokers, and all topics to peak at the same time.',
  'Rebuild and drain times assume the average load, no throttling and enough fetcher threads.',
  'Transactions, compaction, connection counts and fsync before the acknowledgement are not modeled.',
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
  return `This plan is ${where}. Load-test it before you buy.`;
}

/** The most that the busiest broker may lead of a major topic, relative to the average broker. */
const LEADER_SKEW_MAX = 1.25;

/** Checks the partition counts that the user or a live cluster fixed. One warning per problem names the first topic. */
function partitionWarnings(question: Question, { demand, brokers }: ClusterPlan): string[] {
  const { hardware, diskFill, partitionBytesPerSecond } = question;
  const fixed = demand.topics.filter(({ topic }) => topic.partitions !== undefined);
  const warning = (applies: (each: TopicDemand) => boolean, problem: (each: TopicDemand) => string): string[] => {
    const [first, ...others] = fixed.filter(applies);
    if (first === undefined) return [];
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
    return [`Topic ${first.topic.name}${more} ${problem(first)}.`];
  };
  const bytesOf = (each: TopicDemand): number => each.localBytes / each.partitions;
  const fits = (each: TopicDemand): boolean => bytesOf(each) <= hardware.diskBytes * diskFill;
  const tooLarge = (why: string) => (each: TopicDemand) =>
    `has partitions of ${formatQuantity(bytesOf(each), 'bytes')}, which ${why}. Use at least ${each.partitionsBySize}`;
  const isSkewed = ({ isMajor, partitions, localBytes }: TopicDemand): boolean =>
    isMajor &&
    localBytes > 0 &&
    (partitions < brokers || Math.ceil(partitions / brokers) > (partitions / brokers) * LEADER_SKEW_MAX);
  return [
    ...warning((each) => !fits(each), tooLarge('do not fit a disk, so this plan does not hold')),
    ...warning(
      (each) => fits(each) && each.partitions < each.partitionsBySize,
      tooLarge(`exceed ${PARTITION_DISK_SHARE * 100} % of a disk and are hard to balance`),
    ),
    ...warning(
      isSkewed,
      ({ partitions }) =>
        `cannot load ${brokers} brokers evenly with a partition count of ${partitions}. Use a multiple of ${brokers}`,
    ),
    ...warning(
      (each) => each.partitions < each.partitionsByWrites,
      (each) =>
        `exceeds ${formatQuantity(partitionBytesPerSecond, 'bytes/s')} per partition at peak. ` +
        `Use at least ${each.partitionsByWrites} partitions`,
    ),
  ];
}

function memoryWarnings(question: Question, { demand, survivors }: ClusterPlan): string[] {
  const perBroker = demand.peak.writes / survivors;
  const available = cacheBytes(question.hardware);
  if (perBroker * question.lagSeconds <= available) return [];
  const reads = formatQuantity(diskReadsOf(question, demand, survivors) / survivors, 'bytes/s');
  return [
    `Memory is too small for the lag: the page cache holds ${formatQuantity(available / perBroker, 's')} of peak ` +
      `writes. The plan includes ${reads} of disk reads per broker for the rest.`,
  ];
}

function replicasLeft({ tolerate, zones }: Question, replicas: number): number {
  return Math.max(0, replicas - (tolerate === 'zone' ? Math.ceil(replicas / zones) : tolerate));
}

/** Returns the lowest replication factor that leaves two in-sync replicas after the tolerated failure. */
export function replicasForWrites({ tolerate, zones }: Question): number {
  return tolerate === 'zone' ? Math.ceil((2 * zones) / (zones - 1)) : 2 + tolerate;
}

/** Returns null if every replicated topic accepts writes after the tolerated failure. */
export function writeStopWarning(question: Question): string | null {
  const needed = replicasForWrites(question);
  const fewest = question.topics.reduce(
    (least, { replicas }) => (replicas > 1 ? Math.min(least, replicas) : least),
    needed,
  );
  if (fewest === needed) return null;
  return (
    `The failure can leave ${replicasLeft(question, fewest)} of a partition's ${fewest} replicas. ` +
    `With min.insync.replicas=2, writes to it stop. A replication factor of ${needed} keeps writes going.`
  );
}

export function warningsOf(question: Question, plan: ClusterPlan): string[] {
  const { topics, constants, outageSeconds } = question;
  const warnings = partitionWarnings(question, plan);
  if (topics.some(({ replicas }) => replicas === 1))
    warnings.push('With one replica, a failed broker makes its partitions unavailable and can lose data.');
  const stop = writeStopWarning(question);
  if (stop !== null) warnings.push(stop);
  warnings.push(...memoryWarnings(question, plan));
  const isSampled = topics.some((each) => each.compression !== 'none' && each.compressionRatio === undefined);
  if (isSampled && [SAMPLE_RECORDS, ORDERS].some((name) => constants.payload.startsWith(name)))
    warnings.push(
      `The compression ratio is that of ${constants.payload}. ` +
        'Set yours with --compression-ratio, or measure it with --measure --input FILE.',
    );
  if (topics.some((each) => each.compression === 'none' && (each.compressionRatio ?? 1) > 1))
    warnings.push('The CPU time for compressed batches is not included. Name the codec with --compression.');
  const cpu = plan.constraints.find(({ name }) => name === 'cpu')!;
  if (cpu.utilization > 0.05 && topics.some(({ recordBytes }) => recordBytes < constants.recordBytes / 2))
    warnings.push(`CPU costs were measured with ${constants.recordBytes} B records. Smaller records cost more per GB.`);
  if (
    topics.some((each) => each.consumerGroups > 0 && each.retentionSeconds > 0 && each.retentionSeconds < outageSeconds)
  )
    warnings.push(
      `An outage of ${formatQuantity(outageSeconds, 's')} exceeds the retention, so consumers lose records.`,
    );
  if (constants.cluster !== undefined && constants.cluster.produceBytesPerSecond < question.partitionBytesPerSecond)
    warnings.push(
      `One partition accepted less than the ${formatQuantity(question.partitionBytesPerSecond, 'bytes/s')} that the plan ` +
        'assumes. Measure from a machine near the brokers, or plan more partitions.',
    );
  if (plan.brokers > BROKERS_USUAL_MAX)
    warnings.push(
      `With more than ${BROKERS_USUAL_MAX} brokers, consider larger brokers, tiered storage or several clusters.`,
    );
  return warnings;
}
