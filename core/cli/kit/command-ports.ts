import { resolve } from 'node:path';
import { securedPorts } from '../../client/client-security.ts';
import { isClientSecuritySetting, resolveClientSettings } from '../../client/security-settings.ts';
import { ConfigError } from '../../client/settings.ts';
import { realEnvironment } from '../../ports/real/environment.ts';
import { type RealPorts, realPorts } from '../../ports/real/ports.ts';
import { isProviderSetting } from '../../security/config-providers.ts';
import { readCommandConfig } from './command-config.ts';
import { UsageError } from './usage-error.ts';

/**
 * How labs and benchmarks reach a cluster that wants to know who they are: by real ports that log in, so that no code of theirs has to say so.
 *
 * The file is that of `--command-config`. Who is not told its name finds it in the environment, which the threads and processes of a benchmark inherit.
 */
const COMMAND_CONFIG = 'MQLAB_COMMAND_CONFIG';

/** The security settings of the file, with their placeholders resolved. Throws UsageError or ConfigError. */
export function commandSecurity(path = process.env[COMMAND_CONFIG]): Readonly<Record<string, string>> {
  return resolveClientSettings(unresolvedSecurity(path), realEnvironment());
}

/** Throws ConfigError. */
export function commandPorts(path = process.env[COMMAND_CONFIG]): RealPorts {
  return securedPorts(realPorts(), unresolvedSecurity(path));
}

function unresolvedSecurity(path: string | undefined): Record<string, string> {
  if (path === undefined || path === '') return {};
  const all = [...readCommandConfig(path)];
  return Object.fromEntries(all.filter(([name]) => isClientSecuritySetting(name) || isProviderSetting(name)));
}

/** For this run and all that it starts. What is wrong with the file is told now. */
export function useCommandConfig(path: string): void {
  process.env[COMMAND_CONFIG] = checkedCommandConfig(path);
}

/** The file's whole name. Throws UsageError for what is wrong with it. */
export function checkedCommandConfig(path: string): string {
  try {
    commandPorts(path);
    return resolve(path);
  } catch (error) {
    throw error instanceof ConfigError ? new UsageError(`--command-config ${path}: ${error.message}`) : error;
  }
}
