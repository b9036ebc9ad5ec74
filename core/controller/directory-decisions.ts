import { ErrorCode } from '../protocol/errors.ts';
import { ZERO_UUID } from '../protocol/writer.ts';
import { electionFor, factsOf, leaderUpdates, type UncleanAllowed } from './broker-facts.ts';
import { CHANGES_PER_BATCH_MAX, type Decision } from './decision.ts';
import type { ClusterImage } from './image.ts';
import { changePartition } from './partition-change.ts';
import { directoryIdOf, LOST_DIRECTORY } from './partition-image.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';

/** Pure decisions about log directories (KIP-858): replica assignments and directory failures. */
export interface ReplicaPlacement {
  readonly topicId: string;
  readonly partition: number;
  readonly directoryId: string;
}

/**
 * Records the log directories that a broker chose, with a result per replica. A replica in an unusable directory loses
 * leadership. One in a usable directory may become leader of an offline partition.
 */
export function assignDirectories(
  image: ClusterImage,
  allowed: UncleanAllowed,
  brokerId: number,
  placements: readonly ReplicaPlacement[],
): Decision<readonly number[]> {
  const records: NewMetadataRecord[] = [];
  const broker = image.brokers.get(brokerId);
  const placed = new Set<unknown>();
  const response = placements.map(({ topicId, partition, directoryId }) => {
    const topic = image.topicById(topicId);
    if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
    const before = topic.partitions[partition];
    if (before === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (!before.replicas.includes(brokerId)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    // If a replica is listed twice, the first entry applies.
    if (placed.has(before) || directoryIdOf(before, brokerId) === directoryId) return 0;
    placed.add(before);
    const isLost = broker !== undefined && broker.logDirs.length > 0 && !broker.logDirs.includes(directoryId);
    const inSyncReplicas = isLost ? before.inSyncReplicas.filter((id) => id !== brokerId) : before.inSyncReplicas;
    const record = changePartition(factsOf(image), topicId, before, {
      inSyncReplicas,
      directories: new Map([[brokerId, directoryId]]),
      election: electionFor(allowed, topic.name),
      ...(directoryId === LOST_DIRECTORY && before.replicas.length > 1 ? { emptyReplica: brokerId } : {}),
    });
    if (record !== null) records.push(record);
    return 0;
  });
  return { records, response };
}

export interface DirectoriesToAssign {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly directories: readonly {
    readonly id: string;
    readonly topics: readonly {
      readonly topicId: string;
      readonly partitions: readonly { readonly partitionIndex: number }[];
    }[];
  }[];
}

export interface AssignedDirectories {
  readonly errorCode: number;
  readonly directories: readonly {
    readonly id: string;
    readonly topics: readonly {
      readonly topicId: string;
      readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[];
    }[];
  }[];
}

/** Handles AssignReplicasToDirs. */
export function assignReplicasToDirs(
  image: ClusterImage,
  allowed: UncleanAllowed,
  { brokerId, brokerEpoch, directories }: DirectoriesToAssign,
): Decision<AssignedDirectories> {
  if (image.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch) {
    return { records: [], response: { errorCode: ErrorCode.STALE_BROKER_EPOCH, directories: [] } };
  }
  const placements = directories.flatMap(({ id, topics }) =>
    topics.flatMap(({ topicId, partitions }) =>
      partitions.map(({ partitionIndex }) => ({ topicId, partition: partitionIndex, directoryId: id })),
    ),
  );
  const { records, response } = assignDirectories(image, allowed, brokerId, placements);
  const errors = response.values();
  const answer = directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: errors.next().value ?? 0 })),
    })),
  }));
  return { records, response: { errorCode: 0, directories: answer } };
}

/** Handles a log directory that failed while the broker was running. */
export function failDirectory(
  image: ClusterImage,
  allowed: UncleanAllowed,
  brokerId: number,
  directoryId: string,
): Decision<undefined> {
  const broker = image.brokers.get(brokerId);
  if (broker === undefined) return { records: [], response: undefined };
  const logDirs = broker.logDirs.filter((id) => id !== directoryId);
  const records = leaderUpdates(
    image,
    allowed,
    {
      brokerId,
      isActive: image.isActive(brokerId),
      isLost: (id) => id === directoryId || (id !== ZERO_UUID && logDirs.length > 0 && !logDirs.includes(id)),
    },
    CHANGES_PER_BATCH_MAX,
  );
  if (records.length >= CHANGES_PER_BATCH_MAX) return { records, response: undefined, isPartial: true };
  const change = { kind: 'brokerRegistrationChange', brokerId, brokerEpoch: broker.brokerEpoch, logDirs } as const;
  return { records: [change, ...records], response: undefined };
}
