import { WriteTxnMarkers } from '../../protocol/messages/27-write-txn-markers.ts';
import { handlerOf } from '../dispatch/handler.ts';

/**
 * WriteTxnMarkers 1–2: writes markers to partitions that this broker leads. The sender is a coordinator, or an
 * administrator who aborts a hanging transaction. Each partition's result is set once its marker is committed. v2 adds
 * the transaction version (KIP-1228).
 */
export const writeTxnMarkersHandler = handlerOf(WriteTxnMarkers, async (broker, request) => {
  const markers = request.markers.map(async ({ topics, transactionResult, ...identity }) => {
    const { producerId, producerEpoch, coordinatorEpoch, transactionVersion } = identity;
    const isCommit = transactionResult;
    const marker = { producerId, producerEpoch, coordinatorEpoch, isCommit, transactionVersion };
    const answers = topics.map(async ({ name, partitionIndexes }) => {
      const partitions = partitionIndexes.map(async (partitionIndex) => ({
        partitionIndex,
        errorCode: await broker.markers.writeOne(marker, { topic: name, partition: partitionIndex }),
      }));
      return { name, partitions: await Promise.all(partitions) };
    });
    return { producerId, topics: await Promise.all(answers) };
  });
  return { markers: await Promise.all(markers) };
});
