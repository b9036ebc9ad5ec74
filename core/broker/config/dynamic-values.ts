/** Resolves the placeholders in dynamic broker settings, and rejects the security settings that must not be altered. */

import { brokerConfigDefinition } from '../../config/broker-config-lookup.ts';
import { parseConfig } from '../../config/config-definition.ts';
import type { Environment } from '../../ports/environment.ts';
import { isProviderSetting, resolveSettings } from '../../security/config-providers.ts';
import { type BrokerConfig, listenerLimit } from './broker-config.ts';
import { securitySettingProblem } from './security-audit.ts';

export interface DynamicValues {
  /** The input maps with placeholders resolved. A setting with an error is omitted. */
  readonly changes: readonly Map<string, string>[];
  readonly errors: readonly string[];
}

const ENDPOINT = /sasl\.oauthbearer\.(?:jwks|token)\.endpoint\.url$/;

/** Providers may be declared in the static settings or in any of `changes`. Later maps have precedence. */
export function resolveDynamic(
  atStart: BrokerConfig,
  changes: readonly ReadonlyMap<string, string>[],
  environment: Environment | undefined,
): DynamicValues {
  if (changes.every(({ size }) => size === 0)) return { changes: changes.map(() => new Map()), errors: [] };
  const providers = [atStart.given, ...changes].flatMap((each) =>
    [...each].filter(([name]) => isProviderSetting(name)),
  );
  const errors = new Set<string>();
  const resolveOne = (raw: ReadonlyMap<string, string>): Map<string, string> => {
    const { values, problems } = resolveSettings(new Map([...raw, ...providers]), environment);
    for (const { setting, problem } of problems) errors.add(`Invalid value for configuration ${setting}: ${problem}`);
    const usable = new Map<string, string>();
    for (const [name, text] of raw) {
      const value = values.get(name);
      if (value === undefined) continue;
      const problem = valueProblem(atStart, name, value, value !== text);
      // The error shows the placeholder, because the value may be a secret.
      if (problem !== null) errors.add(value === text ? problem : `Invalid value ${text} for configuration ${name}`);
      else usable.set(name, value);
    }
    return usable;
  };
  return { changes: changes.map(resolveOne), errors: [...errors] };
}

function valueProblem(atStart: BrokerConfig, name: string, value: string, isResolved: boolean): string | null {
  // Kafka has an allow list for these URLs too. Without one, a client could make the broker send requests anywhere.
  if (
    ENDPOINT.test(name) &&
    ![...atStart.given].some(([key, url]) => ENDPOINT.test(key) && url.trim() === value.trim())
  ) {
    return `Cannot update ${name} to a URL that is not in the broker's static configuration`;
  }
  const definition = isResolved ? (brokerConfigDefinition(name) ?? listenerLimit(name)) : null;
  const parsed = definition === null ? null : parseConfig(definition, value);
  return parsed?.ok === false ? parsed.message : securitySettingProblem(name, value);
}
