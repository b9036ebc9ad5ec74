/** `search/fault.ts` of release 3f08882. */
import { kafka } from '../brokers/kafka/definition.ts';
import { FAULTS, type FaultKind, kindsOn } from '../faults/list.ts';

export * from '../plan/fault.ts';

/** The description of each kind on Kafka. Programs pass its keys as `faults`, so it has none of RabbitMQ's. */
export const FAULT_KINDS = Object.fromEntries(
  kindsOn(kafka).map((kind) => [kind, FAULTS[kind].description]),
) as Readonly<Record<FaultKind, string>>;
