import { AlterClientQuotas } from '../../protocol/messages/49-alter-client-quotas.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';

/** AlterClientQuotas 0–1, forwarded to the controller. Sets and removes quotas. */
export const alterClientQuotasHandler = forwardedHandlerOf(AlterClientQuotas, async (node, request) => {
  const entries = await node.controller.alterClientQuotas(request.entries, { validateOnly: request.validateOnly });
  return { entries };
});
