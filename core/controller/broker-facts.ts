import { ZERO_UUID } from '../protocol/writer.ts';
import type { BrokerConfigRules } from './config-decisions.ts';
import { elrThreshold } from './eligible-leaders.ts';
import { type ClusterImage, TOPIC_RESOURCE } from './image.ts';
import { type BrokerFacts, changePartition, type Election, type PartitionChange } from './partition-change.ts';
import { directoryIdOf, NO_LEADER, type PartitionImage, UNASSIGNED_DIRECTORY } from './partition-image.ts';
import type { BrokerRegistration } from './registration.ts';

/**
 * The broker state that elections depend on, and the partition changes that follow when a broker changes. Pure.
 *
 * Invariant: a broker that cannot lead is in no ISR. Without ELR, it stays in an ISR of which it is the last member.
 */

/** The state of one broker after the pending decision is applied. */
interface ChangedBroker {
  readonly brokerId: number;
  readonly isActive: boolean;
  /** Identifies its unusable log directories. Defaults to what its registration implies. */
  readonly isLost?: (directoryId: string) => boolean;
  /** It registers after an unclean shutdown, and may have lost records that were not flushed. */
  readonly isUnclean?: boolean;
}

export function factsOf(image: ClusterImage, changed: ChangedBroker | null = null): BrokerFacts {
  return {
    mayLead(brokerId, directoryId) {
      if (brokerId !== changed?.brokerId) {
        return image.isActive(brokerId) && !isLostIn(image.brokers.get(brokerId), directoryId);
      }
      return changed.isActive && !lostTo(image, changed)(directoryId);
    },
    defaultDirectory: (brokerId) => defaultDirectory(image.brokers.get(brokerId)),
    elrThreshold: (topicId) => elrThreshold(image, topicId),
  };
}

function lostTo(image: ClusterImage, changed: ChangedBroker): (directoryId: string) => boolean {
  return changed.isLost ?? ((directoryId) => isLostIn(image.brokers.get(changed.brokerId), directoryId));
}

/** Whether the broker has registered log directories and this is not one of them. */
function isLostIn(broker: BrokerRegistration | undefined, directoryId: string): boolean {
  if (broker === undefined || broker.logDirs.length === 0 || directoryId === ZERO_UUID) return false;
  return !broker.logDirs.includes(directoryId);
}

/** A broker with several log directories chooses one itself and reports it later. */
export function defaultDirectory(broker: BrokerRegistration | undefined): string {
  return broker?.logDirs.length === 1 ? broker.logDirs[0]! : UNASSIGNED_DIRECTORY;
}

/** Whether a topic allows unclean leader election. */
export type UncleanAllowed = (topic: string) => boolean;

const UNCLEAN = 'unclean.leader.election.enable';

/** Reads the topic's setting, or else the broker default. */
export function uncleanAllowed(image: ClusterImage, rules: BrokerConfigRules): UncleanAllowed {
  return (topic) => {
    const own = image.configsOf(TOPIC_RESOURCE, topic).get(UNCLEAN) ?? rules.valueOf(UNCLEAN);
    return own.trim().toLowerCase() === 'true';
  };
}

export function electionFor(allowed: UncleanAllowed, topic: string): Election {
  return allowed(topic) ? 'unclean' : 'online';
}

/**
 * The partition changes that follow from a broker's change. It leaves the ISRs where it cannot lead, its partitions get
 * new leaders, and it leads offline partitions for which it has every committed record. Returns at most `limit`
 * records. If it returns that many, more may remain.
 */
export function leaderUpdates(
  image: ClusterImage,
  allowed: UncleanAllowed,
  changed: ChangedBroker,
  limit: number = Number.POSITIVE_INFINITY,
): PartitionChange[] {
  const records: PartitionChange[] = [];
  const facts = factsOf(image, changed);
  const isLost = lostTo(image, changed);
  const { brokerId, isUnclean = false } = changed;
  const unclean = isUnclean ? { uncleanReplica: brokerId } : {};
  for (const { name, topicId, partitions } of image.topics.values()) {
    for (const partition of partitions) {
      if (records.length >= limit) return records;
      if (!partition.replicas.includes(brokerId)) continue;
      const canLead = changed.isActive && !isLost(directoryIdOf(partition, brokerId));
      const leavesElr = isUnclean && partition.eligibleLeaderReplicas.includes(brokerId);
      if (!leavesElr && !isAffected(partition, brokerId, canLead)) continue;
      const inSyncReplicas = canLead
        ? partition.inSyncReplicas
        : partition.inSyncReplicas.filter((id) => id !== brokerId);
      const target = { inSyncReplicas, election: electionFor(allowed, name), ...unclean };
      const record = changePartition(facts, topicId, partition, target);
      if (record !== null) records.push(record);
    }
  }
  return records;
}

function isAffected({ leader, inSyncReplicas }: PartitionImage, brokerId: number, canLead: boolean): boolean {
  return canLead ? leader === NO_LEADER : inSyncReplicas.includes(brokerId);
}

/** Whether the broker leads any partition. */
export function leadsAny(image: ClusterImage, brokerId: number): boolean {
  for (const { partitions } of image.topics.values()) {
    if (partitions.some(({ leader }) => leader === brokerId)) return true;
  }
  return false;
}
