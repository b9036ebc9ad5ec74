/** Prepares the security settings for the Java clients on the agents, and keeps their secrets out of messages. */
import { UsageError } from '@mqlab/core/support/usage-error.ts';

type Settings = Readonly<Record<string, string>>;

/** mqlab's client accepts these names of librdkafka. The Java client would silently ignore them. */
const LIBRDKAFKA: readonly RegExp[] = [
  /^sasl\.(mechanisms|username|password|oauthbearer\.(method|extensions|client\.(id|secret)))$/,
  /^ssl\.(ca|certificate|key)\.(location|pem)$/,
  /^(https|enable)\./,
];
const SECRET = /password|secret|passphrase|jaas\.config|keystore\.key$/;
/** The value of a JAAS option, with or without quotes. */
const JAAS_VALUE = /=\s*(?:"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|([^\s;]+))/g;

/** @throws UsageError for a setting that the Java client does not have. */
export function javaSettings(security: Settings): Settings {
  const unknown = Object.keys(security).filter((name) => LIBRDKAFKA.some((pattern) => pattern.test(name)));
  if (unknown.length > 0)
    throw new UsageError(
      `--trogdor: the agents run Kafka's Java client, which does not have the setting ${unknown.join(', ')}. ` +
        'Use its names in --command-config, such as sasl.jaas.config and ssl.truststore.location.',
    );
  const mechanism = security['sasl.mechanism'];
  return mechanism === undefined ? security : { ...security, 'sasl.mechanism': mechanism.trim().toUpperCase() };
}

/** Replaces every secret of the settings in a message from an agent. */
export function redact(message: string, security: Settings): string {
  const secrets = Object.entries(security).flatMap(([name, value]) => {
    if (!SECRET.test(name)) return [];
    if (name !== 'sasl.jaas.config') return [value];
    const options = [...value.matchAll(JAAS_VALUE)].map((match) => match[1] ?? match[2] ?? match[3]!);
    return [value, ...options, ...options.map((option) => option.replace(/\\(.)/g, '$1'))];
  });
  return secrets
    .filter((secret) => secret !== '')
    .toSorted((a, b) => b.length - a.length)
    .reduce((text, secret) => text.replaceAll(secret, '[hidden]'), message);
}
