import { ErrorCode } from '../protocol/errors.ts';
import type { PendingChange } from './in-sync-replicas.ts';
import type { LeaderState } from './leader-state.ts';
import type { InSyncReplicaChange, InSyncReplicaResult, ReplicaContext } from './leadership.ts';

/**
 * Sends an ISR change with AlterPartition and handles the outcome (KIP-497).
 *
 * Invariant: while the outcome is unknown, the change stays pending and the high watermark uses the larger set. The
 * controller's response or newer metadata resolves it.
 */
const RETRY_MS = 100;

/** The partition whose leader proposes. */
interface ProposingPartition {
  readonly topicId: string;
  readonly topic: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  isWaiting(leading: LeaderState): boolean;
  inSyncCommitted(
    leading: LeaderState,
    answer: Required<Pick<InSyncReplicaResult, 'inSyncReplicas' | 'partitionEpoch'>>,
  ): void;
  inSyncRefused(leading: LeaderState): void;
}

export function proposeInSync(
  partition: ProposingPartition,
  context: ReplicaContext,
  leading: LeaderState,
  pending: PendingChange,
): void {
  const change: InSyncReplicaChange = {
    topicId: partition.topicId,
    topic: partition.topic,
    partition: partition.partition,
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
    inSyncReplicas: leading.withEpochs(pending.wanted),
  };
  const isOpen = (): boolean => partition.isWaiting(leading) && leading.inSync.pending === pending;
  const send = (): void => {
    if (!isOpen()) return;
    context.changer.change(change).then(
      (answer) => {
        if (isOpen()) settle(answer);
      },
      () => context.after(RETRY_MS, send),
    );
  };
  const settle = (answer: InSyncReplicaResult): void => {
    switch (answer.errorCode) {
      case ErrorCode.NONE: {
        const partitionEpoch = answer.partitionEpoch ?? change.partitionEpoch;
        // The controller is in a different epoch, so wait for the metadata.
        if ((answer.leaderEpoch ?? change.leaderEpoch) !== partition.leaderEpoch) return;
        if (partitionEpoch < partition.partitionEpoch) return;
        partition.inSyncCommitted(leading, { inSyncReplicas: answer.inSyncReplicas ?? pending.wanted, partitionEpoch });
        return;
      }
      // Controller and leader agree on the state, and the change was rejected.
      case ErrorCode.OPERATION_NOT_ATTEMPTED:
      case ErrorCode.INELIGIBLE_REPLICA:
        partition.inSyncRefused(leading);
        return;
      // This leader is behind the controller, so the change may have been applied. Wait for the metadata.
      case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      case ErrorCode.UNKNOWN_TOPIC_ID:
      case ErrorCode.FENCED_LEADER_EPOCH:
      case ErrorCode.INVALID_UPDATE_VERSION:
      case ErrorCode.INVALID_REQUEST:
      case ErrorCode.NEW_LEADER_ELECTED:
        return;
      default:
        context.after(RETRY_MS, send);
    }
  };
  send();
}
