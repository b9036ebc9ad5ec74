/**
 * Lists everything in which a service may find the address of a broker.
 *
 * Invariant: a setting is fixed unless an environment variable of its name is certain to override it.
 */
import { type Setting, variableOf } from '../application.ts';
import type { Configuration } from '../configuration.ts';
import { parseJsonProperties, parseYamlProperties } from '../settings-files.ts';
import { type Program, variablesReadBy } from '../variables.ts';

export const COMMAND = 'the command';

export interface Candidate extends Setting {
  /** It is in a file that the service may read, and whose rules of precedence mqlab does not know. */
  readonly isUncertain?: boolean;
}

const FRAMEWORK = /spring|quarkus|micronaut/i;
/** Without an address, Spring connects to localhost. */
const SPRING_CLIENTS = [
  [/spring-rabbit|starter-amqp/, 'SPRING_RABBITMQ_ADDRESSES', 'localhost:5672'],
  [/spring-kafka|starter-kafka/, 'SPRING_KAFKA_BOOTSTRAP_SERVERS', 'localhost:9092'],
] as const;

export function candidatesOf({ cwd, env }: Program, configuration: Configuration): Candidate[] {
  const { words, application, settings, envFiles, commandFiles } = configuration;
  const set = [...settings.values(), ...envFiles.filter(({ name, isFixed }) => isFixed || env[name] === undefined)];
  const isFramework = FRAMEWORK.test(`${application.libraries} ${application.written.map(({ name }) => name)}`);
  const files = commandFiles
    .filter(({ path }) => !(isFramework && /(^|\/)application[^/]*$/.test(path)))
    .flatMap(({ path, text }) => settingsInFile(path, text));
  const uncertain = [...(isFramework ? [] : application.written), ...files];
  const read = [
    ...variablesReadBy(words, cwd),
    ...set.flatMap(({ references = [] }) => references),
    ...(settings.has('SPRING_RABBITMQ_HOST') ? ['SPRING_RABBITMQ_PORT'] : []),
  ];
  const defaults = SPRING_CLIENTS.filter(
    ([library, name]) =>
      /spring-boot/.test(application.libraries) && library.test(application.libraries) && !settings.has(name),
  );
  return [
    // A variable that is set to nothing stays so.
    ...set.filter(({ name, value }) => value !== '' || env[name] === undefined),
    ...set.filter(({ name }) => name !== 'SPRING_APPLICATION_JSON').flatMap(fieldsOf),
    ...defaults.map(([, name, value]) => ({ name, value, origin: "Spring's defaults" })),
    ...[...new Set(read)]
      .filter((name) => !settings.has(name))
      .map((name) => ({ name, value: '', origin: 'the code' })),
    ...argumentsOf(words, env),
    ...uncertain.filter(({ value }) => value !== '').map((each) => ({ ...each, isFixed: true, isUncertain: true })),
  ];
}

/** An option is named by its flag, and another argument by its position. Shell variables are expanded. */
export function argumentsOf(words: readonly string[], env: Program['env']): Setting[] {
  const expanded = (word: string): string =>
    word.replace(
      /\$\{(\w+)(?::?[-=]([^{}]*))?\}|\$(\w+)/g,
      (all, braced?: string, fallback?: string, bare?: string) => env[braced ?? bare!] || (fallback ?? all),
    );
  return words.flatMap((word, index) => {
    const [, key, value = word] = /^(-{0,2}[A-Za-z][\w.-]*)=(.*)/s.exec(word) ?? [];
    const name = key ?? /^--?[A-Za-z][\w.-]*$/.exec(words[index - 1] ?? '')?.[0] ?? `Argument ${index}`;
    const setting = { name, value: expanded(value), origin: COMMAND, isFixed: true };
    return value === '' || /^--?[a-z][\w.-]*$/i.test(value) ? [] : [setting, ...fieldsOf(setting)];
  });
}

/** The properties of a YAML or JSON file, or the lines of any other. Comments are left out. */
export function settingsInFile(origin: string, text: string): Setting[] {
  // To YAML, an unquoted placeholder is a mapping.
  const escaped = text.replace(/(?<!\$)\{([\w.]+)\}/g, '«$1»');
  const documents = /\.(ya?ml|json)$/.test(origin) ? parseYamlProperties(escaped) : undefined;
  let section = '';
  const ofLine = (line: string, index: number): (readonly [string, string])[] => {
    section = /^\s*\[([\w.-]+)\]\s*$/.exec(line)?.[1]?.concat('.') ?? section;
    if (/^\s*(#|;|\/\/|$)/.test(line)) return [];
    const [, key, value = line] = /^\s*(?:export )?["']?([\w.-]+)["']?\s*(?:=|:\s)\s*(.*?),?\s*$/.exec(line) ?? [];
    const name = key === undefined ? `Line ${index + 1}` : section + key;
    return [[name, value.replace(/\s#.*/, '').replace(/^(["'])(.*)\1$/, '$2')]];
  };
  return (documents?.flatMap((each) => [...each]) ?? escaped.split('\n').flatMap(ofLine))
    .filter(([, value]) => value !== '')
    .map(([name, value]) => ({ name, value: value.replace(/«([\w.]+)»/g, '{$1}'), origin, isFixed: true }));
}

/** The fields of a JSON object, whose keys can mark a host. */
function fieldsOf({ name, value, origin }: Setting): Setting[] {
  if (!/^\s*\{\s*"/.test(value)) return [];
  return [...parseJsonProperties(value)]
    .filter(([, text]) => text !== '')
    .map(([key, text]) => ({ name: variableOf(key), value: text, origin: `${name} in ${origin}`, isFixed: true }));
}
