/**
 * Turns the client's security settings into a TLS network and a SASL login.
 *
 * Invariant: no error contains a password, a key or a JAAS entry.
 */
import { type Network, secured } from '../ports/network.ts';
import type { TlsSettings } from '../ports/tls.ts';
import type { LinkPorts } from '../rpc/link.ts';
import { loginOf, MECHANISMS } from '../security/login-settings.ts';
import type { SaslLogin } from '../security/sasl-login.ts';
import { type SettingsLookup, tlsProblem, tlsSettingsOf } from '../security/tls-settings.ts';
import { resolveClientSettings, type SecurityConfig, securitySettings } from './security-settings.ts';
import { ConfigError, parseSettings } from './settings.ts';

/** librdkafka's name for a setting of Kafka. If both are set, Kafka's applies. */
const ALIASES: Readonly<Record<string, keyof SecurityConfig>> = {
  'sasl.mechanism': 'sasl.mechanisms',
  'sasl.oauthbearer.client.credentials.client.id': 'sasl.oauthbearer.client.id',
  'sasl.oauthbearer.client.credentials.client.secret': 'sasl.oauthbearer.client.secret',
  'ssl.keystore.location': 'ssl.certificate.location',
  'ssl.keystore.certificate.chain': 'ssl.certificate.pem',
  'ssl.keystore.key': 'ssl.key.pem',
  'ssl.truststore.location': 'ssl.ca.location',
  'ssl.truststore.certificates': 'ssl.ca.pem',
};
/** librdkafka's value for the CA certificates of the system. */
const PROBE = 'probe';

/** Looks up the settings by Kafka's names. */
function securityLookup(config: SecurityConfig): SettingsLookup {
  return (name) => {
    const alias = ALIASES[name];
    const value: unknown = config[name as keyof SecurityConfig] ?? (alias === undefined ? null : config[alias]);
    return value === null || (value === PROBE && name === 'ssl.truststore.location') ? null : String(value);
  };
}

/** @throws ConfigError */
function clientTlsSettings(config: SecurityConfig): TlsSettings {
  const lookup = securityLookup(config);
  const hasKey = (config['ssl.key.location'] ?? config['ssl.key.pem']) !== null;
  const hasCertificate = (lookup('ssl.keystore.location') ?? lookup('ssl.keystore.certificate.chain')) !== null;
  if (hasKey && !hasCertificate) {
    throw new ConfigError('ssl.certificate.location', 'ssl.certificate.location: required with a private key');
  }
  // librdkafka can combine a file with inline PEM, which Kafka's rules forbid.
  const isKeystore = (name: string): boolean => hasKey && name.startsWith('ssl.keystore.');
  const problem = tlsProblem((name) => (isKeystore(name) ? null : lookup(name)));
  if (problem !== null) throw new ConfigError('security.protocol', problem);
  return tlsSettingsOf(lookup);
}

/** librdkafka's OIDC settings for which Kafka has JAAS options. */
function jaasOptionsOf(config: SecurityConfig): Map<string, string> {
  const options = new Map<string, string>();
  for (const pair of config['sasl.oauthbearer.extensions']) {
    const [name, ...value] = pair.split('=');
    options.set(`extension_${name}`, value.join('='));
  }
  const [location, pem] = [config['https.ca.location'], config['https.ca.pem']];
  if (location !== null && location !== PROBE) options.set('ssl.truststore.location', location);
  if (pem !== null) options.set('ssl.truststore.certificates', pem);
  return options;
}

/**
 * The network and the login for connections to brokers.
 *
 * @throws ConfigError
 */
export function securityOf(
  config: SecurityConfig,
  ports: LinkPorts,
): { readonly network: Network; readonly login: SaslLogin | undefined } {
  const protocol = config['security.protocol'];
  let { network } = ports;
  if (protocol === 'SSL' || protocol === 'SASL_SSL') {
    const settings = clientTlsSettings(config);
    network = secured(network, { settings: () => settings });
  }
  if (protocol === 'PLAINTEXT' || protocol === 'SSL') return { network, login: undefined };
  const lookup = securityLookup(config);
  const name = lookup('sasl.mechanism');
  if (name === null) {
    throw new ConfigError(
      'sasl.mechanism',
      `sasl.mechanism: required for ${protocol}, because Kafka's default, Kerberos (GSSAPI), is not supported; expected one of ${MECHANISMS.join(', ')}`,
    );
  }
  const parsed = loginOf(lookup, name, ports, jaasOptionsOf(config));
  if (!parsed.ok) throw new ConfigError(parsed.setting, `${parsed.setting}: ${parsed.problem}`);
  return { network, login: parsed.login };
}

/**
 * Whether a client with these settings proves an identity, with SASL or a TLS client key. A server that acts through
 * such a client must serve only the user who started it.
 *
 * @param input Client settings with their placeholders resolved.
 */
export function hasCredentials(input: Readonly<Record<string, unknown>>): boolean {
  const own = Object.entries(input).filter(([name]) => Object.hasOwn(securitySettings, name));
  const config = parseSettings(securitySettings, Object.fromEntries(own));
  const protocol = config['security.protocol'];
  return protocol === 'SSL' ? clientTlsSettings(config).keystore !== null : protocol !== 'PLAINTEXT';
}

/**
 * Ports whose connections use TLS and SASL, for code that has no security settings.
 *
 * @throws ConfigError
 */
export function securedPorts<P extends LinkPorts>(
  ports: P,
  input: Readonly<Record<string, unknown>>,
): P & { readonly hasCredentials?: boolean } {
  const resolved = resolveClientSettings(input, ports.environment);
  const { network, login } = securityOf(parseSettings(securitySettings, resolved), ports);
  if (network === ports.network && login === undefined) return ports;
  return { ...ports, network, login, hasCredentials: hasCredentials(resolved) };
}
