/**
 * Which values of Kafka's security settings are supported, for the broker and the client.
 *
 * Invariant: a setting that names a Java class or a JCA provider is accepted only if mqlab implements that behavior.
 */
export interface SettingProblem {
  readonly setting: string;
  readonly problem: string;
}

const SECURITY = /(?:^|\.)(?:ssl|sasl|security|principal|authorizer|delegation|https)\.|^super\.users$/;
const SECRET = /(?:password|secret|secret\.key|passphrase|jaas\.config|keystore\.key|key\.pem|username|super\.users)$/;

export const isSecuritySetting = (name: string): boolean => SECURITY.test(name);
/** Credentials, and the lists of users that hold them. */
export const isSecretSetting = (name: string): boolean => isSecuritySetting(name) && SECRET.test(name);

const PACKAGE = 'org.apache.kafka.common.security.';

/** Whether `given` is this class of Kafka. It may be written without its package, or be relocated by shading. */
export function isKafkaClass(given: string, className: string): boolean {
  const full = `${PACKAGE}${className}`;
  return given === full || given.endsWith(`.${full}`) || given === className.slice(className.lastIndexOf('.') + 1);
}

export const UNSECURED_VALIDATOR_CLASS = 'oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler';
export const UNSECURED_LOGIN_CLASS = 'oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler';
export const FILE_RETRIEVER_CLASS = 'oauthbearer.FileJwtRetriever';
export const JWT_BEARER_RETRIEVER_CLASS = 'oauthbearer.JwtBearerJwtRetriever';
/** Kafka 3.1 to 3.9 also had these handlers in the package `secured`. */
const handlers = (name: string): string[] => [`oauthbearer.${name}`, `oauthbearer.secured.${name}`];
export const JWT_VALIDATOR_CLASSES = handlers('OAuthBearerValidatorCallbackHandler');

const CLASSES: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    'principal.builder.class': ['authenticator.DefaultKafkaPrincipalBuilder'],
    'ssl.engine.factory.class': ['ssl.DefaultSslEngineFactory'],
    'sasl.login.class': ['authenticator.DefaultLogin', 'oauthbearer.internals.OAuthBearerRefreshingLogin'],
    'sasl.login.callback.handler.class': [...handlers('OAuthBearerLoginCallbackHandler'), UNSECURED_LOGIN_CLASS],
    'sasl.client.callback.handler.class': [
      'authenticator.SaslClientCallbackHandler',
      'oauthbearer.internals.OAuthBearerSaslClientCallbackHandler',
    ],
    'sasl.server.callback.handler.class': [
      'plain.internals.PlainServerCallbackHandler',
      'scram.internals.ScramServerCallbackHandler',
      ...JWT_VALIDATOR_CLASSES,
      UNSECURED_VALIDATOR_CLASS,
    ],
    'sasl.oauthbearer.jwt.retriever.class': [
      'oauthbearer.DefaultJwtRetriever',
      'oauthbearer.ClientCredentialsJwtRetriever',
      FILE_RETRIEVER_CLASS,
      JWT_BEARER_RETRIEVER_CLASS,
    ],
    'sasl.oauthbearer.jwt.validator.class': ['oauthbearer.DefaultJwtValidator', 'oauthbearer.BrokerJwtValidator'],
    'security.providers': [],
    'create.topic.policy.class.name': [],
    'alter.config.policy.class.name': [],
    'client.quota.callback.class': [],
  }),
);

const STORE_TYPES = ['JKS', 'PKCS12', 'PEM'];
/** The JDK's own providers and algorithms are accepted, because OpenSSL does the same work. Case is ignored. */
const VALUES: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    'ssl.keystore.type': STORE_TYPES,
    'ssl.truststore.type': STORE_TYPES,
    'ssl.protocol': ['TLSv1.3', 'TLSv1.2', 'TLS'],
    'ssl.provider': ['SunJSSE'],
    'ssl.keymanager.algorithm': ['SunX509', 'NewSunX509', 'PKIX'],
    'ssl.trustmanager.algorithm': ['PKIX', 'SunPKIX', 'SunX509', 'X509'],
    'ssl.secure.random.implementation': ['DRBG', 'SHA1PRNG', 'NativePRNG', 'NativePRNGNonBlocking'],
    'ssl.endpoint.identification.algorithm': ['https', 'none'],
    'sasl.oauthbearer.assertion.algorithm': ['RS256', 'ES256'],
  }),
);

const KERBEROS_UNSUPPORTED = 'Kerberos (GSSAPI) is not supported';
const MSK_IAM_UNSUPPORTED =
  'IAM authentication for Amazon MSK (AWS_MSK_IAM) is not supported. Use SCRAM-SHA-512 or mutual TLS';

/** The explanation for a well-known mechanism, login module or handler that is not supported; otherwise null. */
export function knownUnsupported(name: string): string | null {
  if (/^GSSAPI$|\.Krb5LoginModule$|\.kerberos\./i.test(name)) return KERBEROS_UNSUPPORTED;
  return /^AWS_MSK_IAM$|^software\.amazon\.msk\./i.test(name) ? MSK_IAM_UNSUPPORTED : null;
}

/** Why this value of the setting (without a listener prefix) would be ignored; null if it is supported. */
export function unsupportedValue(name: string, text: string): string | null {
  const value = text.trim();
  if (value === '') return null;
  const classes = CLASSES.get(name);
  if (classes !== undefined) {
    if (classes.some((each) => isKafkaClass(value, each))) return null;
    const builtIn = classes.length === 0 ? '' : `. Supported: ${classes.map((each) => PACKAGE + each).join(', ')}`;
    return knownUnsupported(value) ?? `${value} is not supported, because mqlab cannot load Java classes${builtIn}`;
  }
  const values = VALUES.get(name);
  if (values === undefined || values.some((each) => each.toLowerCase() === value.toLowerCase())) return null;
  return `${value} is not supported. Supported: ${values.join(', ')}`;
}
