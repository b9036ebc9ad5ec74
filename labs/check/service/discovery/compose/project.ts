/** Finds the files of a Compose project, and collects each service's definitions through overrides, `extends` and `include`. */
import { existsSync } from 'node:fs';
import { basename, delimiter, dirname, join, relative, resolve } from 'node:path';
import { CheckSetupError } from '../../result.ts';
import { readTextIfAny } from '../text-file.ts';
import { isMapping, type Mapping, readDocuments } from './document.ts';
import { parseEnvFile } from './env-file.ts';
import { interpolate, literal, problemOf, type Value, type Variables } from './interpolate.ts';
import { ComposeService, type Layer, listOf, type Source } from './service.ts';

/** In Compose's order of preference. */
const NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDES = ['compose', 'docker-compose'].flatMap((stem) => [`${stem}.override.yml`, `${stem}.override.yaml`]);

export interface Project {
  /** Its files, for messages. */
  readonly title: string;
  /** The directory of its first file. */
  readonly directory: string;
  readonly services: readonly ComposeService[];
  /** The values of its `.env` file. */
  readonly dotenv: Readonly<Record<string, string>>;
}

/** Those of `COMPOSE_FILE`, or the nearest standard file and its override. The search stays within the repository. */
export function findComposeFiles(cwd: string, env: NodeJS.ProcessEnv): string[] {
  const named = env.COMPOSE_FILE ?? /^COMPOSE_FILE=["']?([^\s"']+)/m.exec(readTextIfAny(join(cwd, '.env')) ?? '')?.[1];
  if (named) return named.split(env.COMPOSE_PATH_SEPARATOR || delimiter).map((path) => resolve(cwd, path));
  const directories = [cwd];
  for (let each = cwd; dirname(each) !== each; each = dirname(each)) directories.push(dirname(each));
  const top = directories.findIndex((each) => existsSync(join(each, '.git')));
  for (const directory of directories.slice(0, Math.max(top, 0) + 1)) {
    const [main, override] = [NAMES, OVERRIDES].map((names) =>
      names.map((name) => join(directory, name)).find(existsSync),
    );
    if (main !== undefined) return override === undefined ? [main] : [main, override];
  }
  return [];
}

/** @throws CheckSetupError if a file is missing or invalid. */
export function readProject(paths: readonly string[], cwd: string, env: NodeJS.ProcessEnv): Project {
  const directory = dirname(paths[0]!);
  const nameOf = (path: string): string => relative(cwd, path) || '.';
  const exported: Variables = (name) => (typeof env[name] === 'string' ? literal(env[name]) : undefined);
  const dotenv = dotenvOf([join(directory, '.env')], exported, nameOf);
  const given: Variables = (name) => exported(name) ?? dotenv.get(name);
  const declared = paths.flatMap((path) => readDocuments(nameOf(path), path)).findLast(({ name }) => name)?.name;
  const project = declared
    ? interpolate(String(declared), given)
    : literal(
        basename(directory)
          .toLowerCase()
          .replace(/[^\w-]/g, ''),
      );
  const variables: Variables = (name) => given(name) ?? (name === 'COMPOSE_PROJECT_NAME' ? project : undefined);
  const layers = new Map<string, Layer[]>();
  for (const path of paths) addFile(layers, { path, directory, variables, nameOf }, []);
  return {
    title: paths.map(nameOf).join(' and '),
    directory,
    services: [...layers].map(([name, each]) => new ComposeService(name, each)),
    dotenv: Object.fromEntries([...dotenv].map(([name, { text }]) => [name, text])),
  };
}

function dotenvOf(paths: readonly string[], outer: Variables, nameOf: Source['nameOf']): Map<string, Value> {
  const text = paths.map((path) => readTextIfAny(path) ?? '').join('\n');
  return parseEnvFile(paths.map(nameOf).join(' and '), text, outer);
}

function addFile(layers: Map<string, Layer[]>, source: Source, parents: readonly string[]): void {
  if (parents.includes(source.path)) fail(source, 'the file includes itself');
  for (const document of readDocuments(source.nameOf(source.path), source.path)) {
    for (const each of listOf(document.include).flatMap((entry) => included(entry, source)))
      addFile(layers, each, [...parents, source.path]);
    const services = servicesIn(document);
    for (const [key, definition] of Object.entries(services)) {
      const name = key.replace(/^!/, '');
      if (name !== key) layers.delete(name);
      if (definition !== null) layers.set(name, [...(layers.get(name) ?? []), ...layersOf(key, services, source, [])]);
    }
  }
}

/** The first version of the format had its services at the top level. */
function servicesIn(document: Mapping): Mapping {
  if (isMapping(document.services)) return document.services;
  return Object.fromEntries(
    Object.entries(document).filter(
      ([key, each]) => !key.startsWith('x-') && isMapping(each) && (each.image || each.build),
    ),
  );
}

/** An included project has its own directory and `.env`. */
function included(entry: unknown, source: Source): Source[] {
  const fields = isMapping(entry) ? entry : { path: entry };
  const pathsIn = (key: string): string[] => listOf(fields[key]).map((each) => pathOf('include', each, source));
  const paths = pathsIn('path');
  if (paths.length === 0) fail(source, '"include" needs a path');
  const [directory = dirname(paths[0]!)] = pathsIn('project_directory');
  const dotenv = dotenvOf(
    fields.env_file ? pathsIn('env_file') : [join(directory, '.env')],
    source.variables,
    source.nameOf,
  );
  return paths.map((path) => ({
    ...source,
    path,
    directory,
    variables: (name) => source.variables(name) ?? dotenv.get(name),
  }));
}

function layersOf(name: string, services: Mapping, source: Source, children: readonly string[]): Layer[] {
  const definition = services[name];
  if (!isMapping(definition)) return fail(source, `the service ${name} is not defined`);
  const own = { ...source, definition };
  if (!definition.extends) return [own];
  const id = `${source.path} ${name}`;
  if (children.includes(id)) fail(source, `the service ${name} extends itself`);
  const { service, file } = isMapping(definition.extends)
    ? definition.extends
    : { service: definition.extends, file: undefined };
  const base = interpolate(String(service), source.variables).text;
  if (!file) return [...layersOf(base, services, source, [...children, id]), own];
  const path = pathOf('extends', file, source);
  const others = servicesIn(readDocuments(source.nameOf(path), path)[0] ?? {});
  return [...layersOf(base, others, { ...source, path, directory: dirname(path) }, [...children, id]), own];
}

function pathOf(key: string, template: unknown, source: Source): string {
  const value = interpolate(String(template), source.variables);
  if (problemOf(value)) fail(source, `"${key}" ${problemOf(value)}`);
  if (/^(\w+:\/\/|git@)/.test(value.text))
    fail(
      source,
      `"${key}" names a remote file. Save the output of "docker compose config", and pass it with --compose`,
    );
  const path = resolve(source.directory, value.text);
  return existsSync(path) ? path : fail(source, `"${key}" names ${source.nameOf(path)}, which does not exist`);
}

function fail({ nameOf, path }: Source, problem: string): never {
  throw new CheckSetupError(`${nameOf(path)}: ${problem}.`);
}
