/**
 * The environment of a Kafka container, and how its variables become settings.
 *
 * Some variables are instructions to the image's scripts. The code that implements one removes it. Every `KAFKA_*`
 * variable that is left is a setting.
 */
import { parseProtocolMap } from '../../broker/config/listeners.ts';
import { parseJavaProperties } from '../../support/java-properties.ts';
import { readText } from '../kit/text-file.ts';

export type Settings = Map<string, string>;

/** Variables of the JVM, its logging and the installation. A broker has no use for them. */
const OF_RUNTIME =
  /^KAFKA_(?:\w*_OPTS|JMX_\w+|(?:TOOLS_)?LOG4J_\w+|HOME|VERSION|DEBUG|(?:BASE|CONF|VOLUME)_DIR|DATA_DIRS?)$/;
/** Kubernetes and Docker's links define these for every service whose name starts with `kafka`. */
const SERVICE_LINK = /^KAFKA_(?:\w+_)?(?:SERVICE_(?:HOST|PORT\w*)|PORT_\d+_(?:TCP|UDP)\w*)$/;
/** The one setting for which an empty value differs from none: it turns host name verification off. */
const MAY_BE_EMPTY = /_IDENTIFICATION_ALGORITHM$/;
/** Backslashes in a path of this machine are not escapes. */
const PATH_SETTING = /\.(?:dirs?|location|file)$/;

/** Bitnami's former names, which do not follow the rule. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ['logs.dirs', 'log.dirs'],
  ['segment.bytes', 'log.segment.bytes'],
  ['max.message.bytes', 'message.max.bytes'],
  ['log.retention.check.intervals.ms', 'log.retention.check.interval.ms'],
]);

export class Variables {
  private readonly left = new Map<string, string>();

  constructor(environment: Readonly<Record<string, string | undefined>>) {
    for (const [name, value] of Object.entries(environment)) {
      if (value === undefined || (value.trim() === '' && !MAY_BE_EMPTY.test(name))) continue;
      const isLink = SERVICE_LINK.test(name) || (name.endsWith('_PORT') && value.startsWith('tcp://'));
      if (!isLink) this.left.set(name, value);
    }
  }

  /** The variables that have not been taken. */
  names(pattern: RegExp): string[] {
    return [...this.left.keys()].filter((name) => pattern.test(name));
  }

  /** Takes all of these variables, and returns the first value. `NAME_FILE` names a file with the value of `NAME`. */
  take(...names: string[]): string | undefined {
    const values = names.map((name) => {
      const [value, file] = [this.left.get(name), this.left.get(`${name}_FILE`)];
      this.left.delete(name);
      this.left.delete(`${name}_FILE`);
      return file === undefined ? value : readSecret(`${name}_FILE`, file);
    });
    return values.find((value) => value !== undefined);
  }

  /** The settings in the variables that are left. `KAFKA_CFG_X` has precedence over `KAFKA_X`. */
  settings(file: ReadonlyMap<string, string>, warnings: string[]): Settings {
    const texts = [...this.left.values(), ...file.values()];
    const isPlaceholder = (name: string): boolean => texts.some((text) => text.includes(`:${name}}`));
    const names = this.names(/^KAFKA_./).filter((name) => !OF_RUNTIME.test(name) && !isPlaceholder(name));
    const isPrefixed = (name: string): number => Number(name.startsWith('KAFKA_CFG_'));
    const settings: Settings = new Map();
    for (const variable of names.sort((a, b) => isPrefixed(a) - isPrefixed(b))) {
      const name = settingName(variable);
      const text = this.left.get(variable)!;
      const value = PATH_SETTING.test(name) ? text : propertyValue(text);
      if ((settings.get(name) ?? value) !== value) warnings.push(`${variable} overrides another variable for ${name}`);
      settings.set(name, value);
    }
    const map = settings.get('listener.security.protocol.map') ?? file.get('listener.security.protocol.map') ?? '';
    const listeners = [...parseProtocolMap(map).keys(), 'SASL_PLAINTEXT', 'SASL_SSL'];
    return new Map([...settings].map(([name, value]) => [withListenerName(name, listeners), value]));
  }
}

/** The content of a file with one secret, without the final line break. */
export function readSecret(variable: string, path: string): string {
  return readText(variable, path, 'credentials').replace(/[\r\n]+$/, '');
}

/** Adds the variable to a message about a setting that it sets, so that the user can find it in a Compose file. */
export function withVariable(message: string, variables: readonly string[]): string {
  const setting = /\bconfiguration ([\w.-]*\w)/.exec(message)?.[1];
  const found = variables.filter((each) => each.startsWith('KAFKA_') && settingName(each) === setting);
  return found.length === 0 ? message : `${found.join(', ')}: ${message}`;
}

/** `___` is a hyphen, `__` an underscore, and `_` a dot. */
function settingName(variable: string): string {
  const name = variable
    .replace(/^KAFKA_(?:CFG_)?/, '')
    .toLowerCase()
    .replace(/___|__|_/g, (marks) => ['.', '_', '-'][marks.length - 1]!);
  return ALIASES.get(name) ?? name;
}

/** The images copy a value into a properties file, so it has the escapes and continuation lines of that format. */
function propertyValue(text: string): string {
  const oneLine = text.trim().replace(/(?<!\\)\r?\n/g, '\\n');
  return parseJavaProperties(`value=${oneLine}`).get('value')!;
}

/** Restores a listener's or a mechanism's name that was written with single underscores, as in `SASL_SSL`. */
function withListenerName(name: string, listeners: readonly string[]): string {
  const prefix = 'listener.name.';
  if (!name.startsWith(prefix)) return name;
  const rest = name.slice(prefix.length).replace(/\.scram[._]sha[._](256|512)\./, '.scram-sha-$1.');
  const [listener] = listeners
    .map((each) => each.toLowerCase())
    .filter((each) => rest.startsWith(`${each.replace(/[_-]/g, '.')}.`))
    // With listeners A and A_SSL, `a.ssl.key.password` belongs to A: what follows a listener starts with a group of settings.
    .filter((each) =>
      /^(?:ssl|sasl|plain|scram-sha-\d+|oauthbearer|gssapi|max|connections?|principal)\./.test(
        rest.slice(each.length + 1),
      ),
    )
    .sort((a, b) => b.length - a.length);
  return `${prefix}${listener === undefined ? rest : listener + rest.slice(listener.length)}`;
}
