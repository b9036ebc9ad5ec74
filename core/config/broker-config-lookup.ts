import type { BrokerConfigDefinition } from './broker-config-definition.ts';
import { BROKER_CONFIGS } from './broker-configs.ts';
import { parseConfig } from './config-definition.ts';
import { KNOWN_KAFKA_CONFIGS } from './known-configs.ts';

/** The broker's settings by name, and their defaults. */
export const DEFINITIONS: ReadonlyMap<string, BrokerConfigDefinition> = new Map(
  BROKER_CONFIGS.map((each) => [each.name, each]),
);
export const KNOWN: ReadonlyMap<string, BrokerConfigDefinition> = new Map(
  KNOWN_KAFKA_CONFIGS.map((each) => [each.name, each]),
);

export function brokerConfigDefinition(name: string): BrokerConfigDefinition | undefined {
  return DEFINITIONS.get(name) ?? KNOWN.get(name);
}

export type NumberOf = (name: string) => number;

/** The default of a numeric setting, for modules that run without a broker, as in tests. */
export const defaultNumber: NumberOf = (name) => {
  const definition = brokerConfigDefinition(name);
  const parsed = definition?.defaultValue == null ? null : parseConfig(definition, definition.defaultValue);
  if (parsed?.ok !== true) throw new Error(`${name} has no default`);
  return parsed.value as number;
};
