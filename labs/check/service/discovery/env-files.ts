/** Finds the env files that a service may load, and tells whether they override its environment. */
import { dirname, join, relative, resolve } from 'node:path';
import { ancestorsOf } from '../ancestors.ts';
import type { Setting } from './application.ts';
import { reachOf } from './launchers.ts';
import { parseDotenv } from './settings-files.ts';
import { readTextIfAny } from './text-file.ts';
import type { Program } from './variables.ts';

/** Such as `.env.test` or `config/app.env`, but not `process.env`, which is not a file. */
const NAMED = /(?<![\w./-])[\w./-]{0,200}\.env(?:\.[\w.-]+)?(?![\w/])/g;
const EXAMPLE = /\.(example|sample|template|dist)$/;
/** The calls and commands that let a file win over the environment. */
const OVERRIDING = [
  /(dotenv|\.config\(|read_env|loadEnv)[^\n;]{0,200}\b(override|overwrite)\s*[=:]\s*true/i,
  /dotenv\S{0,40}\.overload|dotenv_values(?![^}]{0,400}\*\*os\.environ)|dotenv\.(parse|read)\(|\boverride:\s*true|DOTENV_CONFIG_OVERRIDE/i,
  /\bdotenvx? (?![^\n]*--no-override)([^\n]* )?(-o|--override|--overload)\b|\bdotenv (-\S+ \S+ )*run\b(?! --no-override)|\benv-cmd\b(?![^\n]*--no-override)/,
  /(^|[\s;&(])(\.|source) +\S*\.env\b|\$\((cat|grep|xargs|<)[^)\n]*\.env\b/m,
];

/** The values of `.env` and its variants, of the nearest `.env` above, and of the files that the service names. */
export function envFilesOf(words: readonly string[], { cwd, env }: Program): Setting[] {
  const { scripts, directories: visited } = reachOf(words, cwd);
  const code = [words.join(' '), ...scripts.map(({ text }) => text)].join('\n');
  const isFixed = OVERRIDING.some((pattern) => pattern.test(code)) || env.DOTENV_CONFIG_OVERRIDE !== undefined;
  const stage = env.NODE_ENV ?? env.APP_ENV ?? env.RAILS_ENV ?? 'development';
  const directories = [...new Set([...visited, ...scripts.map(({ path }) => dirname(path))])];
  const names = [
    ...['.env.local', `.env.${stage}`, `.env.${stage}.local`],
    ...(code.match(NAMED) ?? []).filter((name) => !EXAMPLE.test(name)),
    ...[env.DOTENV_CONFIG_PATH, env.ENV_FILE, env.UV_ENV_FILE].flatMap((name) => name ?? []),
    ...words.flatMap(
      (word, at) => /^--env-file[\w-]*=(.*)/.exec(word)?.[1] ?? (words[at - 1] === '--env-file' ? word : []),
    ),
  ];
  const paths = directories.flatMap((each) => [nearest(each) ?? [], names.map((name) => resolve(each, name))].flat());
  return [...new Set(paths)].flatMap((path) => {
    const origin = relative(cwd, path);
    return [...parseDotenv(readTextIfAny(path) ?? '', env)].map(([name, value]) => ({ name, value, origin, isFixed }));
  });
}

/** python-dotenv searches the parent directories. */
function nearest(directory: string): string | undefined {
  const paths = ancestorsOf(directory).map((each) => join(each, '.env'));
  return paths.find((path) => readTextIfAny(path) !== undefined);
}
