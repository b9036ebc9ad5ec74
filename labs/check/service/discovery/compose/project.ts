/** Collects the definitions of each service of a Compose project through overrides, `extends` and `include`. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { CheckSetupError } from '../../result.ts';
import { isMapping, type Mapping, readDocuments } from './document.ts';
import { interpolate, literal, problemOf, type Variables } from './interpolate.ts';
import { readEnvFiles, type Selection } from './selection.ts';
import { ComposeService, type Layer, listOf, type Source } from './service.ts';

type Attempt = <T>(read: () => T[]) => T[];

export interface Project {
  /** Its files, for messages. */
  readonly title: string;
  /** The directory of its first file. */
  readonly directory: string;
  /** Those without profiles, and those with an active one. */
  readonly services: readonly ComposeService[];
  readonly inactive: readonly ComposeService[];
  /** The values of its env files. */
  readonly dotenv: Readonly<Record<string, string>>;
}

/**
 * @param attempt Runs each part that reads another file or service. It may skip one that fails.
 * @throws CheckSetupError if a file is missing or invalid.
 */
export function readProject(
  { cwd, paths, variables: given, dotenv, profiles }: Selection,
  attempt: Attempt = (read) => read(),
): Project {
  const directory = dirname(paths[0]!);
  const nameOf = (path: string): string => relative(cwd, path) || '.';
  const declared = paths.flatMap((path) => readDocuments(nameOf(path), path)).findLast(({ name }) => name)?.name;
  const implied = basename(directory).toLowerCase();
  const project = declared ? interpolate(String(declared), given) : literal(implied.replace(/[^\w-]/g, ''));
  const variables: Variables = (name) => given(name) ?? (name === 'COMPOSE_PROJECT_NAME' ? project : undefined);
  const layers = new Map<string, Layer[]>();
  for (const path of paths) addFile(layers, { path, directory, variables, nameOf }, [], attempt);
  const all = [...layers].map(([name, each]) => new ComposeService(name, each));
  return {
    title: paths.map(nameOf).join(' and '),
    directory,
    services: all.filter((each) => isEnabled(each, profiles)),
    inactive: all.filter((each) => !isEnabled(each, profiles)),
    dotenv: Object.fromEntries([...dotenv].map(([name, { text }]) => [name, text])),
  };
}

/** The project as Compose sees it when its command line names this service, which activates the service's profiles. */
export function withService(project: Project, service: ComposeService): Project {
  if (!project.inactive.includes(service)) return project;
  const added = project.inactive.filter((each) => isEnabled(each, service.list('profiles')));
  const inactive = project.inactive.filter((each) => !added.includes(each));
  return { ...project, services: [...project.services, ...added], inactive };
}

function isEnabled(service: ComposeService, active: readonly string[]): boolean {
  const profiles = service.list('profiles');
  return profiles.length === 0 || active.includes('*') || profiles.some((each) => active.includes(each));
}

function addFile(layers: Map<string, Layer[]>, source: Source, parents: readonly string[], attempt: Attempt): void {
  if (parents.includes(source.path)) return void attempt(() => fail(source, 'the file includes itself'));
  for (const document of attempt(() => readDocuments(source.nameOf(source.path), source.path))) {
    for (const each of listOf(document.include).flatMap((entry) => attempt(() => included(entry, source))))
      addFile(layers, each, [...parents, source.path], attempt);
    const services = servicesIn(document);
    for (const [key, definition] of Object.entries(services)) {
      const name = key.replace(/^!/, '');
      if (name !== key) layers.delete(name);
      if (definition === null) continue;
      const found = attempt(() => layersOf(key, services, source, []));
      const own = isMapping(definition) ? [{ ...source, definition }] : [];
      layers.set(name, [...(layers.get(name) ?? []), ...(found.length > 0 ? found : own)]);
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
  const dotenv = readEnvFiles(
    fields.env_file ? pathsIn('env_file') : [join(directory, '.env')],
    source.nameOf,
    source.variables,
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
