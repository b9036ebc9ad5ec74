import { UnregisterBroker } from '../../protocol/messages/64-unregister-broker.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';

/** UnregisterBroker 0: removes a broker from the cluster. It registers again when it restarts. */
export const unregisterBrokerHandler = forwardedHandlerOf(UnregisterBroker, async (node, { brokerId }) => {
  const { errorCode, errorMessage } = await node.controller.unregisterBroker(brokerId);
  return { errorCode, errorMessage: errorMessage ?? '' };
});
