/** What a reader of a plan must know before relying on it. */
import { formatQuantity } from '@mqlab/reports/format.ts';
import { minIsr } from './constraints.ts';
import type { Question } from './question.ts';
import type { ClusterPlan } from './size-cluster.ts';

export const VALIDATION_NOTE =
  'Only network limits, recovery times and bytes on disk were validated, on 3 Kafka brokers with 16 Mbit/s links. This plan extrapolates, so load-test it before you buy.';

/** Above this share of the CPUs used by other programs, the machine counts as shared. */
export const BACKGROUND_LOAD_MAX = 0.2;
const BROKERS_USUAL_MAX = 200;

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
  if (topics.some((each) => each.compression !== 'none'))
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
  if (plan.brokers > BROKERS_USUAL_MAX)
    warnings.push(
      `With more than ${BROKERS_USUAL_MAX} brokers, consider larger brokers, tiered storage or several clusters.`,
    );
  return warnings;
}
