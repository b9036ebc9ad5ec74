import { ErrorCode, errorOf } from '../protocol/errors.ts';
import { factsOf, type UncleanAllowed } from './broker-facts.ts';
import { ACCEPTED, CHANGES_PER_BATCH_MAX, type Decision, type Outcome, refused } from './decision.ts';
import type { ClusterImage } from './image.ts';
import { changePartition } from './partition-change.ts';
import type { PartitionImage } from './partition-image.ts';
import { NO_LEADER } from './partition-image.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';

/** Requested and periodic leader elections. Pure. Elections caused by broker changes are in `broker-facts.ts`. */

/** Elects the preferred replica, or any live replica even if it is not in the ISR (KIP-460). */
export type ElectionType = 'preferred' | 'unclean';

export interface TopicPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

export interface ElectedTopic {
  readonly topic: string;
  readonly partitions: readonly (Outcome & { readonly partition: number })[];
}

/** Null means all partitions. The response then omits those that needed no election. */
export function electLeaders(
  image: ClusterImage,
  type: ElectionType,
  wanted: readonly TopicPartitions[] | null,
): Decision<readonly ElectedTopic[]> {
  const records: NewMetadataRecord[] = [];
  const elected = new Set<PartitionImage>();
  const all = (): TopicPartitions[] =>
    [...image.topics.values()].map(({ name, partitions }) => ({ topic: name, partitions: [...partitions.keys()] }));
  const response = (wanted ?? all()).map(({ topic, partitions }) => {
    const outcomes = partitions.map((partition) => ({
      ...electOne(image, type, topic, partition, elected, records),
      partition,
    }));
    const isNews = ({ errorCode }: Outcome) => wanted !== null || errorCode !== ErrorCode.ELECTION_NOT_NEEDED;
    return { topic, partitions: outcomes.filter(isNews) };
  });
  return { records, response };
}

function electOne(
  image: ClusterImage,
  type: ElectionType,
  name: string,
  partition: number,
  elected: Set<PartitionImage>,
  records: NewMetadataRecord[],
): Outcome {
  const topic = image.topics.get(name);
  if (topic === undefined) return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such topic as ${name}`);
  const before = topic.partitions[partition];
  if (before === undefined) {
    return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such partition as ${name}-${partition}`);
  }
  const isNeeded = type === 'preferred' ? before.leader !== before.replicas[0] : before.leader === NO_LEADER;
  if (!isNeeded || elected.has(before)) return failed(ErrorCode.ELECTION_NOT_NEEDED);
  const record = changePartition(factsOf(image), topic.topicId, before, { election: type });
  if (record === null) {
    const isPreferred = type === 'preferred';
    return failed(isPreferred ? ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE : ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
  }
  elected.add(before);
  records.push(record);
  return ACCEPTED;
}

function failed(errorCode: number): Outcome {
  return refused(errorCode, errorOf(errorCode).message);
}

/**
 * Elects the first live replica of each offline partition whose topic allows unclean election. Records that it lacks
 * are lost.
 */
export function electUncleanLeaders(image: ClusterImage, allowed: UncleanAllowed): Decision<undefined> {
  const records: NewMetadataRecord[] = [];
  const facts = factsOf(image);
  for (const { name, topicId, partitions } of image.topics.values()) {
    if (!partitions.some(({ leader }) => leader === NO_LEADER) || !allowed(name)) continue;
    for (const partition of partitions) {
      if (records.length >= CHANGES_PER_BATCH_MAX) return { records, response: undefined, isPartial: true };
      if (partition.leader !== NO_LEADER) continue;
      const record = changePartition(facts, topicId, partition, { election: 'unclean' });
      if (record !== null) records.push(record);
    }
  }
  return { records, response: undefined };
}

/** Implements auto.leader.rebalance.enable: leadership moves back to every preferred replica that is in the ISR. */
export function balanceLeaders(image: ClusterImage): Decision<undefined> {
  const records: NewMetadataRecord[] = [];
  const facts = factsOf(image);
  for (const { topicId, partitions } of image.topics.values()) {
    for (const partition of partitions) {
      const preferred = partition.replicas[0]!;
      if (partition.leader === preferred || !image.isActive(preferred)) continue;
      if (records.length >= CHANGES_PER_BATCH_MAX) return { records, response: undefined, isPartial: true };
      const record = changePartition(facts, topicId, partition, { election: 'preferred' });
      if (record !== null) records.push(record);
    }
  }
  return { records, response: undefined };
}
