import { brokerConfigDefinition } from '../../config/broker-config-lookup.ts';
import { type AlteredResource, changedConfigs, type ResourceChange } from '../../controller/config-decisions.ts';
import { refused } from '../../controller/decision.ts';
import { BROKER_RESOURCE } from '../../controller/image.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { AlterConfigs } from '../../protocol/messages/33-alter-configs.ts';
import { IncrementalAlterConfigs } from '../../protocol/messages/44-incremental-alter-configs.ts';
import type { Caller } from '../caller.ts';
import { alteredBrokerProblem } from '../config/alterations.ts';
import { alterLoggers, BROKER_LOGGER_RESOURCE } from '../config/logger-decisions.ts';
import type { NodeServices } from '../services.ts';
import { alteredStoreProblem } from './altered-stores.ts';

/**
 * Handles a config change on a broker. It handles loggers locally, validates its own settings together, and forwards
 * the request to the active controller.
 */
export async function alterForClient(
  broker: NodeServices,
  caller: Caller,
  resources: readonly ResourceChange[],
  mode: 'incremental' | 'replace',
  validateOnly: boolean,
): Promise<readonly AlteredResource[]> {
  const here: (AlteredResource | null)[] = [];
  for (const each of resources) here.push(await answeredHere(broker, each, mode));
  const others = resources.filter((_, i) => here[i] === null);
  const altered = others.length === 0 ? [] : [...(await askController(broker, caller, others, mode, validateOnly))];
  return here.map((each) => each ?? altered.shift()!);
}

async function answeredHere(
  broker: NodeServices,
  resource: ResourceChange,
  mode: 'incremental' | 'replace',
): Promise<AlteredResource | null> {
  const { resourceType, resourceName } = resource;
  if (resourceType === BROKER_LOGGER_RESOURCE && mode === 'incremental') return alterLoggers(broker.nodeId, resource);
  const isForAll = resourceName === '';
  if (resourceType !== BROKER_RESOURCE || !(isForAll || resourceName === String(broker.nodeId))) return null;
  const before = broker.image.configsOf(BROKER_RESOURCE, resourceName);
  const after = changedConfigs(before, resource, mode, brokerConfigDefinition);
  // The controller validates each setting individually.
  if (!(after instanceof Map)) return null;
  const problem =
    alteredBrokerProblem(broker.settings, after, isForAll) ?? (await alteredStoreProblem(broker, after, isForAll));
  return problem === null ? null : { ...refused(ErrorCode.INVALID_REQUEST, problem), resourceType, resourceName };
}

async function askController(
  node: NodeServices,
  caller: Caller,
  resources: readonly ResourceChange[],
  mode: 'incremental' | 'replace',
  validateOnly: boolean,
): Promise<readonly AlteredResource[]> {
  if (node.gateway.isActiveHere) return node.controller.alterConfigs(resources, mode, { validateOnly });
  const named = resources.map(({ resourceType, resourceName, changes }) => ({
    resourceType,
    resourceName,
    configs: changes.map(({ name, operation, value }) => ({ name, configOperation: operation, value })),
  }));
  const body = { resources: named, validateOnly };
  const answer = await (mode === 'replace'
    ? node.gateway.askFor(caller, AlterConfigs, body)
    : node.gateway.askFor(caller, IncrementalAlterConfigs, body));
  if (answer !== null) return answer.responses;
  const { message } = errorOf(ErrorCode.NOT_CONTROLLER);
  return resources.map(({ resourceType, resourceName }) => ({
    errorCode: ErrorCode.NOT_CONTROLLER,
    errorMessage: message,
    resourceType,
    resourceName,
  }));
}
