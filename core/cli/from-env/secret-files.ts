/** The TLS variables of the Apache and Confluent images, which name files in the container's secrets directory. */
import { resolve } from 'node:path';
import { listenersWithTls } from './secure-listeners.ts';
import { readSecret, type Settings, type Variables } from './variables.ts';

const SECRETS = '/etc/kafka/secrets';
const SETTINGS: ReadonlyMap<string, string> = new Map([
  ['KAFKA_SSL_KEYSTORE_FILENAME', 'ssl.keystore.location'],
  ['KAFKA_SSL_KEYSTORE_CREDENTIALS', 'ssl.keystore.password'],
  ['KAFKA_SSL_KEY_CREDENTIALS', 'ssl.key.password'],
  ['KAFKA_SSL_TRUSTSTORE_FILENAME', 'ssl.truststore.location'],
  ['KAFKA_SSL_TRUSTSTORE_CREDENTIALS', 'ssl.truststore.password'],
]);

/** Returns the path in each of these variables that is set. An absolute path is used as it is. */
export function takeSecretFiles(variables: Variables): ReadonlyMap<string, string> {
  const paths = new Map<string, string>();
  for (const variable of SETTINGS.keys()) {
    const value = variables.take(variable);
    if (value !== undefined) paths.set(variable, resolve(SECRETS, value));
  }
  return paths;
}

export function addSecretFiles(settings: Settings, paths: ReadonlyMap<string, string>, warnings: string[]): void {
  for (const [variable, path] of paths) {
    const name = SETTINGS.get(variable)!;
    if (listenersWithTls(settings).length === 0) warnings.push(`${variable} has no effect: no listener uses TLS`);
    else if (!settings.has(name)) settings.set(name, name.endsWith('.location') ? path : readSecret(variable, path));
  }
}
