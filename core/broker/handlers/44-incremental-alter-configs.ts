import { IncrementalAlterConfigs } from '../../protocol/messages/44-incremental-alter-configs.ts';
import type { RequestOf } from '../../protocol/schema.ts';
import { handlerOf, nodeHandlerOf } from '../dispatch/handler.ts';
import { alterForClient } from './altering.ts';

/** IncrementalAlterConfigs 0–1: SET, DELETE, APPEND, SUBTRACT of single settings (KIP-339). */
type Resource = RequestOf<typeof IncrementalAlterConfigs>['resources'][number];

export const incrementalAlterConfigsHandler = handlerOf(IncrementalAlterConfigs, async (broker, request, call) => ({
  responses: await alterForClient(
    broker,
    call.connection,
    request.resources.map(changeOf),
    'incremental',
    request.validateOnly,
  ),
}));

/** The controller's variant. It has no broker loggers to alter. */
export const controllerIncrementalAlterConfigsHandler = nodeHandlerOf(
  IncrementalAlterConfigs,
  async (node, request) => {
    const { validateOnly } = request;
    return {
      responses: await node.controller.alterConfigs(request.resources.map(changeOf), 'incremental', { validateOnly }),
    };
  },
);

function changeOf({ resourceType, resourceName, configs }: Resource) {
  return {
    resourceType,
    resourceName,
    changes: configs.map(({ name, configOperation, value }) => ({ name, operation: configOperation, value })),
  };
}
