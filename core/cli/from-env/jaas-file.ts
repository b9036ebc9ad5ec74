/**
 * Turns the JAAS file of `-Djava.security.auth.login.config` into `sasl.jaas.config` settings.
 *
 * As in Kafka, a listener uses its own settings, else the section `<listener>.KafkaServer`, else `KafkaServer`. Other
 * sections belong to clients and to ZooKeeper.
 */
import { existsSync } from 'node:fs';
import { jaasName, mechanismsOf } from '../../broker/config/security-settings.ts';
import { ConfigValues } from '../../broker/config/values.ts';
import { type JaasConfig, jaasText, parseJaasFile } from '../../security/jaas.ts';
import { moduleName } from '../../security/jaas-options.ts';
import { isMechanism } from '../../security/login-settings.ts';
import { UsageError } from '../../support/usage-error.ts';
import { readText } from '../kit/text-file.ts';
import { listenersWithSasl, requireSaslListener } from './secure-listeners.ts';
import type { Settings } from './variables.ts';

const OPTION = /-Djava\.security\.auth\.login\.config==?(?:"([^"]+)"|'([^']+)'|([^\s"']+))/g;
const SECTION = 'KafkaServer';

/** Returns whether `javaOptions` name a file with a section for the broker. `variable` is their source, for messages. */
export function addJaasFile(settings: Settings, javaOptions: string, variable: string): boolean {
  const path = [...javaOptions.matchAll(OPTION)].at(-1)?.slice(1).find(Boolean);
  const listeners = listenersWithSasl(settings);
  // Without a SASL listener, the file usually holds only the credentials for ZooKeeper.
  if (path === undefined || (listeners.length === 0 && !existsSync(path))) return false;
  const source = `the JAAS file in ${variable},`;
  const parsed = parseJaasFile(readText(source, path, 'credentials'));
  if (!parsed.ok) throw new UsageError(`${source} ${path}: ${parsed.problem}`);
  const { sections } = parsed;
  if (![...sections.keys()].some((name) => name.endsWith(SECTION))) return false;
  requireSaslListener(settings, `the section ${SECTION} of ${path}`);
  const config = new ConfigValues(settings);
  const ofNodes = ['inter.broker', 'controller'].flatMap((to) => settings.get(`sasl.mechanism.${to}.protocol`) ?? []);
  for (const listener of listeners) {
    const entries = sections.get(`${listener.toLowerCase()}.${SECTION}`) ?? sections.get(SECTION) ?? [];
    for (const mechanism of new Set([...mechanismsOf(config, listener), ...ofNodes])) {
      const name = jaasName(listener, mechanism);
      if (!isMechanism(mechanism) || settings.has(name)) continue;
      const entry = entryFor(mechanism, entries);
      if (entry !== null) settings.set(name, jaasText(entry));
    }
  }
  return true;
}

/**
 * A section may have a login module for each mechanism. If none matches, a third-party module is returned, so that the
 * broker rejects it instead of authenticating in another way.
 */
function entryFor(mechanism: string, entries: readonly JaasConfig[]): JaasConfig | null {
  const own = entries.find(({ module }) => module === moduleName(mechanism));
  if (own !== undefined) return own;
  return entries.find(({ className }) => className?.startsWith('org.apache.kafka.') !== true) ?? null;
}
