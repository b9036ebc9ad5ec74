import type { Admin } from '../../client/admin/admin.ts';
import { addressOf, CLIENT_SETTINGS, clientTypesWithSetting, withoutEffect } from '../../client/client-config.ts';
import { isClientSecuritySetting } from '../../client/security-settings.ts';
import { isProviderSetting } from '../../security/config-providers.ts';
import { nearestName } from '../../support/spelling.ts';
import { UsageError } from '../../support/usage-error.ts';
import { readCommandConfig, resolveForCommand } from './command-config.ts';
import { type Flag, flag } from './flags.ts';
import { note } from './output.ts';
import { checkSettingFiles } from './setting-files.ts';
import { warnIfUnreachable } from './unreachable.ts';

/** The connection flags that all client commands share, and their conversion to client settings. */
export interface ClientFlags {
  readonly bootstrapServer?: string;
  readonly commandConfig?: string;
  /** `commandConfig` is a node's file, so settings that no client knows are skipped. */
  readonly isNodeConfig?: boolean;
}

export function serverFlags(): Flag[] {
  return [
    flag('--bootstrap-server <servers>', 'Comma-separated HOST:PORT addresses of brokers'),
    flag('--command-config <file>', 'Properties file with client settings, such as those for TLS and SASL'),
  ];
}

export const jsonFlag = (each: string): Flag => flag('--json', `Print one JSON object per ${each}`);

/** Validates `--bootstrap-server`. Throws UsageError if it is missing or invalid. */
export function bootstrapServers(value: string | undefined): string {
  if (value === undefined) throw new UsageError('--bootstrap-server is required: comma-separated HOST:PORT addresses');
  for (const server of value.split(',')) {
    try {
      addressOf(server.trim());
    } catch {
      throw new UsageError(`--bootstrap-server ${value}: expected comma-separated HOST:PORT addresses`);
    }
  }
  return value;
}

type ClientKind = 'producer' | 'consumer' | 'admin';

/**
 * Builds client settings from `--command-config`, overridden by individual flags. One file can serve several client
 * types, so settings of other types are skipped. Unknown settings cause a warning, as in Kafka's tools, but a likely
 * typo in a flag is passed on for the client to reject.
 */
export function clientSettings(
  kind: ClientKind,
  flags: ClientFlags,
  single: Readonly<Record<string, string>> = {},
  fallbackServer?: string,
): Record<string, string> & { 'bootstrap.servers': string } {
  const settings: Record<string, string> = {};
  if (flags.commandConfig !== undefined) {
    const unknown: string[] = [];
    for (const [name, value] of readCommandConfig(flags.commandConfig)) {
      const clients = clientTypesWithSetting(name);
      if (flags.isNodeConfig && clients.length === 0 && !isProviderSetting(name)) continue;
      // An unknown security setting is passed on too, so that the client rejects it.
      if (clients.includes(kind) || isClientSecuritySetting(name) || isProviderSetting(name)) settings[name] = value;
      else if (clients.length === 0) unknown.push(name);
    }
    if (unknown.length > 0)
      note(`--command-config ${flags.commandConfig}: ignoring unknown settings: ${unknown.join(', ')}`);
  }
  if (flags.bootstrapServer !== undefined) delete settings['bootstrap.servers'];
  const own = Object.keys(CLIENT_SETTINGS[kind]);
  for (const [name, value] of Object.entries(single)) {
    const isTypo = clientTypesWithSetting(name).length === 0 && nearestName(name, own) !== null;
    const isAccepted = own.includes(name) || withoutEffect({ [name]: value }).length > 0;
    if (isAccepted || isTypo || isClientSecuritySetting(name) || isProviderSetting(name)) settings[name] = value;
    else note(`ignoring ${name}, which is not a setting of the ${kind}`);
  }
  const resolved = resolveForCommand(settings);
  const servers = flags.bootstrapServer ?? resolved['bootstrap.servers'] ?? fallbackServer;
  return { ...resolved, 'bootstrap.servers': bootstrapServers(servers) };
}

/** Runs `action` with an admin client, then closes the client. */
export async function withAdmin<T>(
  name: string,
  flags: ClientFlags,
  action: (admin: Admin) => Promise<T>,
  { fallbackServer, timeoutMs }: { readonly fallbackServer?: string; readonly timeoutMs?: number } = {},
): Promise<T> {
  const single: Record<string, string> = timeoutMs === undefined ? {} : { 'default.api.timeout.ms': String(timeoutMs) };
  const settings = clientSettings('admin', flags, single, fallbackServer);
  const { Admin: AdminClass } = await import('../../client/admin/admin.ts');
  const { realPorts } = await import('../../ports/real/ports.ts');
  const admin = new AdminClass(realPorts(), { 'client.id': `mqlab-${name}`, ...settings });
  const stopWatch = warnIfUnreachable(settings['bootstrap.servers']);
  try {
    return await action(admin);
  } finally {
    stopWatch();
    await admin.close();
  }
}

/**
 * Parses the `key=value` pairs of a flag. If `allowed` is given, other keys are ignored with a warning, because Kafka's
 * tools ignore them. A likely typo is rejected.
 */
export function properties(
  name: string,
  pairs: readonly string[],
  allowed?: readonly string[],
): Record<string, string> {
  const result: Record<string, string> = {};
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    if (at <= 0) throw new UsageError(`${name} ${pair}: expected NAME=VALUE`);
    const key = pair.slice(0, at);
    if (allowed === undefined || allowed.includes(key)) result[key] = pair.slice(at + 1);
    else if (nearestName(key, allowed) === null) note(`${name}: ignoring the unknown name ${key}`);
    else throw new UsageError(`${name} ${pair}: unknown name; expected one of ${allowed.join(', ')}`);
  }
  checkSettingFiles(Object.entries(result));
  return result;
}

export function flagProperty(name: string, values: Record<string, string>, key: string, fallback: boolean): boolean {
  const value = values[key];
  if (value === undefined) return fallback;
  if (/^(true|false)$/i.test(value.trim())) return value.trim().toLowerCase() === 'true';
  throw new UsageError(`${name} ${key}=${value}: expected true or false`);
}

/** Replaces escapes such as `\t` and `\n`, which a shell passes on literally. */
export function unescaped(text: string): string {
  return text.replace(/\\([tnr0\\])/g, (_, letter: keyof typeof ESCAPES) => ESCAPES[letter]!);
}

const ESCAPES = { t: '\t', n: '\n', r: '\r', 0: '\0', '\\': '\\' } as const;

/** A commander parser that collects the values of a repeatable flag. */
export function collect(value: string, previous: readonly string[]): string[] {
  return [...previous, value];
}
