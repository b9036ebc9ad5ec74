import { AlterReplicaLogDirs } from '../../protocol/messages/34-alter-replica-log-dirs.ts';
import { DescribeLogDirs } from '../../protocol/messages/35-describe-log-dirs.ts';
import type { ClientError } from '../client-error.ts';
import { groupByTopic, keyOf, type TopicPartition } from '../consumer/topic-partition.ts';
import type { AdminCalls, CallOptions } from './admin-calls.ts';
import { asPart, type ItemResult, type ItemResults } from './parts.ts';

/** A log directory of a broker, and its replicas (KIP-113). */
export interface LogDirDescription {
  readonly path: string;
  /** KAFKA_STORAGE_ERROR if the directory is offline. The other fields are then empty. */
  readonly error: ClientError | null;
  /** The size of the volume, or -1 if the broker does not report it (KIP-827). */
  readonly totalBytes: number;
  readonly usableBytes: number;
  /** True if no new replicas are placed in this directory (KIP-1066). */
  readonly isCordoned: boolean;
  readonly replicas: readonly ReplicaInLogDir[];
}

interface ReplicaInLogDir extends TopicPartition {
  readonly sizeBytes: number;
  /** The lag behind the high watermark. For a future replica, the lag behind the current replica. */
  readonly offsetLag: number;
  /** True for a copy that is being moved here. It replaces the current replica once it has caught up. */
  readonly isFuture: boolean;
}

/** Results are keyed by broker ID. */
export function describeLogDirsEach(
  calls: AdminCalls,
  brokerIds: readonly number[],
  options: CallOptions & { readonly topics?: readonly string[] },
): Promise<ItemResults<readonly LogDirDescription[]>> {
  const wanted = options.topics === undefined ? null : new Set(options.topics);
  return calls.each<readonly LogDirDescription[]>(brokerIds.map(String), options, async (left, settle) => {
    const ask = async (brokerId: string): Promise<ItemResult<readonly LogDirDescription[]>> => {
      const response = await calls.atBroker(Number(brokerId), DescribeLogDirs, { topics: null });
      const refusal = calls.refusal(response.errorCode, `log dirs of broker ${brokerId}`);
      if (refusal !== null) return refusal;
      return response.results.map(({ logDir, errorCode, totalBytes, usableBytes, isCordoned, topics }) => ({
        path: logDir,
        error: calls.refusal(errorCode, `log dir ${logDir} of broker ${brokerId}`),
        totalBytes,
        usableBytes,
        isCordoned,
        replicas: topics
          .filter(({ name }) => wanted === null || wanted.has(name))
          .flatMap(({ name, partitions }) =>
            partitions.map(({ partitionIndex, partitionSize, offsetLag, isFutureKey }) => ({
              topic: name,
              partition: partitionIndex,
              sizeBytes: partitionSize,
              offsetLag,
              isFuture: isFutureKey,
            })),
          ),
      }));
    };
    await Promise.all(left.map(async (brokerId) => settle(brokerId, await ask(brokerId).catch(asPart))));
  });
}

export interface ReplicaMove extends TopicPartition {
  readonly brokerId: number;
  /** One of the broker's log.dirs. */
  readonly logDir: string;
}

/** Returns the result key of a move: `topic-partition@broker`. */
export function replicaKey({ brokerId, ...place }: TopicPartition & { readonly brokerId: number }): string {
  return `${keyOf(place)}@${brokerId}`;
}

/** A result is `true` if the move started or was not needed. */
export function alterReplicaLogDirsEach(
  calls: AdminCalls,
  moves: readonly ReplicaMove[],
  options: CallOptions,
): Promise<ItemResults<true>> {
  const byKey = new Map(moves.map((move) => [replicaKey(move), move]));
  return calls.each<true>(byKey.keys(), options, async (left, settle) => {
    const asked = left.map((key) => byKey.get(key)!);
    const ask = async (brokerId: number, own: readonly ReplicaMove[]): Promise<void> => {
      const dirs = [...new Set(own.map(({ logDir }) => logDir))].map((path) => ({
        path,
        topics: [...groupByTopic(own.filter(({ logDir }) => logDir === path))].map(([name, group]) => ({
          name,
          partitions: group.map(({ partition }) => partition),
        })),
      }));
      const response = await calls.atBroker(brokerId, AlterReplicaLogDirs, { dirs }).catch(asPart);
      if (response instanceof Error) {
        for (const move of own) settle(replicaKey(move), response);
        return;
      }
      for (const { topicName, partitions } of response.results) {
        for (const { partitionIndex, errorCode } of partitions) {
          const key = replicaKey({ topic: topicName, partition: partitionIndex, brokerId });
          settle(key, calls.refusal(errorCode, `replica ${key}`) ?? true);
        }
      }
    };
    const brokerIds = [...new Set(asked.map(({ brokerId }) => brokerId))];
    await Promise.all(
      brokerIds.map((id) =>
        ask(
          id,
          asked.filter(({ brokerId }) => brokerId === id),
        ),
      ),
    );
  });
}
