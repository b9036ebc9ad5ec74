import { brokerConfigDefinition } from '../../config/broker-config-lookup.ts';
import { endpointProblem } from '../../security/http.ts';
import { type JaasConfig, parseJaas } from '../../security/jaas.ts';
import { isMechanism, type Mechanism, moduleProblem, unsupportedMechanism } from '../../security/login-settings.ts';
import { isKafkaClass, JWT_VALIDATOR_CLASSES, UNSECURED_VALIDATOR_CLASS } from '../../security/setting-support.ts';
import { type SettingsLookup, tlsProblem } from '../../security/tls-settings.ts';
import { parseEndPoint, parseProtocolMap } from './listeners.ts';
import { compilePrincipalRules } from './principal-rules.ts';
import { controllerNamesOf } from './quorum-config.ts';
import type { ConfigValues } from './values.ts';

/**
 * The security settings of a listener. Its protocol comes from `listener.security.protocol.map`. Every other setting is
 * looked up per mechanism, then per listener, then broker-wide.
 */
/** The index is Kafka's protocol id. */
export const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;
export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number];

export const hasTls = (protocol: SecurityProtocol): boolean => protocol === 'SSL' || protocol === 'SASL_SSL';
export const hasSasl = (protocol: SecurityProtocol): boolean => protocol.startsWith('SASL_');

/**
 * Returns null if the listener is not in the map or its protocol is unknown. As in Kafka, controller listeners default
 * to PLAINTEXT.
 */
export function protocolOf(config: ConfigValues, listener: string): SecurityProtocol | null {
  const named = parseProtocolMap(config.text('listener.security.protocol.map') ?? '').get(listener);
  if (named === undefined) return controllerNamesOf(config).has(listener) ? 'PLAINTEXT' : null;
  return SECURITY_PROTOCOLS.find((each) => each === named.toUpperCase()) ?? null;
}

/** Kafka's default is false. Here they restrict a new keystore only when they are set. */
const WITHOUT_DEFAULT = ['ssl.allow.dn.changes', 'ssl.allow.san.changes'];

/** The protocol id used in BrokerRegistration. */
export function protocolNumber(config: ConfigValues, listener: string): number {
  return Math.max(0, SECURITY_PROTOCOLS.indexOf(protocolOf(config, listener) ?? 'PLAINTEXT'));
}

const prefixOf = (listener: string, mechanism?: string): string =>
  `listener.name.${listener.toLowerCase()}.${mechanism === undefined ? '' : `${mechanism.toLowerCase()}.`}`;

export function listenerLookup(config: ConfigValues, listener: string, mechanism?: string): SettingsLookup {
  const defaultOf = (name: string): string | null =>
    WITHOUT_DEFAULT.includes(name) ? null : (brokerConfigDefinition(name)?.defaultValue ?? null);
  return (name) => {
    const { given } = config;
    const ofMechanism = mechanism === undefined ? undefined : given.get(`${prefixOf(listener, mechanism)}${name}`);
    return (ofMechanism ?? given.get(`${prefixOf(listener)}${name}`) ?? given.get(name))?.trim() ?? defaultOf(name);
  };
}

const CLIENT_AUTH = 'ssl.client.auth';

/** With SASL, ssl.client.auth applies only if it is set for the listener itself (KIP-684). */
export function tlsLookup(config: ConfigValues, listener: string): SettingsLookup {
  const lookup = listenerLookup(config, listener);
  const protocol = protocolOf(config, listener);
  if (protocol === null || !hasSasl(protocol)) return lookup;
  const own = config.given.get(`${prefixOf(listener)}${CLIENT_AUTH}`) ?? null;
  return (name) => (name === CLIENT_AUTH ? own : lookup(name));
}

const JAAS = 'sasl.jaas.config';
export const jaasName = (listener: string, mechanism: string): string => `${prefixOf(listener, mechanism)}${JAAS}`;

/** The JAAS configuration of a mechanism on a listener. As in Kafka there is no fallback. */
export function jaasOf(config: ConfigValues, listener: string, mechanism: string): JaasConfig | null {
  const text = config.given.get(jaasName(listener, mechanism));
  const parsed = text === undefined ? null : parseJaas(text);
  return parsed?.ok === true ? parsed.config : null;
}

export function mechanismsOf(config: ConfigValues, listener: string): readonly string[] {
  const text = listenerLookup(config, listener)('sasl.enabled.mechanisms') ?? '';
  return text
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');
}

const UNSECURED_VALIDATOR = 'OAuthBearerUnsecuredValidatorCallbackHandler';
export const JWKS_ENDPOINT = 'sasl.oauthbearer.jwks.endpoint.url';
const HANDLER = 'sasl.server.callback.handler.class';
const HANDLERS: Readonly<Record<Mechanism, readonly string[]>> = {
  PLAIN: ['plain.internals.PlainServerCallbackHandler'],
  'SCRAM-SHA-256': ['scram.internals.ScramServerCallbackHandler'],
  'SCRAM-SHA-512': ['scram.internals.ScramServerCallbackHandler'],
  OAUTHBEARER: [...JWT_VALIDATOR_CLASSES, UNSECURED_VALIDATOR_CLASS],
};

export const isUnsecuredValidator = (lookup: SettingsLookup): boolean =>
  isKafkaClass(lookup(HANDLER) ?? '', UNSECURED_VALIDATOR_CLASS);

/** Validates all listeners at startup, rather than at the first authentication. */
export function checkSecurity(config: ConfigValues, errors: string[]): void {
  const listeners = config.list('listeners').flatMap((text) => parseEndPoint(text)?.name ?? []);
  for (const listener of new Set(listeners)) {
    const protocol = protocolOf(config, listener);
    if (protocol === null) continue; // `listener-config.ts` reports this error.
    if (hasTls(protocol)) checkTls(config, listener, errors);
    if (hasSasl(protocol)) checkSasl(config, listener, errors);
  }
}

function checkTls(config: ConfigValues, listener: string, errors: string[]): void {
  const lookup = listenerLookup(config, listener);
  const problem = tlsProblem(lookup);
  if (problem !== null) errors.push(`Listener ${listener}: ${problem}`);
  if ((lookup('ssl.keystore.location') ?? lookup('ssl.keystore.key') ?? '') === '') {
    errors.push(
      `Listener ${listener} uses TLS and requires ssl.keystore.location, or ssl.keystore.key and ssl.keystore.certificate.chain`,
    );
  }
  const rules = lookup('ssl.principal.mapping.rules') ?? '';
  try {
    compilePrincipalRules(rules);
  } catch (error) {
    errors.push(`Invalid value ${rules} for configuration ssl.principal.mapping.rules: ${(error as Error).message}`);
  }
}

function checkSasl(config: ConfigValues, listener: string, errors: string[]): void {
  const mechanisms = mechanismsOf(config, listener);
  const unknown = mechanisms.length === 0 ? 'An empty list' : mechanisms.find((each) => !isMechanism(each));
  if (unknown !== undefined) {
    const value = mechanisms.join(',') || "''";
    errors.push(
      `Invalid value ${value} for configuration sasl.enabled.mechanisms of the listener ${listener}: ${unsupportedMechanism(unknown)}`,
    );
  }
  for (const mechanism of mechanisms) if (isMechanism(mechanism)) checkMechanism(config, listener, mechanism, errors);
}

function checkMechanism(config: ConfigValues, listener: string, mechanism: Mechanism, errors: string[]): void {
  const lookup = listenerLookup(config, listener, mechanism);
  const prefix = prefixOf(listener, mechanism);
  const name = jaasName(listener, mechanism);
  const text = config.given.get(name);
  const parsed = parseJaas(lookup(JAAS) ?? '');
  // An entry without the mechanism prefix may be meant for another mechanism.
  if (text !== undefined || (mechanism === 'OAUTHBEARER' && lookup(JAAS)?.includes('OAuthBearer'))) {
    const problem = parsed.ok ? moduleProblem(mechanism, parsed.config) : parsed.problem;
    if (problem !== null)
      errors.push(`Invalid value for configuration ${text === undefined ? JAAS : name}: ${problem}`);
  } else if (mechanism === 'PLAIN') {
    errors.push(
      `Listener ${listener} enables PLAIN and requires ${name}=org.apache.kafka.common.security.plain.PlainLoginModule required user_NAME="password";`,
    );
  }
  const handler = config.given.get(`${prefix}${HANDLER}`)?.trim();
  if (handler && !HANDLERS[mechanism].some((each) => isKafkaClass(handler, each))) {
    errors.push(`Invalid value ${handler} for configuration ${prefix}${HANDLER}: it is not a handler for ${mechanism}`);
  }
  if (mechanism !== 'OAUTHBEARER') return;
  if (isUnsecuredValidator(lookup)) {
    const own = [prefix, prefixOf(listener)].find((each) => config.given.has(`${each}${JWKS_ENDPOINT}`));
    if (own !== undefined)
      errors.push(`${own}${JWKS_ENDPOINT} would be ignored: the listener has ${UNSECURED_VALIDATOR}`);
    return;
  }
  if (endpointProblem(lookup(JWKS_ENDPOINT) ?? '') !== null) {
    errors.push(
      `Listener ${listener} enables OAUTHBEARER and requires ${JWKS_ENDPOINT} (http, https or file), or ${prefix}${HANDLER}=${UNSECURED_VALIDATOR} for unsecured tokens`,
    );
  }
  const option = [...(parsed.ok ? parsed.config.options.keys() : [])].find((each) =>
    each.startsWith('unsecuredValidator'),
  );
  if (option !== undefined) errors.push(`${option} in ${name} would be ignored without ${UNSECURED_VALIDATOR}`);
}
