import { resolve } from 'node:path';
import { securedPorts } from '../../client/client-security.ts';
import { isClientSecuritySetting, resolveClientSettings } from '../../client/security-settings.ts';
import { ConfigError } from '../../client/settings.ts';
import { realEnvironment } from '../../ports/real/environment.ts';
import { type RealPorts, realPorts } from '../../ports/real/ports.ts';
import { isProviderSetting } from '../../security/config-providers.ts';
import { UsageError } from '../../support/usage-error.ts';
import { readCommandConfig } from './command-config.ts';

/**
 * Lets labs and benchmarks connect to a secured cluster. The returned ports apply TLS and SASL, so callers need no
 * security code.
 *
 * The settings come from the `--command-config` file. Its path is also stored in the environment, which worker threads
 * and child processes inherit.
 */
const COMMAND_CONFIG = 'MQLAB_COMMAND_CONFIG';

/** The security settings of the file, with their placeholders resolved. Throws UsageError or ConfigError. */
export function commandSecurity(path = process.env[COMMAND_CONFIG]): Readonly<Record<string, string>> {
  return resolveClientSettings(unresolvedSecurity(path), realEnvironment());
}

/** Throws ConfigError. */
export function commandPorts(path = process.env[COMMAND_CONFIG]): RealPorts & { readonly hasCredentials?: boolean } {
  return securedPorts(realPorts(), unresolvedSecurity(path));
}

function unresolvedSecurity(path: string | undefined): Record<string, string> {
  if (path === undefined || path === '') return {};
  const all = [...readCommandConfig(path)];
  return Object.fromEntries(all.filter(([name]) => isClientSecuritySetting(name) || isProviderSetting(name)));
}

/** Validates the file and applies it to this process and its children. */
export function useCommandConfig(path: string): void {
  process.env[COMMAND_CONFIG] = checkedCommandConfig(path);
}

/** Returns the absolute path of the file. Throws UsageError if the file is invalid. */
export function checkedCommandConfig(path: string): string {
  try {
    commandPorts(path);
    return resolve(path);
  } catch (error) {
    throw error instanceof ConfigError ? new UsageError(`--command-config ${path}: ${error.message}`) : error;
  }
}
