import { ConfigError } from '../../client/settings.ts';
import { realEnvironment } from '../../ports/real/environment.ts';
import { isProviderSetting, resolveSettings } from '../../security/config-providers.ts';
import { isSecuritySetting } from '../../security/setting-support.ts';
import { readProperties } from './text-file.ts';

/** Reads a `--command-config` file. Kafka trims every value. */
export function readCommandConfig(path: string): Map<string, string> {
  return new Map([...readProperties('--command-config', path)].map(([name, value]) => [name, value.trim()]));
}

/**
 * Resolves the settings that a command reads itself, such as `bootstrap.servers` and `group.id`. Security settings
 * keep their placeholders for the client, so that a secret is resolved only once.
 *
 * @throws ConfigError
 */
export function resolveForCommand(settings: Readonly<Record<string, string>>): Record<string, string> {
  const { values, problems } = resolveSettings(new Map(Object.entries(settings)), realEnvironment());
  const [first] = problems;
  if (first !== undefined) throw new ConfigError(first.setting, `${first.setting}: ${first.problem}`);
  const isKept = (name: string): boolean => isSecuritySetting(name) || isProviderSetting(name);
  return Object.fromEntries([...values].map(([name, value]) => [name, isKept(name) ? settings[name]! : value]));
}
