import { ConsumerGroupDescribe } from '../../protocol/messages/69-consumer-group-describe.ts';
import { featureHandlerOf } from '../dispatch/handler.ts';
import { describeConsumerGroups } from '../groups/consumer-group-requests.ts';
import { GROUP_OPERATIONS } from '../security/authorized-operations.ts';

/**
 * ConsumerGroupDescribe 0–1: describes consumer groups (KIP-848). v1 reports which members use the classic protocol.
 */
export const consumerGroupDescribeHandler = featureHandlerOf(
  'group.version',
  ConsumerGroupDescribe,
  (broker, request) => describeConsumerGroups(broker.groups, request, GROUP_OPERATIONS),
);
