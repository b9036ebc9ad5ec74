/** Every broker, and how the options and a history name one. */

import { variantCauseOf } from '../faults/variant-causes.ts';
import { withTaskRecords } from '../frameworks/cause.ts';
import { causeOf } from '../judge/cause.ts';
import type { Cause } from '../judge/causes.ts';
import { scenarioOf } from '../judge/history.ts';
import type { Sighting } from '../judge/sightings.ts';
import { kafka } from './kafka/definition.ts';
import type { ListedBroker } from './listed.ts';
import { rabbitmq } from './rabbitmq/definition.ts';

export const BROKERS: readonly ListedBroker[] = [kafka, rabbitmq];
export const DEFAULT_BROKER = BROKERS[0]!;

/** The broker that a value of `--broker` selects, if any does. */
export function brokerSelectedBy(value: string | undefined): ListedBroker | undefined {
  return value === undefined
    ? DEFAULT_BROKER
    : BROKERS.find(({ options }) => options.isSelectedBy(value.trim().toLowerCase()));
}

/** The broker of a history. One that is not in the list is explained in the words of the default. */
export function brokerNamed(name: string | undefined): ListedBroker {
  return BROKERS.find((each) => each.name === name) ?? DEFAULT_BROKER;
}

export function causeIn(sighting: Sighting): Cause {
  const { fault, habits } = scenarioOf(sighting.history);
  return variantCauseOf({ ...sighting, fault, habits }, (given) =>
    withTaskRecords(causeOf(given, brokerNamed(habits.broker).causeOf), given),
  );
}
