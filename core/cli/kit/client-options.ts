import type { Admin } from '../../client/admin/admin.ts';
import { addressOf, clientsThatKnow } from '../../client/client-config.ts';
import { isClientSecuritySetting } from '../../client/security-settings.ts';
import { isProviderSetting } from '../../security/config-providers.ts';
import { readCommandConfig, resolveForCommand } from './command-config.ts';
import { type Flag, flag } from './flags.ts';
import { note } from './output.ts';
import { tellIfUnreachable } from './unreachable.ts';
import { UsageError } from './usage-error.ts';

/** What the commands that are clients have in common: the flags of Kafka's console tools, and how they become settings. */
export interface ClientFlags {
  readonly bootstrapServer?: string;
  readonly commandConfig?: string;
}

export function serverFlags(): Flag[] {
  return [
    flag('--bootstrap-server <servers>', 'HOST:PORT, several with commas'),
    flag('--command-config <file>', 'a properties file with settings of the client'),
  ];
}

export const jsonFlag = (each: string): Flag => flag('--json', `print a JSON object for each ${each}`);

/** The servers of `--bootstrap-server`; a UsageError where one is none. */
export function bootstrapServers(value: string | undefined): string {
  if (value === undefined) throw new UsageError('--bootstrap-server is needed: HOST:PORT, several with commas');
  for (const server of value.split(',')) {
    try {
      addressOf(server.trim());
    } catch {
      throw new UsageError(`--bootstrap-server ${value}: allowed is HOST:PORT, several with commas`);
    }
  }
  return value;
}

type ClientKind = 'producer' | 'consumer' | 'admin';

/**
 * The settings of a client: those of the file, over them those of single flags. A file may serve several clients: what only another one has is passed over;
 * what none knows is told, as Kafka's tools do.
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
      const clients = clientsThatKnow(name);
      // An unknown security setting is passed on too, so that the client rejects it.
      if (clients.includes(kind) || isClientSecuritySetting(name) || isProviderSetting(name)) settings[name] = value;
      else if (clients.length === 0) unknown.push(name);
    }
    if (unknown.length > 0) note(`--command-config ${flags.commandConfig}: no effect here: ${unknown.join(', ')}`);
  }
  if (flags.bootstrapServer !== undefined) delete settings['bootstrap.servers'];
  const resolved = resolveForCommand({ ...settings, ...single });
  const servers = flags.bootstrapServer ?? resolved['bootstrap.servers'] ?? fallbackServer;
  return { ...resolved, 'bootstrap.servers': bootstrapServers(servers) };
}

/** Runs `action` with an admin, which is closed behind it. */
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
  const stopWatch = tellIfUnreachable(settings['bootstrap.servers']);
  try {
    return await action(admin);
  } finally {
    stopWatch();
    await admin.close();
  }
}

/** `key=value` pairs of a flag. With `allowed`, only these keys. */
export function properties(
  name: string,
  pairs: readonly string[],
  allowed?: readonly string[],
): Record<string, string> {
  const result: Record<string, string> = {};
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    if (at <= 0) throw new UsageError(`${name} ${pair}: allowed is NAME=VALUE`);
    const key = pair.slice(0, at);
    if (allowed !== undefined && !allowed.includes(key)) {
      throw new UsageError(`${name} ${pair}: allowed names are ${allowed.join(', ')}`);
    }
    result[key] = pair.slice(at + 1);
  }
  return result;
}

export function flagProperty(name: string, values: Record<string, string>, key: string, fallback: boolean): boolean {
  const value = values[key];
  if (value === undefined) return fallback;
  if (/^(true|false)$/i.test(value.trim())) return value.trim().toLowerCase() === 'true';
  throw new UsageError(`${name} ${key}=${value}: allowed are true and false`);
}

/** `\t` and `\n` written out, as a shell passes them on. */
export function unescaped(text: string): string {
  return text.replace(/\\([tnr0\\])/g, (_, letter: keyof typeof ESCAPES) => ESCAPES[letter]!);
}

const ESCAPES = { t: '\t', n: '\n', r: '\r', 0: '\0', '\\': '\\' } as const;

/** For commander: gathers a flag that may be given many times. */
export function collect(value: string, previous: readonly string[]): string[] {
  return [...previous, value];
}
