import { CreatePartitions } from '../../protocol/messages/37-create-partitions.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';

/** CreatePartitions 0–3, forwarded to the controller. Increases partition counts. */
export const createPartitionsHandler = forwardedHandlerOf(CreatePartitions, async (node, request, call) => {
  const { topics, validateOnly } = request;
  const mutations = node.quotas.mutations.open(call.throttle.holder, call.apiVersion >= 3);
  const results = await node.controller.createPartitions(topics, { validateOnly, mutations: mutations.gate });
  call.throttle.atLeast(mutations.throttleMs());
  return { results };
});
