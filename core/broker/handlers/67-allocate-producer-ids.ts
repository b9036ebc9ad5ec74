import { AllocateProducerIds } from '../../protocol/messages/67-allocate-producer-ids.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/** AllocateProducerIds 0, on controllers: allocates a block of producer ids to a broker (KIP-730). */
export const allocateProducerIdsHandler = nodeHandlerOf(AllocateProducerIds, async (node, request) => {
  const { errorCode, first, count } = await node.controller.allocateProducerIds(request.brokerId, request.brokerEpoch);
  return { errorCode, producerIdStart: first, producerIdLen: count };
});
