/**
 * The client's security settings: all of Kafka's `security.*`, `sasl.*` and `ssl.*`, and librdkafka's names for them.
 *
 * Invariant: a setting takes effect, is rejected, or is reported by `withoutEffect`.
 */
import type { Environment } from '../ports/environment.ts';
import { isProviderSetting, resolveSettings } from '../security/config-providers.ts';
import { isMechanism, MECHANISMS, unsupportedMechanism } from '../security/login-settings.ts';
import { unsupportedValue } from '../security/setting-support.ts';
import { anyCase, ConfigError, choice, flag, integer, list, type Setting, secret, type ValuesOf } from './settings.ts';

const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;
const STORES = ['JKS', 'PKCS12', 'PEM'] as const;
const LONG_MAX = Number.MAX_SAFE_INTEGER;

const kafkaSettings = {
  'security.protocol': anyCase(choice('PLAINTEXT', PROTOCOLS)),
  'sasl.mechanism': mechanism(),
  'sasl.jaas.config': secret(),
  'sasl.login.callback.handler.class': optional(),
  'sasl.login.connect.timeout.ms': integer(10_000, 1),
  'sasl.login.read.timeout.ms': integer(10_000, 1),
  'sasl.login.retry.backoff.ms': integer(100, 0, LONG_MAX),
  'sasl.login.retry.backoff.max.ms': integer(10_000, 0, LONG_MAX),
  'sasl.login.refresh.window.factor': fraction(0.8, 0.5, 1),
  'sasl.login.refresh.window.jitter': fraction(0.05, 0, 0.25),
  'sasl.login.refresh.min.period.seconds': integer(60, 0, 900),
  'sasl.login.refresh.buffer.seconds': integer(300, 0, 3600),
  'sasl.oauthbearer.token.endpoint.url': optional(),
  'sasl.oauthbearer.jwt.retriever.class': optional(),
  'sasl.oauthbearer.client.credentials.client.id': optional(),
  'sasl.oauthbearer.client.credentials.client.secret': secret(),
  'sasl.oauthbearer.scope': optional(),
  'sasl.oauthbearer.header.urlencode': flag(false),
  'sasl.oauthbearer.assertion.algorithm': optional(),
  'sasl.oauthbearer.assertion.claim.aud': optional(),
  'sasl.oauthbearer.assertion.claim.iss': optional(),
  'sasl.oauthbearer.assertion.claim.sub': optional(),
  'sasl.oauthbearer.assertion.claim.exp.seconds': integer(300, 0, 86_400),
  'sasl.oauthbearer.assertion.claim.nbf.seconds': integer(60, 0, 3600),
  'sasl.oauthbearer.assertion.claim.jti.include': flag(false),
  'sasl.oauthbearer.assertion.file': optional(),
  'sasl.oauthbearer.assertion.private.key.file': optional(),
  'sasl.oauthbearer.assertion.private.key.passphrase': secret(),
  'sasl.oauthbearer.assertion.template.file': optional(),
  'ssl.keystore.type': anyCase(choice('JKS', STORES)),
  'ssl.keystore.location': optional(),
  'ssl.keystore.password': secret(),
  'ssl.keystore.key': secret(),
  'ssl.keystore.certificate.chain': optional(),
  'ssl.key.password': secret(),
  'ssl.truststore.type': anyCase(choice('JKS', STORES)),
  'ssl.truststore.location': optional(),
  'ssl.truststore.password': secret(),
  'ssl.truststore.certificates': optional(),
  'ssl.protocol': optional(),
  'ssl.enabled.protocols': list(['TLSv1.2', 'TLSv1.3']),
  'ssl.cipher.suites': list([]),
  'ssl.endpoint.identification.algorithm': hostCheck(),
} as const;

const librdkafkaSettings = {
  'sasl.mechanisms': mechanism(),
  'sasl.username': optional(),
  'sasl.password': secret(),
  'sasl.oauthbearer.method': anyCase(choice('default', ['default', 'oidc'])),
  'sasl.oauthbearer.client.id': optional(),
  'sasl.oauthbearer.client.secret': secret(),
  'sasl.oauthbearer.extensions': list([]),
  'https.ca.location': optional(),
  'https.ca.pem': optional(),
  'ssl.ca.location': optional(),
  'ssl.ca.pem': optional(),
  'ssl.certificate.location': optional(),
  'ssl.certificate.pem': optional(),
  'ssl.key.location': optional(),
  'ssl.key.pem': secret(),
  'enable.ssl.certificate.verification': flag(true),
} as const;

/** Accepted only with a value that describes what this client does anyway (`unsupportedValue`). */
export const FIXED_SETTINGS: readonly string[] = [
  'security.providers',
  'sasl.client.callback.handler.class',
  'sasl.login.class',
  'sasl.oauthbearer.jwt.validator.class',
  'ssl.engine.factory.class',
  'ssl.keymanager.algorithm',
  'ssl.provider',
  'ssl.secure.random.implementation',
  'ssl.trustmanager.algorithm',
];
/** Kerberos and broker settings. They are common in client files, and are ignored. */
const UNUSED =
  /^(?:sasl\.kerberos\.|sasl\.oauthbearer\.(?:expected\.|clock\.skew\.|(?:sub|scope)\.claim\.name$|jwks\.endpoint\.re)|ssl\.(?:client\.auth|principal\.mapping\.rules)$|sasl\.(?:enabled\.mechanisms$|mechanism\.)|security\.inter\.broker\.protocol$)/;
const SECURITY_PREFIX = /^(?:ssl|sasl|security|https|enable\.ssl|enable\.sasl)\./;

export const securitySettings = { ...kafkaSettings, ...librdkafkaSettings } as const;
export type SecurityConfig = ValuesOf<typeof securitySettings>;

export const isUnusedSecuritySetting = (name: string): boolean => UNUSED.test(name);
/** True for unknown names too: they are passed to the client, which rejects them. */
export const isClientSecuritySetting = (name: string): boolean => SECURITY_PREFIX.test(name) && !UNUSED.test(name);

/**
 * Resolves the placeholders of config providers, and checks the security settings. The result has no setting of a
 * provider, and none that is fixed or unused.
 *
 * @throws ConfigError
 */
export function resolveClientSettings<T extends Readonly<Record<string, unknown>>>(
  input: T,
  environment?: Environment,
): T {
  const texts = new Map<string, string>();
  for (const [name, value] of Object.entries(input)) {
    if (typeof value === 'string') texts.set(name, value);
    else if (isProviderSetting(name) && Array.isArray(value)) texts.set(name, value.join(','));
  }
  const { values, problems } = resolveSettings(texts, environment);
  const reject = (name: string, problem: string): ConfigError => new ConfigError(name, `${name}: ${problem}`);
  if (problems[0] !== undefined) throw reject(problems[0].setting, problems[0].problem);
  for (const name of ['sasl.mechanism', 'sasl.mechanisms']) {
    const value = values.get(name)?.trim();
    if (value !== undefined && !isMechanism(value.toUpperCase())) throw reject(name, unsupportedMechanism(value));
  }
  const resolved: Record<string, unknown> = {};
  for (const [name, given] of Object.entries(input)) {
    if (given === undefined || isProviderSetting(name) || UNUSED.test(name)) continue;
    const value = values.get(name) ?? given;
    const problem = unsupportedValue(name, String(value ?? ''));
    if (problem !== null) throw reject(name, problem);
    if (name === 'sasl.oauthbearer.jwks.endpoint.url')
      throw reject(name, 'validating tokens in the client is not supported');
    if (!FIXED_SETTINGS.includes(name)) resolved[name] = value;
  }
  return resolved as T;
}

/** An empty value is the same as none. */
function optional(): Setting<string | null> {
  const parse = (value: unknown) => (typeof value === 'string' ? value.trim() || null : undefined);
  return { defaultValue: null, allowed: 'a string', parse };
}

function fraction(defaultValue: number, min: number, max: number): Setting<number> {
  const parse = (value: unknown) => (Number(value) >= min && Number(value) <= max ? Number(value) : undefined);
  return { defaultValue, allowed: `a number from ${min} to ${max}`, parse };
}

/** There is no default, because Kafka's default is GSSAPI. */
function mechanism(): Setting<string | null> {
  const names = anyCase(choice(MECHANISMS[0], MECHANISMS));
  return { defaultValue: null, allowed: names.allowed, parse: (value) => names.parse(value) };
}

/** An empty value, or librdkafka's `none`, disables host name verification. */
function hostCheck(): Setting<string> {
  const parse = (value: unknown) => {
    const name = String(value).trim().toLowerCase();
    return name === 'https' ? name : name === '' || name === 'none' ? '' : undefined;
  };
  return { defaultValue: 'https', allowed: 'https, or an empty value to disable the check', parse };
}
