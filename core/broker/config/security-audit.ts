/**
 * Finds security settings that would be ignored: an unsupported value, or a prefix under which no listener reads them.
 *
 * Kafka ignores many of these silently. A broker that starts without the protection its operator configured is worse
 * than one that does not start.
 */
import { brokerConfigDefinition } from '../../config/broker-config-lookup.ts';
import { parseConfig } from '../../config/config-definition.ts';
import { isSecuritySetting, unsupportedValue } from '../../security/setting-support.ts';
import { parseEndPoint, parseProtocolMap } from './listeners.ts';
import { controllerNamesOf } from './quorum-config.ts';
import { hasSasl, hasTls, protocolOf, SECURITY_PROTOCOLS } from './security-settings.ts';
import type { ConfigValues } from './values.ts';

interface PrefixedName {
  readonly listener: string;
  readonly mechanism: string | undefined;
  readonly base: string;
}

const PREFIXED = /^listener\.name\.([^.]+)\.(?:(plain|scram-sha-256|scram-sha-512|oauthbearer|gssapi)\.)?(.+)$/i;
const ACCESS_SETTINGS = [
  'connections.max.reauth.ms',
  'connection.failed.authentication.delay.ms',
  'allow.everyone.if.no.acl.found',
];
const PER_LISTENER = /^(?:ssl\.|sasl\.(?!mechanism\.)|principal\.builder\.class$|security\.providers$|connections?\.)/;
const PER_MECHANISM = /^(?:sasl\.(?!enabled\.mechanisms|server\.max\.receive)|connections\.max\.reauth\.ms$)/;

/** The parts of a security setting with a listener prefix; null for any other name. */
export function prefixedSecuritySetting(name: string): PrefixedName | null {
  const [, listener, mechanism, base] = PREFIXED.exec(name) ?? [];
  if (base === undefined || !(isSecuritySetting(base) || ACCESS_SETTINGS.includes(base))) return null;
  return { listener: listener!, mechanism, base };
}

/** Why this one setting would be ignored or is invalid, or null. Other settings do not matter here. */
export function securitySettingProblem(name: string, text: string): string | null {
  const prefixed = prefixedSecuritySetting(name);
  const unsupported = unsupportedValue(PREFIXED.exec(name)?.[3] ?? name, text);
  if (unsupported !== null) return `Invalid value for configuration ${name}: ${unsupported}`;
  if (prefixed === null) return null;
  const { mechanism, base } = prefixed;
  const definition = brokerConfigDefinition(base);
  if (name !== name.toLowerCase()) return `${name} would be ignored: write it in lower case`;
  if (definition === undefined) return `Unknown configuration ${name}`;
  if (!PER_LISTENER.test(base)) return `${name} would be ignored: ${base} cannot be set per listener`;
  if (mechanism !== undefined && !PER_MECHANISM.test(base)) {
    return `${name} would be ignored: ${base} cannot be set per mechanism`;
  }
  const parsed = parseConfig({ ...definition, name }, text);
  return parsed.ok ? null : parsed.message;
}

/** Checks that a listener reads each prefixed setting. Dynamic settings are exempt: they may precede their listener. */
export function checkListenerPrefixes(config: ConfigValues, errors: string[]): void {
  const own = config.list('listeners').flatMap((text) => parseEndPoint(text)?.name ?? []);
  for (const name of config.given.keys()) {
    const prefixed = prefixedSecuritySetting(name);
    if (prefixed === null) continue;
    const listener = prefixed.listener.toUpperCase();
    const protocol = protocolOf(config, listener);
    if (protocol === null) {
      errors.push(`${name} would be ignored: ${listener} is not in listener.security.protocol.map`);
      continue;
    }
    // Nodes with different roles often share one file, so a listener of another node is not checked.
    if (!own.includes(listener)) continue;
    const { base } = prefixed;
    const isRead = base.startsWith('ssl.') ? hasTls(protocol) : !base.startsWith('sasl.') || hasSasl(protocol);
    if (!isRead) errors.push(`${name} would be ignored: the listener ${listener} uses ${protocol}`);
  }
}

/** Checks the settings that choose a protocol. A mistake in them would otherwise fall back to plaintext. */
export function checkProtocols(config: ConfigValues, errors: string[], warnings: string[]): void {
  const map = 'listener.security.protocol.map';
  for (const [listener, protocol] of parseProtocolMap(config.text(map) ?? '')) {
    if (!controllerNamesOf(config).has(listener) || protocolOf(config, listener) !== null) continue;
    errors.push(`Invalid value ${protocol} for configuration ${map}: expected one of ${SECURITY_PROTOCOLS.join(', ')}`);
  }
  const listeners = config.list('listeners').flatMap((text) => parseEndPoint(text)?.name ?? []);
  const setting = 'security.inter.broker.protocol';
  if (config.isBroker && config.given.has(setting)) {
    const named = config.text('inter.broker.listener.name')?.toUpperCase();
    const candidates = named === undefined ? listeners.filter((each) => !controllerNamesOf(config).has(each)) : [named];
    if (!candidates.some((each) => protocolOf(config, each) === config.text(setting))) {
      const why =
        named === undefined ? 'no listener uses that protocol' : `the listener ${named} uses a different protocol`;
      errors.push(`Invalid value ${config.text(setting)} for configuration ${setting}: ${why}`);
    }
  }
  for (const listener of config.text('ssl.client.auth') === 'none' ? [] : listeners) {
    const own = `listener.name.${listener.toLowerCase()}.ssl.client.auth`;
    if (protocolOf(config, listener) !== 'SASL_SSL' || config.given.has(own)) continue;
    warnings.push(`ssl.client.auth does not apply to the SASL_SSL listener ${listener}. Set ${own}`);
  }
}
