import { DescribeTopicPartitions } from '../../protocol/messages/75-describe-topic-partitions.ts';
import type { ResponseOf } from '../../protocol/schema.ts';
import type { AdminCalls } from './admin-calls.ts';

/** The eligible leader replicas of one partition (KIP-966). */
export interface EligibleLeaders {
  /** Replicas outside the ISR that have every committed record. */
  readonly elr: readonly number[];
  /** While the partition has no leader: the replica that is elected if the ISR and the ELR are empty. */
  readonly lastKnownElr: readonly number[];
}

type Page = ResponseOf<typeof DescribeTopicPartitions>;

const PARTITIONS_PER_PAGE = 2000;

/** By topic, then by partition. */
export async function describeEligibleLeaders(
  calls: AdminCalls,
  names: readonly string[],
): Promise<Map<string, Map<number, EligibleLeaders>>> {
  const found = new Map(names.map((name) => [name, new Map<number, EligibleLeaders>()]));
  if (names.length === 0) return found;
  let cursor: { readonly topicName: string; readonly partitionIndex: number } | null = null;
  do {
    const request = { topics: names.map((name) => ({ name })), responsePartitionLimit: PARTITIONS_PER_PAGE, cursor };
    const page: Page = await calls.retrying('describe partitions', () => calls.atAny(DescribeTopicPartitions, request));
    for (const { name, errorCode, partitions } of page.topics) {
      calls.check(errorCode, `topic ${name}`);
      for (const { partitionIndex, eligibleLeaderReplicas, lastKnownElr } of partitions) {
        found.get(name!)?.set(partitionIndex, { elr: eligibleLeaderReplicas ?? [], lastKnownElr: lastKnownElr ?? [] });
      }
    }
    cursor = page.nextCursor;
  } while (cursor !== null);
  return found;
}
