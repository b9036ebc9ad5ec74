/** Reads the Compose projects around a service for what they reveal. Unlike `--init`, it skips whatever is invalid. */
import { CheckSetupError } from '../../result.ts';
import type { Setting } from '../application.ts';
import { findComposeFiles, type Project, readProject } from './project.ts';

export function projectsAround(cwd: string, env: NodeJS.ProcessEnv): Project[] {
  const paths = findComposeFiles(cwd, env);
  return paths.length === 0 ? [] : ifValid(() => [readProject(paths, cwd, env)]);
}

/** The values of its `.env`, and the `environment` and `env_file` of each service. */
export function composeValuesOf({ title, dotenv, services }: Project): Setting[] {
  const ofServices = services.flatMap((service) => ifValid(() => [...service.environment()]));
  return [
    ...Object.entries(dotenv).map(([name, value]) => ({ name, value, origin: '.env' })),
    ...ofServices.flatMap(([name, value]) => (value === undefined ? [] : { name, value: value.text, origin: title })),
  ];
}

function ifValid<T>(read: () => T[]): T[] {
  try {
    return read();
  } catch (error) {
    if (error instanceof CheckSetupError) return [];
    throw error;
  }
}
