import { BrokerRegistration } from '../../protocol/messages/62-broker-registration.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/**
 * BrokerRegistration 0–4, on controllers: registers a new broker incarnation (KIP-631). The broker starts out fenced.
 */
export const brokerRegistrationHandler = nodeHandlerOf(BrokerRegistration, async (node, request) => {
  const { brokerId, clusterId, incarnationId, listeners, features, rack, logDirs, previousBrokerEpoch } = request;
  const { errorCode, errorMessage, brokerEpoch } = await node.controller.registerBroker({
    brokerId,
    clusterId,
    incarnationId,
    endPoints: listeners,
    features,
    rack,
    logDirs,
    previousBrokerEpoch,
  });
  if (errorCode !== 0) node.onLog(`rejected the registration of broker ${brokerId}: ${errorMessage}`);
  return { errorCode, brokerEpoch };
});
