/** Combines the flags of `mqlab check`, its config file and the options saved for a replay token. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError, wholeNumber } from '@mqlab/core/cli/kit/usage-error.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import { INTEGERS_MAX, type KEYS_OF_FLAGS } from '../check/service/setup/option-schema.ts';
import { checkTypes } from '../check/service/setup/option-types.ts';
import { savedOptions } from './check-cache.ts';
import { existingConfig, fileOptions, keyOf, PAIRS, pairsIn } from './check-file.ts';

export { saveOptions } from './check-cache.ts';
export { DEFAULT_CONFIG } from './check-file.ts';

type Integer = keyof typeof INTEGERS_MAX;
type Repeated = keyof typeof KEYS_OF_FLAGS;
type Plain = Omit<ServiceCheck, Integer | (typeof KEYS_OF_FLAGS)[Repeated] | 'env' | 'command' | 'cwd' | 'onProgress'>;

/** Where the result goes. */
export interface Output {
  readonly out?: string | undefined;
  readonly junit?: string | undefined;
  readonly json?: boolean | undefined;
}

export interface CheckFlags
  extends Plain,
    Output,
    Partial<Record<Integer, string>>,
    Partial<Record<Repeated | 'env', readonly string[]>> {
  readonly config?: string;
  readonly example?: boolean;
  readonly judge?: string;
  readonly init?: boolean;
  readonly sampleFrom?: string;
  readonly compose?: readonly string[];
  readonly composeService?: string;
  readonly ignoreCompose?: boolean;
  readonly printSchema?: boolean;
}

export function optionsOf(words: readonly string[], flags: CheckFlags): ServiceCheck & Output {
  const { config, example, judge, init, sampleFrom, compose, composeService, ignoreCompose, ...given } = flags;
  const file = config ?? (init ? undefined : existingConfig());
  const isBareReplay = given.replay !== undefined && words.length === 0 && config === undefined;
  const saved = isBareReplay ? savedOptions(given.replay!) : undefined;
  if (isBareReplay && saved === undefined && file === undefined) {
    throw new UsageError(
      '--replay: this token was not created on this machine. Add the options and the command of the check. To see its result without the service, use --judge on its check-history.json.',
    );
  }
  const base: ServiceCheck = saved ?? (file === undefined ? {} : fileOptions(file));
  checkTypes(base, true);
  const options: Record<string, unknown> = { cwd: process.cwd(), ...base };
  for (const [name, value] of Object.entries(given)) {
    const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    const key = keyOf(name);
    if (PAIRS.includes(key)) options[key] = Object.assign({}, options[key], pairsIn(flag, key, value));
    else if (key === 'topics') options.topics = [base.topics ?? [], value].flat();
    else if (name in INTEGERS_MAX) options[name] = wholeNumber(flag, value as string, 1, INTEGERS_MAX[name as Integer]);
    else options[name] = value;
  }
  // A path in a flag is relative to the current directory, also with a config file elsewhere.
  const isElsewhere = options.cwd !== process.cwd();
  if (given.input !== undefined) options.input = init ? given.input : resolve(given.input);
  for (const name of ['schema', 'definitions'] as const) {
    if (given[name] !== undefined && isElsewhere) options[name] = resolve(given[name]);
  }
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
