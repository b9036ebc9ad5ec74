import type { BrokerConfigRules } from '../config-decisions.ts';
import { ClusterImage } from '../image.ts';
import {
  decodeMetadataRecord,
  encodeMetadataRecord,
  type MetadataRecord,
  type NewMetadataRecord,
} from '../records/metadata-record.ts';

/** Test helpers that build cluster images. Records are encoded and decoded as they are in the log. */
export function idOf(n: number): string {
  return Buffer.from(String(n).padStart(16, '0')).toString('base64url');
}

export function replay(image: ClusterImage, records: readonly NewMetadataRecord[]): void {
  for (const record of records) image.replay(decodeMetadataRecord(encodeMetadataRecord(record)) as MetadataRecord);
}

interface BrokerShape {
  readonly fenced?: boolean;
  readonly inControlledShutdown?: boolean;
  readonly rack?: string | null;
  readonly logDirs?: readonly string[];
  readonly brokerEpoch?: number;
}

/** Its epoch is 100 + its id, and its only log directory is `idOf(100 + brokerId)`. */
export function addBroker(image: ClusterImage, brokerId: number, shape: BrokerShape = {}): void {
  replay(image, [
    {
      kind: 'registerBroker',
      brokerId,
      incarnationId: idOf(brokerId),
      brokerEpoch: shape.brokerEpoch ?? 100 + brokerId,
      endPoints: [{ name: 'PLAINTEXT', host: 'h', port: 9000 + brokerId, securityProtocol: 0 }],
      features: [],
      rack: shape.rack ?? null,
      fenced: shape.fenced ?? false,
      inControlledShutdown: shape.inControlledShutdown ?? false,
      logDirs: shape.logDirs ?? [idOf(100 + brokerId)],
    },
  ]);
}

/** A cluster of unfenced brokers with ids from 1. */
export function cluster(brokers: number): ClusterImage {
  const image = new ClusterImage();
  for (let brokerId = 1; brokerId <= brokers; brokerId++) addBroker(image, brokerId);
  return image;
}

interface PartitionShape {
  readonly replicas: readonly number[];
  readonly isr?: readonly number[];
  readonly leader?: number;
  readonly adding?: readonly number[];
  readonly removing?: readonly number[];
  readonly directories?: readonly string[];
  readonly leaderRecoveryState?: number;
  readonly eligibleLeaderReplicas?: readonly number[];
  readonly lastKnownElr?: readonly number[];
}

/** Adds a topic whose partitions have leader epoch 5 and partition epoch 7. Returns its id. */
export function addTopic(image: ClusterImage, name: string, partitions: readonly PartitionShape[]): string {
  const topicId = idOf(10_000 + image.topics.size);
  replay(image, [
    { kind: 'topic', name, topicId },
    ...partitions.map(
      (shape, partitionId): NewMetadataRecord => ({
        kind: 'partition',
        partitionId,
        topicId,
        replicas: shape.replicas,
        isr: shape.isr ?? shape.replicas,
        removingReplicas: shape.removing ?? [],
        addingReplicas: shape.adding ?? [],
        leader: shape.leader ?? (shape.isr ?? shape.replicas)[0]!,
        leaderRecoveryState: shape.leaderRecoveryState ?? 0,
        leaderEpoch: 5,
        partitionEpoch: 7,
        directories: shape.directories ?? shape.replicas.map((id) => idOf(100 + id)),
        eligibleLeaderReplicas: shape.eligibleLeaderReplicas ?? null,
        lastKnownElr: shape.lastKnownElr ?? null,
      }),
    ),
  ]);
  return topicId;
}

/** [leader, leader epoch, ISR] of each partition. */
export function leadership(image: ClusterImage, name: string): [number, number, readonly number[]][] {
  return image.topics.get(name)!.partitions.map((each) => [each.leader, each.leaderEpoch, each.inSyncReplicas]);
}

export const NEVER = () => false;
export const ALWAYS = () => true;

/** Rules with only these broker settings. */
export function rulesWith(settings: Readonly<Record<string, string>> = {}): BrokerConfigRules {
  return {
    definition: () => undefined,
    alterationProblem: () => null,
    inheritedByTopics: (name) => settings[name] ?? null,
    valueOf: (name) => settings[name] ?? '',
    isExpression: () => true,
  };
}
