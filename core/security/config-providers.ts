/**
 * Config providers (KIP-297, KIP-421): replaces `${provider:[path:]key}` in settings with an environment variable, a
 * property of a file, or the content of a file in a directory.
 *
 * Invariant: a placeholder is never used as a password. Kafka keeps a placeholder that it cannot resolve. Here that is
 * an error. A resolved value is not scanned for placeholders again, and no error contains one.
 */
import { type Environment, requireEnvironment } from '../ports/environment.ts';
import { parseJavaProperties } from '../support/java-properties.ts';
import { compileJavaRegex } from './java-regex.ts';
import { isSecretSetting, isSecuritySetting, type SettingProblem } from './setting-support.ts';

interface ResolvedSettings {
  /** Settings with a problem are left out. */
  readonly values: Map<string, string>;
  readonly problems: readonly SettingProblem[];
}

type Provider = (path: string, key: string) => string;

interface ProviderClass {
  readonly parameter: string;
  create(environment: Environment, parameter: string | undefined): Provider;
}

const PROVIDERS = 'config.providers';
const PACKAGE = 'org.apache.kafka.common.config.provider.';
const CLASSES: ReadonlyMap<string, ProviderClass> = new Map([
  [`${PACKAGE}EnvVarConfigProvider`, { parameter: 'allowlist.pattern', create: envProvider }],
  [`${PACKAGE}FileConfigProvider`, { parameter: 'allowed.paths', create: fileProvider }],
  [`${PACKAGE}DirectoryConfigProvider`, { parameter: 'allowed.paths', create: directoryProvider }],
]);
const PLACEHOLDER = /\$\{([^}:]*):(?:([^}:]*):)?([^}]*)\}/g;
/** Left behind by a template that was not expanded. */
const SHELL_VARIABLE = /\$\{[A-Za-z_][\w.-]*\}/;

export const isProviderSetting = (name: string): boolean => name === PROVIDERS || name.startsWith(`${PROVIDERS}.`);
export const hasPlaceholder = (value: string): boolean => value.search(PLACEHOLDER) >= 0;

/** Resolves all settings with the providers that the settings themselves declare. */
export function resolveSettings(settings: ReadonlyMap<string, string>, environment?: Environment): ResolvedSettings {
  const problems: SettingProblem[] = [];
  const providers = providersOf(settings, environment, problems);
  const values = new Map<string, string>();
  for (const [setting, value] of settings) {
    try {
      const isLiteral = isProviderSetting(setting) || !value.includes('${');
      values.set(setting, isLiteral ? value : resolveValue(setting, value, providers));
    } catch (error) {
      problems.push({ setting, problem: (error as Error).message });
    }
  }
  return { values, problems };
}

function resolveValue(setting: string, value: string, providers: ReadonlyMap<string, Provider | null>): string {
  if (isSecretSetting(setting) && SHELL_VARIABLE.test(value)) {
    throw new Error(`it contains an unexpanded variable. Use a config provider, as in \${env:NAME}`);
  }
  const resolved = value.replace(PLACEHOLDER, (text, name: string, path: string | undefined, key: string) => {
    const provider = providers.get(name);
    if (provider === undefined) {
      if (!isSecuritySetting(setting)) return text;
      throw new Error(`it contains a \${…} placeholder whose provider is not listed in ${PROVIDERS}`);
    }
    try {
      if (provider === null) throw new Error(`the provider ${name} is not configured correctly`);
      return provider(path ?? '', key);
    } catch (error) {
      throw new Error(`cannot resolve ${text}: ${(error as Error).message}`);
    }
  });
  // Kafka trims every value. A file with a secret usually ends with a newline.
  return resolved.trim();
}

/** Null: declared, but unusable. */
function providersOf(
  settings: ReadonlyMap<string, string>,
  environment: Environment | undefined,
  problems: SettingProblem[],
): Map<string, Provider | null> {
  const providers = new Map<string, Provider | null>();
  for (const name of (settings.get(PROVIDERS) ?? '').split(',').map((each) => each.trim())) {
    if (name === '') continue;
    const prefix = `${PROVIDERS}.${name}.`;
    let setting = `${prefix}class`;
    try {
      const found = CLASSES.get(settings.get(setting)?.trim() ?? '');
      if (found === undefined) throw new Error(`it must be one of ${[...CLASSES.keys()].join(', ')}`);
      const parameter = `${prefix}param.${found.parameter}`;
      // A misspelled restriction would allow everything.
      const unknown = [...settings.keys()].find(
        (key) => key.startsWith(prefix) && key !== setting && key !== parameter,
      );
      setting = unknown ?? parameter;
      if (unknown !== undefined) throw new Error(`the only parameter of this provider is ${parameter}`);
      if (!settings.has(parameter)) setting = PROVIDERS;
      providers.set(
        name,
        found.create(requireEnvironment(environment, 'this provider'), settings.get(parameter)?.trim()),
      );
    } catch (error) {
      providers.set(name, null);
      problems.push({ setting, problem: (error as Error).message });
    }
  }
  return providers;
}

function envProvider(environment: Environment, pattern: string | undefined): Provider {
  const allowed = pattern === undefined ? null : compileJavaRegex(pattern).whole;
  return (path, key) => {
    if (path !== '') throw new Error('the environment provider does not take a path');
    if (allowed?.test(key) === false) throw new Error(`${key} does not match allowlist.pattern`);
    const value = environment.variable(key);
    if (value === null) throw new Error(`the environment variable ${key} is not set`);
    return value;
  };
}

function fileProvider(environment: Environment, allowedPaths: string | undefined): Provider {
  const locate = pathGuard(environment, allowedPaths);
  return (path, key) => {
    const [file, property] = locate(path, key);
    const value = parseJavaProperties(environment.readText(file)).get(property);
    if (value === undefined) throw new Error(`${file} has no property ${property}`);
    return value;
  };
}

function directoryProvider(environment: Environment, allowedPaths: string | undefined): Provider {
  const locate = pathGuard(environment, allowedPaths);
  return (path, key) => {
    const [directory, name] = locate(path, key);
    if (/[/\\]/.test(name)) throw new Error('the key must be the name of a file in the directory');
    return environment.readText(`${directory}/${name}`);
  };
}

/** Checks the path of a placeholder against `allowed.paths`, and returns the path and key to read. */
function pathGuard(environment: Environment, allowedPaths = ''): (path: string, key: string) => [string, string] {
  const roots = (allowedPaths === '' ? [] : allowedPaths.split(',')).map((each) => {
    const components = environment.pathComponents(each.trim());
    if (components === null) throw new Error(`${each} is not an absolute path`);
    if (!environment.exists(each.trim())) throw new Error(`${each} does not exist`);
    return components;
  });
  return (path, key) => {
    // In ${file:C:/secrets:key} the first colon belongs to the drive letter.
    const [, tail, rest] = (/^[A-Za-z]$/.test(path) ? /^([/\\][^:]*):(.*)$/s.exec(key) : null) ?? [];
    const [file, name] = tail === undefined ? [path, key] : [`${path}:${tail}`, rest!];
    if (file === '') throw new Error('the placeholder needs a path between the provider and the key');
    if (roots.length === 0) return [file, name];
    const components = environment.pathComponents(file);
    if (components === null || !roots.some((root) => root.every((each, index) => components[index] === each))) {
      throw new Error(`${file} is not within allowed.paths`);
    }
    // The normalized path is read, because `link/..` could lead somewhere else than the path that was checked.
    return [`${/^[/\\]*/.exec(file)![0]}${components.join('/')}`, name];
  };
}
