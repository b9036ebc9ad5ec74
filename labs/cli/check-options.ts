/** Combines the flags of `mqlab check`, its config file and the options saved for a replay token. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UsageError, wholeNumber } from '@mqlab/core/cli/kit/usage-error.ts';
import { readConfig } from '../check/service/discovery/config-file.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import { maskSecrets } from '../check/service/protocols/masking.ts';
import { savedOptions } from './check-cache.ts';

export { saveOptions } from './check-cache.ts';

export const DEFAULT_CONFIG = 'mqlab.yaml';
/** The flags that take a whole number, with their limits. */
const NUMBERS = { port: 65_535, partitions: 16, keys: 1000, minConcurrency: 1000 } as const;
/** The flags that take NAME=VALUE, and their options. */
const PAIRS = { dependency: 'dependencies', header: 'headers', env: 'env', reader: 'readers' } as const;

type Plain = Omit<
  ServiceCheck,
  keyof typeof NUMBERS | (typeof PAIRS)[keyof typeof PAIRS] | 'command' | 'cwd' | 'onProgress'
>;

/** Where the result goes. */
export interface Output {
  readonly out?: string | undefined;
  readonly junit?: string | undefined;
  readonly json?: boolean | undefined;
}

export interface CheckFlags
  extends Plain,
    Output,
    Partial<Record<keyof typeof NUMBERS, string>>,
    Partial<Record<keyof typeof PAIRS, readonly string[]>> {
  readonly config?: string;
  readonly example?: boolean;
  readonly judge?: string;
  readonly init?: boolean;
  readonly sampleFrom?: string;
}

export function optionsOf(words: readonly string[], flags: CheckFlags): ServiceCheck & Output {
  const { config, example, judge, init, sampleFrom, ...given } = flags;
  const file = config ?? (!init && existsSync(DEFAULT_CONFIG) ? DEFAULT_CONFIG : undefined);
  const isBareReplay = given.replay !== undefined && words.length === 0 && config === undefined;
  const saved = isBareReplay ? savedOptions(given.replay!) : undefined;
  if (isBareReplay && saved === undefined && file === undefined) {
    throw new UsageError(
      '--replay: this token was not created on this machine. Add the options and the command of the check. To see its result without the service, use --judge on its check-history.json.',
    );
  }
  const base = saved ?? (file === undefined ? {} : fileOptions(file));
  const options: Record<string, unknown> = { cwd: process.cwd(), ...base };
  for (const [name, value] of Object.entries(given)) {
    const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    const pairs = PAIRS[name as keyof typeof PAIRS];
    if (pairs !== undefined) options[pairs] = { ...base[pairs], ...pairsOf(flag, value as string[]) };
    else if (name in NUMBERS)
      options[name] = wholeNumber(flag, value as string, 1, NUMBERS[name as keyof typeof NUMBERS]);
    else options[name] = value;
  }
  // A path in a flag is relative to the current directory, also with a config file elsewhere.
  const isElsewhere = options.cwd !== process.cwd();
  if (given.input !== undefined) options.input = init ? given.input : resolve(given.input);
  if (given.schema !== undefined && isElsewhere) options.schema = resolve(given.schema);
  for (const name of ['sqlite', 'template'] as const) {
    if (given[name] !== undefined && isElsewhere) options[name] = [given[name]].flat().map((path) => resolve(path));
  }
  if (given.expect !== undefined) options.expect = expectationsOf(base.expect, [given.expect as string[]].flat());
  if (given.ignore !== undefined) options.ignore = [base.ignore ?? [], given.ignore].flat();
  if (options.commandConfig !== undefined && options.bootstrapServer === undefined && sampleFrom === undefined) {
    throw new UsageError('--command-config needs --bootstrap-server');
  }
  if (words.length === 0) return base.services === undefined ? { ...options, command: base.command ?? [] } : options;
  // A command line in one pair of quotes.
  const isLine = words.length === 1 && /\s/.test(words[0]!) && !existsSync(words[0]!);
  const { services, ...rest } = options;
  return { ...rest, command: isLine ? words[0]! : words };
}

/** The flags come last, so they override the file for the same effect. */
function expectationsOf(base: ServiceCheck['expect'] = [], flags: readonly string[]): string | string[] {
  const earlier =
    typeof base === 'string' || Array.isArray(base)
      ? [base].flat()
      : Object.entries(base).map((pair) => pair.join('='));
  const all = [...earlier, ...flags];
  return all.length === 1 ? all[0] : all;
}

/** Keys may be written as options (`effectsTopic`) or as flags (`effects-topic`). Commands run in the file's directory. */
function fileOptions(path: string): Partial<ServiceCheck> & Output {
  const content = readConfig('--config', path);
  if (typeof content !== 'object' || content === null || Array.isArray(content)) {
    throw new UsageError(`--config ${path}: expected options, such as topic: orders`);
  }
  const entries = Object.entries(content).map(([key, value]: [string, unknown]) => {
    const camel = key.replace(/[-_](\w)/g, (_, letter: string) => letter.toUpperCase());
    const name = Object.hasOwn(PAIRS, camel) ? PAIRS[camel as keyof typeof PAIRS] : camel;
    const isPairs = (Object.values(PAIRS) as string[]).includes(name);
    return [name, isPairs ? pairsIn(`--config ${path}: ${key}`, value) : value];
  });
  // A key whose entries are all commented out has no value.
  const options: Record<string, unknown> = Object.fromEntries(entries.filter(([, value]) => value !== null));
  const cwd = resolve(dirname(path), String(options.cwd ?? '.'));
  for (const name of ['commandConfig', 'out', 'junit'].filter((each) => options[each] !== undefined)) {
    const value = options[name];
    if (typeof value !== 'string') throw new UsageError(`--config ${path}: "${name}" must be a path`);
    options[name] = resolve(cwd, value);
  }
  const parts = [
    options,
    options.setup,
    options.sequence,
    ...[options.services, options.stubs].map((each) => Object.values(each ?? {})),
  ];
  for (const part of parts.flat() as (Record<string, unknown> | undefined)[]) {
    if (typeof part !== 'object' || part === null) continue;
    if (typeof part.message === 'object') part.message = JSON.stringify(part.message);
    if (Array.isArray(part.command))
      part.command = part.command.map((word) => (typeof word === 'number' ? String(word) : word));
    for (const name of ['env', 'headers'])
      if (part[name]) part[name] = pairsIn(`--config ${path}: ${name}`, part[name]);
  }
  return { ...options, cwd };
}

/** An object, or NAME=VALUE texts. YAML reads `PORT: 8080` as a number. */
function pairsIn(where: string, value: unknown): unknown {
  if (typeof value === 'string' || Array.isArray(value)) return pairsOf(where, [value].flat().map(String));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [
      name,
      ['number', 'boolean'].includes(typeof each) ? String(each) : each,
    ]),
  );
}

function pairsOf(flag: string, texts: readonly string[]): Record<string, string> {
  const pairs = new Map<string, string>();
  for (const text of texts) {
    const [, name, value] = /^([^=:/]+)=(.*)$/s.exec(text) ?? [];
    if (name === undefined)
      throw new UsageError(`${flag} ${maskSecrets(text)}: expected NAME=VALUE, such as REDIS_ADDR=127.0.0.1:6379`);
    if (pairs.has(name)) throw new UsageError(`${flag}: ${name} is given twice`);
    pairs.set(name, value!);
  }
  return Object.fromEntries(pairs);
}
