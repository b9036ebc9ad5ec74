import { AlterPartition } from '../../protocol/messages/56-alter-partition.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/**
 * AlterPartition 2–3, on controllers: a leader proposes an ISR change (KIP-497). v3 adds each replica's broker epoch
 * (KIP-903).
 */
export const alterPartitionHandler = nodeHandlerOf(AlterPartition, (node, { brokerId, brokerEpoch, topics }, call) =>
  node.controller.alterPartitions({
    brokerId,
    brokerEpoch,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ newIsr, newIsrWithEpochs, ...each }) => ({
        ...each,
        inSyncReplicas:
          call.apiVersion >= 3 ? newIsrWithEpochs : newIsr.map((id) => ({ brokerId: id, brokerEpoch: -1 })),
      })),
    })),
  }),
);
