/** What a reader of a plan must know before relying on it. */
import { formatQuantity } from '@mqlab/reports/format.ts';
import { SAMPLE_RECORDS } from './constants.ts';
import { minIsr } from './constraints.ts';
import { isTiered } from './demand.ts';
import type { Question } from './question.ts';
import type { ClusterPlan } from './size-cluster.ts';

/** Above this share of the CPUs used by other programs, the machine counts as shared. */
export const BACKGROUND_LOAD_MAX = 0.2;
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

export function warningsOf(question: Question, plan: ClusterPlan): string[] {
  const { topics, tolerate, zones, constants, outageSeconds } = question;
  const warnings: string[] = [];
  const fewest = topics.reduce((least, { replicas }) => Math.min(least, replicas), Number.POSITIVE_INFINITY);
  const lost = tolerate === 'zone' ? Math.ceil(fewest / zones) : tolerate;
  if (fewest === 1)
    warnings.push('With one replica, a failed broker makes its partitions unavailable and can lose data.');
  else if (fewest - lost < minIsr(fewest))
    warnings.push(
      `The failure can leave ${Math.max(0, fewest - lost)} of a partition's ${fewest} replicas. ` +
        'With min.insync.replicas=2, writes to it stop.',
    );
  if (topics.some((each) => each.compression !== 'none') && constants.payload.startsWith(SAMPLE_RECORDS))
    warnings.push(`The compression ratio is that of ${constants.payload}. Measure yours with --measure --input FILE.`);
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
