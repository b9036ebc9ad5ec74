import type { Admin } from '../../client/admin/admin.ts';
import type { ConfigEntry } from '../../client/admin/configs.ts';
import type { EligibleLeaders } from '../../client/admin/eligible-leaders.ts';
import type { PartitionMetadata, TopicMetadata } from '../../client/metadata.ts';
import { say, sayJson } from '../kit/output.ts';
import type { NameChoice } from '../values/names.ts';

/** `mqlab topics --describe`. */
export interface DescribeFlags {
  readonly topic?: readonly string[];
  readonly topicId?: string;
  readonly ifExists?: boolean;
  readonly excludeInternal?: boolean;
  readonly unavailablePartitions?: boolean;
  readonly underReplicatedPartitions?: boolean;
  readonly underMinIsrPartitions?: boolean;
  readonly atMinIsrPartitions?: boolean;
  readonly topicsWithOverrides?: boolean;
  readonly json?: boolean;
}

const TOPIC_SOURCE = 1;

export async function describeTopics(admin: Admin, flags: DescribeFlags, choice: NameChoice | null): Promise<void> {
  const topics = await chosen(admin, flags, choice);
  const shown = topics.filter((topic) => !(flags.excludeInternal && topic.isInternal));
  const configs = await admin.describeConfigs(shown.map(({ name }) => ({ type: 'topic', name })));
  const eligible = await admin.describeEligibleLeaders(shown.map(({ name }) => name)).catch((error: unknown) => {
    if (error instanceof Error && 'kind' in error && error.kind === 'UNSUPPORTED_VERSION') return null;
    throw error;
  });
  for (const topic of shown)
    describe(topic, configs.get(`topic:${topic.name}`) ?? [], eligible?.get(topic.name), flags);
}

async function chosen(
  admin: Admin,
  flags: DescribeFlags,
  choice: NameChoice | null,
): Promise<readonly TopicMetadata[]> {
  try {
    if (choice !== null && choice.exact !== null) return await admin.describeTopics(choice.exact);
  } catch (error) {
    const isAbsent = error instanceof Error && 'kind' in error && error.kind === 'UNKNOWN_TOPIC_OR_PARTITION';
    if (flags.ifExists && isAbsent) return [];
    throw error;
  }
  const { topicId } = flags;
  const all = await admin.describeTopics(null);
  const found = all.filter((topic) =>
    topicId === undefined ? choice === null || choice.has(topic.name) : topic.topicId === topicId,
  );
  if (found.length > 0 || flags.ifExists || (choice === null && topicId === undefined)) return found;
  throw new Error(
    topicId === undefined ? `no topic matches ${flags.topic!.join(', ')}` : `no topic has the ID ${topicId}`,
  );
}

function describe(
  { name, topicId, partitions: all }: TopicMetadata,
  entries: readonly ConfigEntry[],
  eligible: ReadonlyMap<number, EligibleLeaders> | undefined,
  flags: DescribeFlags,
): void {
  const own = entries.filter((entry) => entry.source === TOPIC_SOURCE);
  if (flags.topicsWithOverrides && own.length === 0) return;
  const reports = reportsOf(flags, Number(entries.find((entry) => entry.name === 'min.insync.replicas')?.value ?? 1));
  const partitions = reports.length === 0 ? all : all.filter((partition) => reports.some((each) => each(partition)));
  if (reports.length > 0 && partitions.length === 0) return;
  if (flags.json) {
    const settings = Object.fromEntries(own.map((each) => [each.name, each.value]));
    const shapes = partitions.map(({ index, leader, leaderEpoch, replicas, isr }) => ({
      partition: index,
      leader: leader < 0 ? null : leader,
      leaderEpoch,
      replicas,
      isr,
      elr: eligible?.get(index)?.elr ?? null,
      lastKnownElr: eligible?.get(index)?.lastKnownElr ?? null,
    }));
    sayJson({ name, topicId, configs: settings, partitions: shapes });
    return;
  }
  const replicas = all[0]?.replicas.length ?? 0;
  const settings = own.map((each) => `${each.name}=${each.value}`).join(',');
  if (reports.length === 0)
    say(
      `Topic: ${name}\tTopicId: ${topicId}\tPartitionCount: ${all.length}\tReplicationFactor: ${replicas}\tConfigs: ${settings}`,
    );
  if (flags.topicsWithOverrides) return;
  for (const { index, leader, replicas: of, isr } of partitions) {
    const leaderText = leader < 0 ? 'none' : leader;
    const { elr = ['N/A'], lastKnownElr = ['N/A'] } = eligible?.get(index) ?? {};
    say(
      `\tTopic: ${name}\tPartition: ${index}\tLeader: ${leaderText}\tReplicas: ${of.join(',')}\tIsr: ${isr.join(',')}\tElr: ${elr.join(',')}\tLastKnownElr: ${lastKnownElr.join(',')}`,
    );
  }
}

/** Returns the partition filters. A partition is shown if it matches any of them. */
function reportsOf(flags: DescribeFlags, minIsr: number): ((partition: PartitionMetadata) => boolean)[] {
  return [
    ...(flags.unavailablePartitions ? [({ leader }: PartitionMetadata) => leader < 0] : []),
    ...(flags.underReplicatedPartitions
      ? [({ isr, replicas }: PartitionMetadata) => isr.length < replicas.length]
      : []),
    ...(flags.underMinIsrPartitions ? [({ isr }: PartitionMetadata) => isr.length < minIsr] : []),
    ...(flags.atMinIsrPartitions ? [({ isr }: PartitionMetadata) => isr.length === minIsr] : []),
  ];
}
