/**
 * Works out the settings of a Spring Boot or Quarkus application as the framework would.
 *
 * In order of precedence: arguments, system properties, the environment, files in the working directory, and files on
 * the class path. Within each group of files, those of an active profile come first.
 */
import { join, resolve } from 'node:path';
import { type ConfigFile, classPathOf, fileAt, filesIn } from './class-path.ts';
import { type Properties, parseJsonProperties, parseProperties, parseYamlProperties } from './settings-files.ts';

export interface Setting {
  /** The environment variable that overrides it. */
  readonly name: string;
  readonly value: string;
  readonly origin: string;
  /** It is given on the command line, where a variable cannot override it. */
  readonly isFixed?: boolean;
  /** The variables that its placeholders refer to. */
  readonly references?: readonly string[];
}

export interface Application {
  /** By name. */
  readonly settings: ReadonlyMap<string, Setting>;
  /** The properties of all files and profiles, as they are written. */
  readonly written: readonly Setting[];
  readonly libraries: string;
  readonly notes: readonly string[];
}

interface Layer {
  readonly origin: string;
  readonly properties: Properties;
  readonly isFixed?: boolean;
}

const PLACEHOLDER = /\$\{([^${}:]+)(?::([^{}]*))?\}/g;
const EXPANSIONS_MAX = 16;
const VALUE_CHARACTERS_MAX = 10_000;

/** `spring.kafka.bootstrap-servers` and `spring.kafka.bootstrapServers` are `SPRING_KAFKA_BOOTSTRAP_SERVERS`. */
export function variableOf(key: string): string {
  const separated = key.replace(/\.?\[([^\]]*)\]/g, '.$1').replace(/([a-z\d])([A-Z])/g, '$1_$2');
  return separated.replace(/\W/g, '_').toUpperCase();
}

/** The form that Spring's manual gives, and that Spring tries first: `SPRING_KAFKA_BOOTSTRAPSERVERS`. */
function canonicalVariableOf(key: string): string {
  return variableOf(key.replaceAll('-', '').toLowerCase());
}

export function readApplication(
  words: readonly string[],
  cwd: string,
  variables: ReadonlyMap<string, Setting>,
): Application {
  const variable = (name: string): string => variables.get(name)?.value ?? '';
  const classPath = classPathOf(words, cwd, variable('CLASSPATH'));
  const notes = [...classPath.notes];
  const options = (prefix: string, from: readonly string[]): Layer => {
    const pairs = from.flatMap((word) => {
      const [, key, value] = new RegExp(`^${prefix}(\\w+\\.[^=]+)=(.*)`).exec(word) ?? [];
      return key === undefined ? [] : [[key, value!] as const];
    });
    return { origin: 'the command', isFixed: true, properties: new Map(pairs) };
  };
  const javaOptions = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', 'JAVA_OPTS'].flatMap((name) =>
    variable(name).split(/\s+/),
  );
  const toolArguments = words.flatMap(
    (word) => /^(?:--args|-Dspring-boot\.run\.\w*[aA]rguments)=(.*)/.exec(word)?.[1]?.split(/\s+/) ?? [],
  );
  const given = [
    options('--', [...words, ...toolArguments]),
    options('-D', [...javaOptions, ...words, ...toolArguments]),
    {
      origin: 'SPRING_APPLICATION_JSON',
      isFixed: true,
      properties: parseJsonProperties(variable('SPRING_APPLICATION_JSON')),
    },
  ];

  const settingsOf = (layers: readonly Layer[]): Map<string, Setting> => {
    const raw = new Map<string, Setting>();
    for (const { origin, properties, isFixed } of layers) {
      for (const [key, value] of properties) {
        const name = variableOf(key);
        const override = variables.get(canonicalVariableOf(key)) ?? variables.get(name);
        if (!raw.has(name)) raw.set(name, (!isFixed && override) || { name, value, origin, isFixed });
      }
    }
    return new Map(
      [...raw].map(([name, setting]) => [name, expanded(setting, (each) => raw.get(each) ?? variables.get(each))]),
    );
  };
  const listIn = (settings: ReadonlyMap<string, Setting>, ...names: string[]): string[] => {
    const value = names.map((name) => (settings.get(name) ?? variables.get(name))?.value).find(Boolean) ?? '';
    return value
      .split(',')
      .map((each) => each.trim())
      .filter(Boolean);
  };
  const located = (name: string): ConfigFile[] =>
    listIn(settingsOf(given), name)
      .reverse()
      .flatMap((location) => {
        const path = resolve(cwd, location.replace(/^(optional:)?(file:(\/\/)?)?/, ''));
        return [
          ...fileAt(path, cwd).map((file) => ({ ...file, name: file.name.replace(/.*\./, 'application.') })),
          ...filesIn(path, cwd),
        ];
      });
  const replacing = located('SPRING_CONFIG_LOCATION');
  const groups = [
    [...located('SPRING_CONFIG_ADDITIONAL_LOCATION'), ...located('QUARKUS_CONFIG_LOCATIONS')],
    ...(replacing.length > 0
      ? [replacing]
      : [[...filesIn(join(cwd, 'config'), cwd), ...filesIn(cwd, cwd)], classPath.files]),
  ].map((files) => files.map((file) => ({ ...file, documents: documentsOf(file, notes) })));
  const layersFor = (profiles: readonly string[]): Layer[] => [
    ...given,
    ...groups.flatMap((files) =>
      [...profiles.toReversed().map((profile) => `application-${profile}`), 'application'].flatMap((stem) =>
        files
          .filter(({ name }) => name.replace(/\.\w+$/, '') === stem)
          .flatMap(({ origin, documents }) =>
            documents.toReversed().flatMap((each) => activeLayers(origin, each, profiles)),
          ),
      ),
    ),
  ];

  const base = settingsOf(layersFor([]));
  const isQuarkus = /quarkus/.test(`${classPath.libraries} ${words} ${groups.flat().map(({ text }) => text)}`);
  const active = listIn(
    base,
    'SPRING_BOOT_RUN_PROFILES',
    'SPRING_PROFILES_ACTIVE',
    'QUARKUS_PROFILE',
    'SPRING_PROFILES_DEFAULT',
  );
  const fallback = isQuarkus ? (/quarkus:?dev|quarkus,dev/i.test(words.join()) ? 'dev' : 'prod') : 'default';
  const profiles = [...listIn(base, 'SPRING_PROFILES_INCLUDE'), ...(active.length > 0 ? active : [fallback])].flatMap(
    (profile) => [profile, ...listIn(base, variableOf(`spring.profiles.group.${profile}`))],
  );
  const settings = settingsOf(layersFor(profiles));
  const imported = settings.get('SPRING_CONFIG_IMPORT');
  if (imported !== undefined)
    notes.push(`${imported.origin} imports further settings, which were not searched for dependencies.`);
  const written = groups
    .flat()
    .flatMap(({ origin, documents }) =>
      documents.flatMap((each) => [...each].map(([key, value]) => ({ name: variableOf(key), value, origin }))),
    );
  return { settings, written, libraries: classPath.libraries, notes };
}

function documentsOf({ name, origin, text }: ConfigFile, notes: string[]): Properties[] {
  const documents = name.endsWith('.properties') ? parseProperties(text) : parseYamlProperties(text);
  if (documents === undefined) notes.push(`${origin} is not valid YAML, so it was not searched for dependencies.`);
  return documents ?? [];
}

/** Quarkus marks the keys of a profile with `%name.`, and Spring its documents with a property. */
function activeLayers(origin: string, document: Properties, profiles: readonly string[]): Layer[] {
  const condition = [...document].find(([key]) =>
    /^SPRING_(CONFIG_ACTIVATE_ON_PROFILE|PROFILES)$/.test(variableOf(key)),
  )?.[1];
  const holds = (term: string): boolean => term.includes('!') !== profiles.includes(term.replace(/[\s!()]/g, ''));
  if (condition && !condition.split(/[,|]/).some((each) => each.split('&').every(holds))) return [];
  const entries = [...document].map(([key, value]) => [.../^(?:%([^.]+)\.)?(.*)/s.exec(key)!.slice(1), value]);
  const layer = (is: (marks: string | undefined) => boolean): Layer => ({
    origin,
    properties: new Map(entries.filter(([marks]) => is(marks)).map(([, key, value]) => [key!, value!])),
  });
  return [
    ...profiles.toReversed().map((profile) => layer((marks) => marks?.split(',').includes(profile) === true)),
    layer((marks) => marks === undefined),
  ];
}

/** Expands `${name:default}`, innermost first. A placeholder without a value stays. */
function expanded(setting: Setting, lookUp: (name: string) => Setting | undefined): Setting {
  const references = new Set<string>();
  let { value } = setting;
  for (let round = 0; round < EXPANSIONS_MAX && value.length < VALUE_CHARACTERS_MAX; round++) {
    value = value.replace(PLACEHOLDER, (all, key: string, fallback?: string) => {
      const name = variableOf(key);
      references.add(name);
      // `url: ${URL:default}` refers to the variable, not to itself.
      const found = lookUp(name);
      return (found === setting ? undefined : found?.value) ?? fallback ?? all;
    });
  }
  return { ...setting, value, references: [...references] };
}
