/** Chooses the broker of a check from a Compose project, and keeps the project's own brokers out of `mqlab.yaml`. */

import { BROKERS, brokerSelectedBy, DEFAULT_BROKER } from '../brokers/list.ts';
import type { ListedBroker } from '../brokers/listed.ts';
import { CLOSED, isOnlyProxy } from '../discovery/brokers/mentions.ts';
import { defaultVariables, overridesOf, type Redirect } from '../discovery/brokers/redirects.ts';
import { redirectedLine } from '../discovery/brokers/sentences.ts';
import type { Project } from '../discovery/compose/project.ts';
import { brokerIn } from '../discovery/compose/roles.ts';
import { ENVIRONMENT } from '../discovery/variables.ts';
import type { ServiceCheck } from '../options.ts';
import { ownFlagOf } from './broker-options.ts';

/**
 * The service's only broker, unless that is the default or the options have chosen one.
 * The service's settings decide, and without any, the containers. The shell's variables say nothing about the project.
 * @param own The variables that Compose gives to the service.
 */
export function otherBrokerOf(
  options: ServiceCheck,
  project: Project,
  redirects: readonly Redirect[],
  own: object,
): ListedBroker | undefined {
  const named = redirects.filter(({ setting }) => setting.origin !== ENVIRONMENT || Object.hasOwn(own, setting.name));
  const brokers = named.length > 0 ? named.map(({ broker }) => broker) : project.services.map(brokerIn);
  const isChosen = options.broker !== undefined || ownFlagOf(DEFAULT_BROKER, options) !== undefined;
  const [only, second] = BROKERS.filter(({ name }) => brokers.some((each) => each === name));
  return isChosen || second !== undefined || only === DEFAULT_BROKER ? undefined : only;
}

/**
 * Changes `own`, and returns notes. It also adds the service's other addresses, because a later check may not know the
 * Compose file that shows what they are.
 */
export function pointAtProxy(
  own: Record<string, string>,
  redirects: readonly Redirect[],
  options: ServiceCheck,
  given: object,
): string[] {
  const broker = brokerSelectedBy(options.broker) ?? DEFAULT_BROKER;
  const defaults = defaultVariables(broker.address);
  const overrides = overridesOf(redirects).filter(
    ({ setting: { name, origin }, value }) =>
      Object.hasOwn(own, name) || (!Object.hasOwn(given, name) && origin !== ENVIRONMENT && isOnlyProxy(value)),
  );
  for (const { setting, value } of overrides) {
    if (defaults[setting.name] === value) delete own[setting.name];
    else own[setting.name] = value;
  }
  return overrides
    .filter(({ value }) => value.includes(`{${CLOSED}`))
    .map((each) => ({
      ...each,
      setting: { ...each.setting, origin: each.setting.origin.replace(ENVIRONMENT, 'Compose') },
    }))
    .map((each) => redirectedLine([each], false, broker.name));
}
