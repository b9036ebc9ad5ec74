/** Which listeners need credentials, in settings that are not validated yet. */
import { parseEndPoint } from '../../broker/config/listeners.ts';
import { controllerNamesOf } from '../../broker/config/quorum-config.ts';
import { hasSasl, hasTls, protocolOf, type SecurityProtocol } from '../../broker/config/security-settings.ts';
import { ConfigValues } from '../../broker/config/values.ts';
import { UsageError } from '../../support/usage-error.ts';
import type { Settings } from './variables.ts';

/** The names of the matching listeners. A broker without a controller listener still connects to one. */
export function listenersWith(settings: Settings, matches: (protocol: SecurityProtocol) => boolean): string[] {
  const config = new ConfigValues(settings);
  const own = config.list('listeners').flatMap((text) => parseEndPoint(text)?.name ?? []);
  const ofControllers = settings.has('controller.listener.names') ? controllerNamesOf(config) : [];
  return [...new Set([...own, ...ofControllers])].filter((name) => {
    const protocol = protocolOf(config, name);
    return protocol !== null && matches(protocol);
  });
}

export const listenersWithTls = (settings: Settings): string[] => listenersWith(settings, hasTls);
export const listenersWithSasl = (settings: Settings): string[] => listenersWith(settings, hasSasl);

/** Rejects users that a broker would never authenticate. A controller may share the variables of the brokers. */
export function requireSaslListener(settings: Settings, source: string): void {
  if (listenersWithSasl(settings).length > 0 || settings.get('process.roles')?.trim() === 'controller') return;
  throw new UsageError(
    `${source} defines users, but no listener uses SASL, so the broker would accept every client. ` +
      'Add a SASL_PLAINTEXT or SASL_SSL listener, or remove the users',
  );
}

/** Sets a value that an image supplies. An explicit setting has precedence. */
export function supply(settings: Settings, name: string, value: string | undefined): void {
  if (value !== undefined && !settings.has(name)) settings.set(name, value);
}
