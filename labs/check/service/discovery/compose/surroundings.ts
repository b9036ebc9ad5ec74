/** Reads the Compose projects around a service for what they reveal. Unlike `--init`, it skips whatever is invalid. */
import { join, relative } from 'node:path';
import { CheckSetupError } from '../../result.ts';
import type { Setting } from '../application.ts';
import { namesIn, UnsearchedFileError } from '../text-file.ts';
import { type Project, readProject } from './project.ts';
import { selectProject } from './selection.ts';

const COMPOSE_FILE = /^(docker-)?compose([.-].+)?\.ya?ml$/;
const FILES_MAX = 16;

/** The project that Compose selects, and the other Compose files nearby. A container of any of them may be running. */
export function projectsAround(cwd: string, env: NodeJS.ProcessEnv): Project[] {
  const read = (variables: NodeJS.ProcessEnv, files?: readonly string[]): Project[] =>
    ifValid(() => [selectProject(cwd, variables, files) ?? []].flat().map((each) => readProject(each, ifValid)));
  const nearby = [cwd, join(cwd, 'docker')]
    .flatMap((directory) =>
      namesIn(directory).flatMap((name) => (COMPOSE_FILE.test(name) ? join(directory, name) : [])),
    )
    .slice(0, FILES_MAX);
  // An invalid env file must not hide the containers.
  const withoutEnvFiles = { ...env, COMPOSE_ENV_FILES: '', COMPOSE_DISABLE_ENV_FILE: '1' };
  const readAny = (files?: readonly string[]): Project | Project[] =>
    read(env, files)[0] ?? read(withoutEnvFiles, files);
  const selected = [readAny()].flat();
  const others = nearby.filter((path) => selected[0]?.title !== relative(cwd, path));
  return [...selected, ...others.flatMap((path) => readAny([path]))];
}

/** The values of its env files, and the `environment` and `env_file` of each service. */
export function composeValuesOf({ title, dotenv, services, inactive }: Project): Setting[] {
  const ofServices = [...services, ...inactive].flatMap((service) => ifValid(() => [...service.environment()]));
  return [
    ...Object.entries(dotenv).map(([name, value]) => ({ name, value, origin: '.env' })),
    ...ofServices.flatMap(([name, value]) => (value === undefined ? [] : { name, value: value.text, origin: title })),
  ];
}

function ifValid<T>(read: () => T[]): T[] {
  try {
    return read();
  } catch (error) {
    if (error instanceof CheckSetupError && !(error instanceof UnsearchedFileError)) return [];
    throw error;
  }
}
