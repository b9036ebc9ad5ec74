import { ConsumerGroupHeartbeat } from '../../protocol/messages/68-consumer-group-heartbeat.ts';
import { featureHandlerOf } from '../dispatch/handler.ts';
import { consumerGroupHeartbeat } from '../groups/consumer-group-requests.ts';
import { groupContext } from '../groups/request-context.ts';

/**
 * ConsumerGroupHeartbeat 0–1: membership in a consumer group (KIP-848). v1 adds regular expressions and
 * client-generated member ids.
 */
export const consumerGroupHeartbeatHandler = featureHandlerOf(
  'group.version',
  ConsumerGroupHeartbeat,
  (broker, request, call) => consumerGroupHeartbeat(broker.groups, request, groupContext(call)),
);
