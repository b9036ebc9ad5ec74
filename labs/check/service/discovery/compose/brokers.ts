/** Chooses the broker of a check from a Compose project, and keeps the project's own brokers out of `mqlab.yaml`. */

import { BROKER_VARIABLES, KAFKA, namesRabbitmq, RABBITMQ } from '../../broker-terms.ts';
import { KAFKA_OPTIONS } from '../../kafka-options.ts';
import type { ServiceCheck } from '../../options.ts';
import { CLOSED, isOnlyProxy, PROXIES } from '../brokers/mentions.ts';
import { defaultVariables, overridesOf, type Redirect } from '../brokers/redirects.ts';
import { redirectedLine } from '../brokers/sentences.ts';
import { ENVIRONMENT } from '../variables.ts';
import type { Project } from './project.ts';
import { brokerIn } from './roles.ts';

/**
 * The service's settings decide, and without any, the containers. The shell's variables say nothing about the project.
 * @param own The variables that Compose gives to the service.
 */
export function usesOnlyRabbitmq(
  options: ServiceCheck,
  project: Project,
  redirects: readonly Redirect[],
  own: object,
): boolean {
  const named = redirects.filter(({ setting }) => setting.origin !== ENVIRONMENT || Object.hasOwn(own, setting.name));
  const brokers = named.length > 0 ? named.map(({ broker }) => broker) : project.services.map(brokerIn);
  const isChosen = options.broker !== undefined || KAFKA_OPTIONS.some(([key]) => options[key] !== undefined);
  return !isChosen && brokers.includes(RABBITMQ) && !brokers.includes(KAFKA);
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
  const broker = namesRabbitmq(options.broker) ? RABBITMQ : KAFKA;
  const defaults = defaultVariables({ placeholder: PROXIES[broker], variables: BROKER_VARIABLES[broker] });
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
    .map((each) => redirectedLine([each], false, broker));
}
