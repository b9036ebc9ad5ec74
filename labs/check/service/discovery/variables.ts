/** The words of a service's command, and the variables that it gets from the command, the environment and `.env`. */
import { resolve } from 'node:path';
import { attempt } from '@mqlab/core/support/errors.ts';
import type { Setting } from './application.ts';
import { parseDotenv } from './settings-files.ts';
import { readSearchedHead, readTextIfAny } from './text-file.ts';

export const ENVIRONMENT = 'the environment';
const SCRIPT = /\.([cm]?[jt]s|py|rb|php|go|java|sh)$/;
/** As a worker or a server names it, such as `billing.tasks` or `billing:app`. */
const PYTHON_MODULE = /^(?:--app=)?([a-z_]\w*(?:\.\w+)*)(?::[\w.]+)?$/i;

export interface Program {
  readonly command: string | readonly string[];
  readonly cwd: string;
  /** The whole environment of the process. */
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** Includes the words of `sh -c`, of Java's argument files and of an npm script. */
export function wordsOf(command: string | readonly string[], cwd: string): string[] {
  const words = typeof command === 'string' ? split(command) : command;
  return words.flatMap((word, index) => {
    if (words[index - 1] === '-c' && /sh$/.test(words[index - 2] ?? '')) return split(word);
    if (word.startsWith('@'))
      return split(readTextIfAny(resolve(cwd, word.slice(1)))?.replace(/^\s*#.*/gm, '') ?? word);
    const isScript = index > 0 && /^(npm|pnpm|yarn)$/.test(words[0]!) && index === (words[1] === 'run' ? 2 : 1);
    return isScript ? [word, ...split(npmScript(word, cwd))] : [word];
  });
}

/** The directories in which a shell command runs its programs. */
export function directoriesOf({ command, cwd }: Omit<Program, 'env'>): string[] {
  const words = wordsOf(command, cwd);
  const directories = [cwd];
  for (const [index, word] of words.entries())
    if (/(^|[(;&])cd$/.test(words[index - 1] ?? ''))
      directories.push(resolve(directories.at(-1)!, word.replace(/[;&].*/, '')));
  return directories;
}

function split(text: string): string[] {
  const words = text.match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? [];
  return words.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'));
}

function npmScript(name: string, cwd: string): string {
  const text = readTextIfAny(resolve(cwd, 'package.json'), 'schema') ?? '{}';
  return attempt(() => String(JSON.parse(text).scripts?.[name] ?? '')) ?? '';
}

/** The values of `.env`, or of the files of `--env-file`. */
function dotenvOf(words: readonly string[], cwd: string, env: Program['env']): Setting[] {
  const named = words.flatMap(
    (word, index) =>
      /^--env-file(?:-if-exists)?=(.*)/.exec(word)?.[1] ?? (words[index - 1] === '--env-file' ? word : []),
  );
  return (named.length > 0 ? named : ['.env']).flatMap((origin) =>
    [...parseDotenv(readTextIfAny(resolve(cwd, origin)) ?? '', env)].map(([name, value]) => ({ name, value, origin })),
  );
}

export function variablesOf(words: readonly string[], cwd: string, env: Program['env']): Map<string, Setting> {
  const variables = new Map(dotenvOf(words, cwd, env).map((setting) => [setting.name, setting]));
  for (const [name, value] of Object.entries(env)) {
    if (value !== undefined && variables.get(name)?.value !== value)
      variables.set(name, { name, value, origin: ENVIRONMENT });
  }
  for (const word of words) {
    const [, name, value] = /^([A-Z][A-Z\d_]*)=([^$]*)$/.exec(word) ?? [];
    if (name !== undefined) variables.set(name, { name, value: value!, origin: 'the command', isFixed: true });
  }
  return variables;
}

export function scriptsOf(words: readonly string[], cwd: string): { readonly path: string; readonly text: string }[] {
  return words
    .flatMap((word) =>
      SCRIPT.test(word) ? word : (PYTHON_MODULE.exec(word)?.[1]?.replaceAll('.', '/').concat('.py') ?? []),
    )
    .map((word) => resolve(cwd, word))
    .flatMap((path) => {
      const text = readSearchedHead(path);
      return text === undefined ? [] : { path, text };
    });
}

/** The names of the variables that the scripts in the command read. */
export function variablesReadBy(words: readonly string[], cwd: string): string[] {
  const reads = /env(?:iron)?(?:\.get|\.fetch)?(?:\.|[[(]\s*["'`])([A-Z][A-Z\d_]*)\b/gi;
  return scriptsOf(words, cwd).flatMap(({ text }) => [...text.matchAll(reads)].map(([, name]) => name!));
}
