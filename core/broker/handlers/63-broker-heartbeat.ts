import { BrokerHeartbeat } from '../../protocol/messages/63-broker-heartbeat.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/**
 * BrokerHeartbeat 0–2, on controllers: renews a broker's session, and returns whether it is fenced and may shut down
 * (KIP-631).
 */
export const brokerHeartbeatHandler = nodeHandlerOf(BrokerHeartbeat, (node, request) =>
  node.controller.heartbeat(request),
);
