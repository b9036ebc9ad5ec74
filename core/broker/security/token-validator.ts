/** The OAUTHBEARER validator of one listener. Every setting is looked up with the listener and mechanism prefixes. */
import type { Ports } from '../../ports/ports.ts';
import { parseJaas } from '../../security/jaas.ts';
import { type SettingsLookup, tlsSettingsOf } from '../../security/tls-settings.ts';
import { isUnsecuredValidator, JWKS_ENDPOINT } from '../config/security-settings.ts';
import { checkClaims, checkSignature, hasKeyFor, parseToken, TokenError, type TokenRules } from './jwt.ts';
import { KeySetSource } from './key-set-source.ts';
import type { ValidateToken } from './token-server.ts';

export class TokenValidators {
  private readonly ports: Ports;
  private readonly onLog: (message: string) => void;
  /** Kept while the settings of the endpoint stay the same. */
  private keys: { readonly settings: string; readonly source: KeySetSource } | null = null;

  constructor(ports: Ports, onLog: (message: string) => void) {
    this.ports = ports;
    this.onLog = onLog;
  }

  validator(lookup: SettingsLookup): ValidateToken {
    const jaas = parseJaas(lookup('sasl.jaas.config') ?? '');
    const option: SettingsLookup = (name) => (jaas.ok ? (jaas.config.options.get(name) ?? null) : null);
    const rules = isUnsecuredValidator(lookup) ? unsecuredRules(lookup, option) : rulesOf(lookup);
    return async (text) => {
      const token = parseToken(text);
      if (rules.unsecured === undefined) {
        await checkSignature(token, await this.keySource(lookup, option).current((keys) => hasKeyFor(token, keys)));
      } else if (token.algorithm !== 'none') {
        throw new TokenError('it is signed, and this listener accepts only unsecured tokens');
      }
      return checkClaims(token, rules, this.ports.clock.now());
    };
  }

  private keySource(lookup: SettingsLookup, option: SettingsLookup): KeySetSource {
    // As in Kafka, the endpoint is verified with the ssl.* options of the JAAS entry, not with the listener's stores.
    const tls = tlsSettingsOf(option);
    const options = {
      url: lookup(JWKS_ENDPOINT) ?? '',
      refreshMs: Number(lookup('sasl.oauthbearer.jwks.endpoint.refresh.ms')),
      backoffMs: Number(lookup('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms')),
      backoffMsMax: Number(lookup('sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms')),
    };
    const settings = JSON.stringify([options, tls]);
    if (this.keys?.settings !== settings) {
      this.keys = {
        settings,
        source: new KeySetSource(this.ports, { ...options, tls: () => tls, onProblem: this.onLog }),
      };
    }
    return this.keys.source;
  }
}

function rulesOf(lookup: SettingsLookup): TokenRules {
  const audiences = (lookup('sasl.oauthbearer.expected.audience') ?? '').split(',').map((each) => each.trim());
  return {
    subjectClaim: lookup('sasl.oauthbearer.sub.claim.name') || 'sub',
    scopeClaim: lookup('sasl.oauthbearer.scope.claim.name') || 'scope',
    audiences: audiences.filter((each) => each !== ''),
    issuer: lookup('sasl.oauthbearer.expected.issuer') || null,
    clockSkewMs: Number(lookup('sasl.oauthbearer.clock.skew.seconds') ?? 0) * 1000,
  };
}

/** The JAAS options of Kafka's unsecured validator override the settings. */
function unsecuredRules(lookup: SettingsLookup, option: SettingsLookup): TokenRules {
  const rules = rulesOf(lookup);
  const own = (name: string): string | null => option(`unsecuredValidator${name}`)?.trim() || null;
  return {
    ...rules,
    subjectClaim: own('PrincipalClaimName') ?? rules.subjectClaim,
    scopeClaim: own('ScopeClaimName') ?? rules.scopeClaim ?? 'scope',
    clockSkewMs: Number(own('AllowableClockSkewMs') ?? rules.clockSkewMs),
    unsecured: { requiredScopes: own('RequiredScope')?.split(/ +/) ?? [] },
  };
}
