/** Converts the settings of `--command-config` for third-party clients: PEM certificates, and SASL with a password. */
import { commandSecurity } from '@mqlab/core/cli/kit/command-ports.ts';
import { clientTlsSettings, type SecurityConfig, securitySettings } from '@mqlab/core/client/client-security.ts';
import { parseSettings } from '@mqlab/core/client/settings.ts';
import { clientOptions } from '@mqlab/core/ports/real/tls/contexts.ts';
import { parseJaas } from '@mqlab/core/security/jaas.ts';

export interface ForeignSecurity {
  /** Options of `tls.connect`. */
  readonly tls?: Partial<ReturnType<typeof clientOptions>>;
  readonly login?: { readonly mechanism: string; readonly username: string; readonly password: string };
}

const WITH_PASSWORD = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'];

/** @throws If the SASL mechanism is not supported with these clients. */
export function foreignSecurity(settings: Readonly<Record<string, string>> = commandSecurity()): ForeignSecurity {
  const config = parseSettings(securitySettings, settings);
  const protocol = config['security.protocol'];
  return {
    ...(protocol.endsWith('SSL') ? { tls: tlsOf(config) } : {}),
    ...(protocol.startsWith('SASL') ? { login: loginOf(config) } : {}),
  };
}

function tlsOf(config: SecurityConfig): NonNullable<ForeignSecurity['tls']> {
  const { minVersion, maxVersion, ...options } = clientOptions(clientTlsSettings(config));
  // Without a restriction, Node's defaults are the same versions.
  return minVersion === maxVersion && minVersion !== undefined ? { ...options, minVersion, maxVersion } : options;
}

function loginOf(config: SecurityConfig): NonNullable<ForeignSecurity['login']> {
  const mechanism = config['sasl.mechanism'] ?? config['sasl.mechanisms'] ?? '';
  const jaas = parseJaas(config['sasl.jaas.config'] ?? '');
  const option = (name: string): string | undefined => (jaas.ok ? jaas.config.options.get(name) : undefined);
  const username = option('username') ?? config['sasl.username'] ?? undefined;
  const password = option('password') ?? config['sasl.password'] ?? undefined;
  if (option('tokenauth')?.toLowerCase() === 'true') {
    throw new Error('Delegation tokens are not supported with the kafkajs and @platformatic/kafka drivers');
  }
  if (!WITH_PASSWORD.includes(mechanism) || username === undefined || password === undefined) {
    throw new Error(
      `The kafkajs and @platformatic/kafka drivers support only SASL with a user name and password: ${WITH_PASSWORD.join(', ')}`,
    );
  }
  return { mechanism, username, password };
}
