/**
 * Reads everything that a service gets or is known to read. It runs for every check, whichever options are set.
 *
 * Invariants: no connection is opened, and a file that is missing or invalid is not an error.
 * One that is too large is.
 */

import { type Application, readApplication, type Setting } from './application.ts';
import { type CommandFile, commandFilesOf } from './command-files.ts';
import { composeValuesOf, projectsAround } from './compose/surroundings.ts';
import { envFilesOf } from './env-files.ts';
import { type Program, variablesOf, wordsOf } from './variables.ts';

export interface Configuration {
  readonly words: readonly string[];
  readonly application: Application;
  /** The settings that take effect, by name. */
  readonly settings: ReadonlyMap<string, Setting>;
  /** The values of every env file that it may load. */
  readonly envFiles: readonly Setting[];
  readonly commandFiles: readonly CommandFile[];
  /** Every value of every source, also one that is overridden or belongs to an inactive profile. */
  readonly values: readonly Setting[];
}

export function readConfiguration(program: Program): Configuration {
  const { command, cwd, env } = program;
  const words = wordsOf(command, cwd);
  const variables = variablesOf(words, cwd, env);
  const application = readApplication(words, cwd, variables);
  const applied = new Set([...application.settings].flatMap(([key, { name }]) => [key, name]));
  const settings = new Map([...application.settings, ...[...variables].filter(([name]) => !applied.has(name))]);
  const envFiles = envFilesOf(words, program);
  return {
    ...{ words, application, settings, envFiles },
    commandFiles: commandFilesOf(words, cwd),
    get values(): Setting[] {
      const composed = projectsAround(cwd, env).flatMap(composeValuesOf);
      return [...settings.values(), ...envFiles, ...application.written, ...composed];
    },
  };
}
