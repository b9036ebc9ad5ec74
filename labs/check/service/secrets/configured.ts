/** Reads the values in the service's own configuration: `.env`, `application.*`, and its Compose project. */
import { resolve } from 'node:path';
import type { Setting } from '../discovery/application.ts';
import { problemOf } from '../discovery/compose/interpolate.ts';
import { readProject } from '../discovery/compose/project.ts';
import { serviceNamed } from '../discovery/compose/roles.ts';
import { selectProject } from '../discovery/compose/selection.ts';
import { type Configuration, readConfiguration } from '../discovery/configuration.ts';
import { ENVIRONMENT, type Program } from '../discovery/variables.ts';
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';

export type Variable = readonly [name: string, value: string];

/** The values of `.env` and `application.*` that take effect. */
export function settingsInFiles(options: ServiceCheck, exported: NodeJS.ProcessEnv): Variable[] {
  return configurationsOf(options, exported).flatMap(({ configuration }) =>
    inFiles([...configuration.settings.values()]),
  );
}

/**
 * The environment of the service that `secretsFrom` names, and then the project's `.env`.
 * @throws CheckSetupError if the project cannot be read.
 */
export function valuesInCompose({ secretsFrom, cwd = '.' }: ServiceCheck, exported: NodeJS.ProcessEnv): Variable[] {
  if (secretsFrom === undefined) return [];
  const { compose, service } = secretsFrom;
  const selection = selectProject(resolve(cwd), exported, compose?.length ? compose : undefined);
  if (selection === undefined) throw new CheckSetupError('secretsFrom: found no Compose file.');
  const project = readProject(selection);
  const own = service === undefined ? [] : [...serviceNamed(project, service).environment()];
  return [
    ...own.flatMap(([name, value]): Variable[] =>
      value === undefined || problemOf(value) ? [] : [[name, value.text]],
    ),
    ...Object.entries(project.dotenv),
  ];
}

export function configurationsOf(
  { command, services, cwd = '.', env }: ServiceCheck,
  exported: NodeJS.ProcessEnv,
): { readonly program: Program; readonly configuration: Configuration }[] {
  return Object.values(services ?? { '': { command: command ?? [] } }).map((service) => {
    const program = {
      command: service.command ?? [],
      cwd: resolve(cwd, service.cwd ?? '.'),
      env: { ...exported, ...env, ...service.env },
    };
    return { program, configuration: readConfiguration(program) };
  });
}

export function inFiles(settings: readonly Setting[]): Variable[] {
  return settings.flatMap(({ name, value, origin }): Variable[] => (origin === ENVIRONMENT ? [] : [[name, value]]));
}
