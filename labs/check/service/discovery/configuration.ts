/**
 * Reads everything that a service gets or is known to read. It runs for every check, whichever options are set.
 *
 * Invariants: no connection is opened, and a file that is missing or invalid is not an error.
 */
import { type Application, readApplication, type Setting } from './application.ts';
import type { Project } from './compose/project.ts';
import { composeValuesOf, projectsAround } from './compose/surroundings.ts';
import { envFilesOf, variablesOf, wordsOf } from './variables.ts';

export interface Program {
  readonly command: string | readonly string[];
  readonly cwd: string;
  /** The whole environment of the process. */
  readonly env: Readonly<Record<string, string | undefined>>;
}

export interface Configuration {
  readonly words: readonly string[];
  readonly application: Application;
  /** The settings that take effect, by name. */
  readonly settings: ReadonlyMap<string, Setting>;
  /** The Compose projects in and above its directory. */
  readonly projects: readonly Project[];
  /** Every value of every source, also one that is overridden or belongs to an inactive profile. */
  readonly values: readonly Setting[];
}

export function readConfiguration({ command, cwd, env }: Program): Configuration {
  const words = wordsOf(command, cwd);
  const variables = variablesOf(words, cwd, env);
  const application = readApplication(words, cwd, variables);
  const applied = new Set([...application.settings].flatMap(([key, { name }]) => [key, name]));
  const settings = new Map([...application.settings, ...[...variables].filter(([name]) => !applied.has(name))]);
  const projects = projectsAround(cwd, env);
  const values = [
    ...settings.values(),
    ...envFilesOf(words, cwd, env),
    ...application.written,
    ...projects.flatMap(composeValuesOf),
  ];
  return { words, application, settings, projects, values };
}
