/** Combines the flags of `mqlab check`, its JSON file and the options saved for a replay token. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { readJson } from '@mqlab/core/cli/kit/text-file.ts';
import { UsageError, wholeNumber } from '@mqlab/core/cli/kit/usage-error.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import { optionsHash, parseToken } from '../check/service/token.ts';

type Plain = Omit<
  ServiceCheck,
  'command' | 'cwd' | 'env' | 'dependencies' | 'headers' | 'port' | 'partitions' | 'onProgress'
>;

/** Where the result goes. */
export interface Output {
  readonly out?: string | undefined;
  readonly junit?: string | undefined;
  readonly json?: boolean | undefined;
}

export interface CheckFlags extends Plain, Output {
  readonly dependency?: readonly string[];
  readonly header?: readonly string[];
  readonly env?: readonly string[];
  readonly port?: string;
  readonly partitions?: string;
  readonly config?: string;
  readonly example?: boolean;
}

export function optionsOf(words: readonly string[], flags: CheckFlags): ServiceCheck & Output {
  const { dependency, header, env, port, partitions, config, example, ...plain } = flags;
  const isBareReplay = plain.replay !== undefined && words.length === 0 && config === undefined;
  const base = isBareReplay ? savedOptions(plain.replay!) : config === undefined ? {} : fileOptions(config);
  // A command line in one pair of quotes.
  const isLine = words.length === 1 && /\s/.test(words[0]!) && !existsSync(words[0]!);
  return {
    cwd: process.cwd(),
    ...base,
    ...plain,
    ...(plain.input === undefined ? {} : { input: resolve(plain.input) }),
    ...(port === undefined ? {} : { port: wholeNumber('--port', port, 1, 65_535) }),
    ...(partitions === undefined ? {} : { partitions: wholeNumber('--partitions', partitions, 1, 16) }),
    ...(dependency === undefined
      ? {}
      : { dependencies: { ...base.dependencies, ...pairsOf('--dependency', dependency) } }),
    ...(header === undefined ? {} : { headers: { ...base.headers, ...pairsOf('--header', header) } }),
    ...(env === undefined ? {} : { env: { ...base.env, ...pairsOf('--env', env) } }),
    command: words.length === 0 ? (base.command ?? []) : isLine ? words[0]! : words,
  };
}

/** Keeps the options where a replay token finds them. They can contain passwords, so they stay out of the report. */
export function saveOptions({ replay, ...options }: ServiceCheck): void {
  const path = savedPath(optionsHash(options));
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, JSON.stringify(options), { mode: 0o600 });
}

function savedPath(hash: string): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'mqlab', `check-${hash}.json`);
}

function savedOptions(token: string): Partial<ServiceCheck> {
  const path = savedPath(parseToken(token).hash);
  if (existsSync(path)) return readJson('--replay', path) as ServiceCheck;
  throw new UsageError(
    '--replay: this token was not created on this machine. Add the options and the command of the check.',
  );
}

/** Keys may be written as options (`effectsTopic`) or as flags (`effects-topic`). Commands run in the file's directory. */
function fileOptions(path: string): Partial<ServiceCheck> & Output {
  const content = readJson('--config', path);
  if (typeof content !== 'object' || content === null || Array.isArray(content)) {
    throw new UsageError(`--config ${path}: expected a JSON object, such as {"topic": "orders"}`);
  }
  const entries = Object.entries(content).map(([key, value]: [string, unknown]) => {
    const name = key
      .replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase())
      .replace(/^dependency$/, 'dependencies')
      .replace(/^header$/, 'headers');
    const isPairs =
      ['dependencies', 'headers', 'env'].includes(name) && (typeof value === 'string' || Array.isArray(value));
    return [name, isPairs ? pairsOf(`--config ${path}: ${key}`, [value].flat().map(String)) : value];
  });
  const options: Record<string, unknown> = Object.fromEntries(entries);
  const cwd = resolve(dirname(path), String(options.cwd ?? '.'));
  for (const name of ['commandConfig', 'out', 'junit'].filter((each) => options[each] !== undefined)) {
    const value = options[name];
    if (typeof value !== 'string') throw new UsageError(`--config ${path}: "${name}" must be a path`);
    options[name] = resolve(cwd, value);
  }
  if (typeof options.message === 'object') options.message = JSON.stringify(options.message);
  return { ...options, cwd };
}

function pairsOf(flag: string, texts: readonly string[]): Record<string, string> {
  const pairs = new Map<string, string>();
  for (const text of texts) {
    const [, name, value] = /^([^=:/]+)=(.*)$/s.exec(text) ?? [];
    if (name === undefined)
      throw new UsageError(`${flag} ${text}: expected NAME=VALUE, such as REDIS_ADDR=127.0.0.1:6379`);
    if (pairs.has(name)) throw new UsageError(`${flag}: ${name} is given twice`);
    pairs.set(name, value!);
  }
  return Object.fromEntries(pairs);
}
