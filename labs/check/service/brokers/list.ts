/** Every broker. The first is the default. */
import { kafka } from './kafka/definition.ts';
import { rabbitmq } from './rabbitmq/definition.ts';

export const BROKERS = [kafka, rabbitmq] as const;
