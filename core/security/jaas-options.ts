/** Checks a JAAS entry against its mechanism. An option that no part of mqlab reads is rejected. */
import type { JaasConfig } from './jaas.ts';
import { isKafkaClass, knownUnsupported, unsupportedValue } from './setting-support.ts';
import { TLS_CLIENT_SETTINGS, tlsProblem } from './tls-settings.ts';

interface LoginModule {
  readonly className: string;
  /** A trailing `*` stands for any suffix. */
  readonly options: readonly string[];
}

const PLAIN: LoginModule = { className: 'plain.PlainLoginModule', options: ['username', 'password', 'user_*'] };
const SCRAM: LoginModule = { className: 'scram.ScramLoginModule', options: ['username', 'password', 'tokenauth'] };
const OAUTH: LoginModule = {
  className: 'oauthbearer.OAuthBearerLoginModule',
  options: [
    ...['clientId', 'clientSecret', 'scope', 'extension_*'],
    ...['StringClaim_*', 'NumberClaim_*', 'ListClaim_*', 'Extension_*'].map((name) => `unsecuredLogin${name}`),
    ...['PrincipalClaimName', 'ScopeClaimName', 'LifetimeSeconds'].map((name) => `unsecuredLogin${name}`),
    ...['PrincipalClaimName', 'ScopeClaimName', 'RequiredScope', 'AllowableClockSkewMs'].map(
      (name) => `unsecuredValidator${name}`,
    ),
    ...TLS_CLIENT_SETTINGS,
  ],
};
/** Kerberos options that many examples carry. These modules ignore them in Kafka too. */
const HARMLESS = ['serviceName', 'debug'];
const WHOLE_NUMBERS = { unsecuredLoginLifetimeSeconds: /^-?\d+$/, unsecuredValidatorAllowableClockSkewMs: /^\d+$/ };

const moduleOf = (mechanism: string): LoginModule =>
  mechanism === 'PLAIN' ? PLAIN : mechanism === 'OAUTHBEARER' ? OAUTH : SCRAM;

export const moduleName = (mechanism: string): string => moduleOf(mechanism).className.replace(/^.*\./, '');

/** Why the entry cannot be used for the mechanism, or null. The message contains no credential. */
export function jaasProblem(mechanism: string, { module, className = module, options }: JaasConfig): string | null {
  const expected = moduleOf(mechanism);
  if (!isKafkaClass(className, expected.className)) {
    return knownUnsupported(className) ?? `${mechanism} needs ${moduleName(mechanism)} of Apache Kafka`;
  }
  const isKnown = (name: string): boolean =>
    [...expected.options, ...HARMLESS].some((each) =>
      each.endsWith('*') ? name.startsWith(each.slice(0, -1)) : name === each,
    );
  // An option is named by its position, because a misplaced quote can turn part of a password into a name.
  const unknown = [...options.keys()].findIndex((name) => !isKnown(name));
  if (unknown >= 0) {
    const supported = expected.options.filter((each) => !each.startsWith('ssl.')).join(', ');
    return `option ${unknown + 1} is not supported for ${mechanism}. Supported: ${supported}${expected === OAUTH ? ', ssl.*' : ''}`;
  }
  for (const [name, pattern] of Object.entries(WHOLE_NUMBERS)) {
    if (!pattern.test(options.get(name)?.trim() ?? '0')) return `${name} must be a whole number`;
  }
  for (const [name, value] of options) {
    const problem = unsupportedValue(name, value);
    if (problem !== null) return `${name}: ${problem}`;
  }
  return tlsProblem((name) => options.get(name) ?? null);
}
