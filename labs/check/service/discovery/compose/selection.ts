/**
 * Selects the files, variables and profiles of a Compose project, as `docker compose config` does.
 *
 * In order of precedence: the environment, the env files of the current directory, and `.env` beside the first Compose
 * file. Only the first two can name the files.
 */
import { existsSync, statSync } from 'node:fs';
import { delimiter, dirname, join, relative, resolve } from 'node:path';
import { ancestorsOf } from '../../ancestors.ts';
import { CheckSetupError } from '../../result.ts';
import { readTextIfAny } from '../text-file.ts';
import { parseEnvFile } from './env-file.ts';
import { literal, type Value, type Variables } from './interpolate.ts';

/** In Compose's order of preference. */
const NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDES = ['compose', 'docker-compose'].flatMap((stem) => [`${stem}.override.yml`, `${stem}.override.yaml`]);
const IMPLEMENTED = /^COMPOSE_(FILE|PATH_SEPARATOR|PROFILES|ENV_FILES|DISABLE_ENV_FILE|PROJECT_NAME)$/;
/** These change only Compose's output, or how it talks to the engine. */
const WITHOUT_EFFECT =
  /^COMPOSE_(ANSI|BAKE|COMPATIBILITY|CONVERT_WINDOWS_PATHS|DOCKER_CLI_BUILD|EXPERIMENTAL\w*|FORCE_WINDOWS_HOST|HTTP_TIMEOUT|(IGNORE|REMOVE)_ORPHANS|INTERACTIVE_NO_CLI|MENU|PARALLEL_LIMIT|PROGRESS|STATUS_STDOUT|(\w+_)?VERSION)$/;

/** mqlab cannot tell what Compose would select. `--init` stops, because any other source would be a guess. */
export class SelectionError extends CheckSetupError {
  constructor(problem: string) {
    super(`${problem} To set up the check without Compose, add --ignore-compose.`);
  }
}

export interface Selection {
  readonly cwd: string;
  /** Not empty. */
  readonly paths: readonly string[];
  /** The environment, and then the env files. */
  readonly variables: Variables;
  /** The values of the env files. */
  readonly dotenv: ReadonlyMap<string, Value>;
  readonly profiles: readonly string[];
}

/**
 * @param files As with Compose's `-f`. Default: those of `COMPOSE_FILE`, or the nearest standard file and its override.
 * @returns Undefined if there is no Compose file.
 * @throws CheckSetupError if a setting or an env file is invalid.
 */
export function selectProject(cwd: string, env: NodeJS.ProcessEnv, files?: readonly string[]): Selection | undefined {
  const exported: Variables = (name) => (typeof env[name] === 'string' ? literal(env[name]) : undefined);
  const dotenv = new Map<string, Value>();
  const variables: Variables = (name) => exported(name) ?? dotenv.get(name);
  const load = (directory: string): void => {
    for (const [name, value] of readEnvFiles(envFilesIn(directory, cwd, env), (path) => relative(cwd, path), variables))
      if (!dotenv.has(name)) dotenv.set(name, value);
  };
  const standard = files?.map((path) => resolve(cwd, path)) ?? standardFiles(cwd);
  // Without a project, `.env` need not be in Compose's syntax.
  const isNamed = env.COMPOSE_FILE ?? env.COMPOSE_ENV_FILES ?? readTextIfAny(join(cwd, '.env'))?.match(/COMPOSE_FILE/);
  if (standard.length === 0 && !isNamed) return undefined;
  if (files === undefined) load(cwd);
  const paths = (files === undefined ? namedFiles(cwd, variables) : undefined) ?? standard;
  if (paths.length === 0) return undefined;
  load(dirname(paths[0]!));
  const profiles = (variables('COMPOSE_PROFILES')?.text ?? '').split(',').map((each) => each.trim());
  return { cwd, paths, variables, dotenv, profiles };
}

/** A later file overrides an earlier one, and can refer to it. */
export function readEnvFiles(
  paths: readonly string[],
  nameOf: (path: string) => string,
  outer: Variables,
): Map<string, Value> {
  return paths.reduce(
    (earlier, path) => parseEnvFile(nameOf(path), readTextIfAny(path) ?? '', outer, earlier),
    new Map<string, Value>(),
  );
}

/** @throws SelectionError if a `COMPOSE_*` setting that mqlab does not implement may change the selection. */
export function requireKnownSettings({ paths, dotenv }: Selection, env: NodeJS.ProcessEnv): void {
  const texts = paths.map((path) => readTextIfAny(path) ?? '').join('\n');
  const isUsersOwn = (name: string): boolean => texts.includes(`$${name}`) || texts.includes(`\${${name}`);
  const unknown = [...Object.keys(env), ...dotenv.keys()].find(
    (name) => name.startsWith('COMPOSE_') && !IMPLEMENTED.test(name) && !WITHOUT_EFFECT.test(name) && !isUsersOwn(name),
  );
  if (unknown !== undefined)
    throw new SelectionError(`mqlab does not know ${unknown}, which may change what Compose selects. Unset it.`);
  // Compose then keeps the COMPOSE_* settings of that file, and drops the others.
  if (env.COMPOSE_DISABLE_ENV_FILE === undefined && isDisabled(dotenv.get('COMPOSE_DISABLE_ENV_FILE')?.text))
    throw new SelectionError('COMPOSE_DISABLE_ENV_FILE is set in an env file. Export it instead, or remove it.');
}

function envFilesIn(directory: string, cwd: string, env: NodeJS.ProcessEnv): string[] {
  const named = (env.COMPOSE_ENV_FILES ?? '').split(',').filter(Boolean);
  if (named.length > 0) return named.map((path) => existingFile('COMPOSE_ENV_FILES', path, cwd));
  return isDisabled(env.COMPOSE_DISABLE_ENV_FILE) ? [] : [join(directory, '.env')];
}

function isDisabled(text = '0'): boolean {
  if (/^(0|f|F|false|False|FALSE)$/.test(text)) return false;
  if (/^(1|t|T|true|True|TRUE)$/.test(text)) return true;
  throw new SelectionError('COMPOSE_DISABLE_ENV_FILE: expected true or false.');
}

function namedFiles(cwd: string, variables: Variables): string[] | undefined {
  const named = variables('COMPOSE_FILE')?.text;
  if (named !== undefined && /^-$|:\/\/|git@/.test(named))
    throw new SelectionError(
      'COMPOSE_FILE does not name a local file. Save the output of "docker compose config", and pass it with --compose.',
    );
  return named
    ?.split(variables('COMPOSE_PATH_SEPARATOR')?.text || delimiter)
    .map((path) => existingFile('COMPOSE_FILE', path, cwd));
}

function existingFile(setting: string, path: string, cwd: string): string {
  const file = resolve(cwd, path);
  if (existsSync(file) && !statSync(file).isDirectory()) return file;
  throw new SelectionError(`${setting} names "${path}", which is not a file.`);
}

/** The search stays within the repository. */
function standardFiles(cwd: string): string[] {
  const directories = ancestorsOf(cwd);
  const top = directories.findIndex((each) => existsSync(join(each, '.git')));
  for (const directory of directories.slice(0, Math.max(top, 0) + 1)) {
    const [main, override] = [NAMES, OVERRIDES].map((names) =>
      names.map((name) => join(directory, name)).find(existsSync),
    );
    if (main !== undefined) return override === undefined ? [main] : [main, override];
  }
  return [];
}
