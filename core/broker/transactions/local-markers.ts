import type { ClusterImage } from '../../controller/image.ts';
import { CONSUMER_OFFSETS_TOPIC } from '../../controller/topic-name.ts';
import type { GroupCoordinator } from '../../groups/group-coordinator.ts';
import type { Clock } from '../../ports/clock.ts';
import { buildEndTxnBatch, ControlType } from '../../protocol/control-record.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import type { ReplicaManager } from '../../replica/replica-manager.ts';
import type { Marker, MarkerWriter } from '../../transactions/marker-writer.ts';
import type { TopicPartition } from '../../transactions/transaction.ts';
import { appendAndCommit } from './append-marker.ts';

/**
 * Writes transaction markers to partitions that this broker leads. A committed marker in `__consumer_offsets` also
 * publishes or discards the transaction's offsets.
 *
 * Writing a marker twice is harmless. The second finds no open transaction, or is rejected if the producer's next
 * transaction is open (transaction.version 2).
 */
export class LocalMarkers implements MarkerWriter {
  private readonly image: ClusterImage;
  private readonly replicas: ReplicaManager;
  private readonly groups: GroupCoordinator;
  private readonly clock: Clock;
  private readonly timeoutMs: number;

  constructor(parts: {
    readonly image: ClusterImage;
    readonly replicas: ReplicaManager;
    readonly groups: GroupCoordinator;
    readonly clock: Clock;
    /** request.timeout.ms */
    readonly timeoutMs: number;
  }) {
    this.image = parts.image;
    this.replicas = parts.replicas;
    this.groups = parts.groups;
    this.clock = parts.clock;
    this.timeoutMs = parts.timeoutMs;
  }

  async write(marker: Marker, partitions: readonly TopicPartition[]): Promise<readonly TopicPartition[]> {
    const errorCodes = await Promise.all(partitions.map((each) => this.writeOne(marker, each)));
    return partitions.filter((each, i) => mustRetry(this.image, each, errorCodes[i]!));
  }

  /** NONE once the marker is committed, or a Kafka error code. */
  writeOne(marker: Marker, { topic, partition: index }: TopicPartition): Promise<number> {
    const partition = this.replicas.partition(topic, index);
    if (partition === undefined) return Promise.resolve(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const { producerId, producerEpoch, coordinatorEpoch, isCommit, transactionVersion } = marker;
    const type = isCommit ? ControlType.COMMIT : ControlType.ABORT;
    const batch = buildEndTxnBatch({ type, coordinatorEpoch }, this.clock.now(), { producerId, producerEpoch });
    const { clock, timeoutMs } = this;
    return appendAndCommit(partition, batch, {
      origin: transactionVersion >= 2 ? 'coordinatorV2' : 'coordinator',
      clock,
      timeoutMs,
      onCommitted: () => {
        if (topic === CONSUMER_OFFSETS_TOPIC) this.groups.endTransaction(index, producerId, isCommit);
      },
    });
  }
}

/** Whether to retry. Errors about the producer are final: a newer coordinator or producer epoch has written already. */
export function mustRetry(image: ClusterImage, { topic, partition }: TopicPartition, errorCode: number): boolean {
  switch (errorCode) {
    case ErrorCode.NONE:
    case ErrorCode.TRANSACTION_COORDINATOR_FENCED:
    case ErrorCode.INVALID_PRODUCER_EPOCH:
      return false;
    default:
      return (image.topics.get(topic)?.partitions.length ?? 0) > partition;
  }
}
