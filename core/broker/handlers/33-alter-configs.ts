import { CONFIG_OPERATION } from '../../controller/config-decisions.ts';
import { AlterConfigs } from '../../protocol/messages/33-alter-configs.ts';
import type { RequestOf } from '../../protocol/schema.ts';
import { handlerOf, nodeHandlerOf } from '../dispatch/handler.ts';
import { alterForClient } from './altering.ts';

/** AlterConfigs 0–2: replaces all configs of a resource. */
export const alterConfigsHandler = handlerOf(AlterConfigs, async (broker, request, call) => ({
  responses: await alterForClient(
    broker,
    call.connection,
    request.resources.map(changeOf),
    'replace',
    request.validateOnly,
  ),
}));

export const controllerAlterConfigsHandler = nodeHandlerOf(AlterConfigs, async (node, request) => {
  const { validateOnly } = request;
  return {
    responses: await node.controller.alterConfigs(request.resources.map(changeOf), 'replace', { validateOnly }),
  };
});

function changeOf({ resourceType, resourceName, configs }: RequestOf<typeof AlterConfigs>['resources'][number]) {
  return {
    resourceType,
    resourceName,
    changes: configs.map(({ name, value }) => ({ name, value, operation: CONFIG_OPERATION.SET })),
  };
}
