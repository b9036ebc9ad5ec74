/**
 * The feature `eligible.leader.replicas.version` (KIP-966) and its rules for min.insync.replicas. Pure.
 *
 * Invariant: while ELR is enabled, the controller and every broker use the same min.insync.replicas for a topic. It is
 * therefore always in the metadata, as a topic or cluster-level config, and never set for one broker.
 *
 * Which replicas are eligible is decided in `partition-change.ts`.
 */
import { ErrorCode } from '../protocol/errors.ts';
import { type Outcome, refused } from './decision.ts';
import { BROKER_RESOURCE, type ClusterImage, TOPIC_RESOURCE } from './image.ts';
import { NO_LEADER } from './partition-image.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';

export const ELR_FEATURE = 'eligible.leader.replicas.version';
export const MIN_IN_SYNC = 'min.insync.replicas';

function isElrEnabled(image: ClusterImage): boolean {
  return image.features.has(ELR_FEATURE);
}

/** The topic's min.insync.replicas if ELR is enabled, otherwise null. */
export function elrThreshold(image: ClusterImage, topicId: string): number | null {
  if (!isElrEnabled(image)) return null;
  const own = image.configsOf(TOPIC_RESOURCE, image.topicById(topicId)?.name ?? '').get(MIN_IN_SYNC);
  return Number(own ?? image.configsOf(BROKER_RESOURCE, '').get(MIN_IN_SYNC) ?? 1);
}

/** The config records that precede enabling ELR. `staticValue` is the active controller's min.insync.replicas. */
export function recordsToEnableElr(image: ClusterImage, staticValue: string): NewMetadataRecord[] {
  const record = (resourceName: string, value: string | null): NewMetadataRecord => ({
    kind: 'config',
    resourceType: BROKER_RESOURCE,
    resourceName,
    name: MIN_IN_SYNC,
    value,
  });
  const hasValue = (name: string): boolean => image.configsOf(BROKER_RESOURCE, name).has(MIN_IN_SYNC);
  const overridden = image.configuredNames(BROKER_RESOURCE).filter((name) => name !== '' && hasValue(name));
  return [...(hasValue('') ? [] : [record('', staticValue)]), ...overridden.map((name) => record(name, null))];
}

/** Why the broker resource cannot have these configs after `changed` were altered; null if it can. */
export function minInSyncProblem(
  image: ClusterImage,
  brokerName: string,
  changed: readonly { readonly name: string }[],
  after: ReadonlyMap<string, string>,
): Outcome | null {
  if (!isElrEnabled(image)) return null;
  if (brokerName !== '' && changed.some(({ name }) => name === MIN_IN_SYNC)) {
    return refused(ErrorCode.INVALID_CONFIG, `Broker-level ${MIN_IN_SYNC} cannot be altered while ELR is enabled.`);
  }
  if (brokerName === '' && !after.has(MIN_IN_SYNC)) {
    return refused(ErrorCode.INVALID_CONFIG, `Cluster-level ${MIN_IN_SYNC} cannot be removed while ELR is enabled.`);
  }
  return null;
}

/**
 * Clears the ELR where `records` change min.insync.replicas: the leader may now commit without those replicas.
 *
 * Partitions without a leader commit nothing, and keep their ELR. Apache Kafka clears it, and they then need an unclean
 * election.
 */
export function recordsToClearElr(image: ClusterImage, records: readonly NewMetadataRecord[]): NewMetadataRecord[] {
  const changes = records.flatMap((each) => (each.kind === 'config' && each.name === MIN_IN_SYNC ? [each] : []));
  if (changes.length === 0) return [];
  const isClusterWide = changes.some(({ resourceType }) => resourceType === BROKER_RESOURCE);
  const changedTopics = new Set(changes.map(({ resourceName }) => resourceName));
  const cleared: NewMetadataRecord[] = [];
  for (const { name, topicId, partitions } of image.topics.values()) {
    if (!isClusterWide && !changedTopics.has(name)) continue;
    for (const { partition, leader, eligibleLeaderReplicas } of partitions) {
      if (leader === NO_LEADER || eligibleLeaderReplicas.length === 0) continue;
      cleared.push({ kind: 'partitionChange', topicId, partitionId: partition, eligibleLeaderReplicas: [] });
    }
  }
  return cleared;
}
