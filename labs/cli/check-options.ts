/** Combines the flags of `mqlab check`, its config file and the options saved for a replay token. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { confirmed } from '@mqlab/core/cli/kit/confirm.ts';
import { UsageError, wholeNumber } from '@mqlab/core/support/usage-error.ts';
import { seekAgreement } from '../check/service/isolation/availability.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import { expectTexts } from '../check/service/rig/expectations.ts';
import { alternativeFor } from '../check/service/setup/option.ts';
import { flagOf, type OptionKey, type Output, optionOf } from '../check/service/setup/option-table.ts';
import { checkTypes } from '../check/service/setup/option-types.ts';
import { savedOptions } from './check-cache.ts';
import { existingConfig, fileOptions, keyOf, pairsIn } from './check-file.ts';
import { withIsolationOfFiles, withIsolationOfToken } from './check-replay.ts';

/** A flag has its option's name, unless the table gives it another. Its value is still a text, or a list of them. */
export interface CheckFlags extends Output, Pick<ServiceCheck, 'lang' | 'replay' | 'expect' | 'ignore'> {
  readonly [flag: string]: unknown;
  readonly config?: string;
  readonly example?: boolean;
  readonly judge?: string;
  readonly init?: boolean;
  readonly capture?: string;
  readonly sampleFrom?: string;
  readonly compose?: readonly string[];
  readonly composeService?: string;
  readonly ignoreCompose?: boolean;
  readonly printSchema?: boolean;
}

export function optionsOf(words: readonly string[], flags: CheckFlags): ServiceCheck & Output {
  const { config, example, judge, init, capture, sampleFrom, compose, composeService, ignoreCompose, ...given } = flags;
  const file = config ?? (init ? undefined : existingConfig());
  const isBareReplay = given.replay !== undefined && words.length === 0 && config === undefined;
  const saved = isBareReplay ? savedOptions(given.replay!) : undefined;
  if (isBareReplay && saved === undefined && file === undefined) {
    throw new UsageError(
      '--replay: this token was not created on this machine. Add the options and the command of the check. To see its result without the service, use --judge on its check-history.json.',
    );
  }
  let base: ServiceCheck = saved ?? (file === undefined ? {} : fileOptions(file));
  checkTypes(base, true);
  if (given.replay !== undefined && switchOf(given.isolate) !== false)
    base = saved === undefined ? withIsolationOfToken(base, given.replay) : withIsolationOfFiles(base);
  const options: Record<string, unknown> = { cwd: process.cwd(), ...base };
  // A path in a flag is relative to the current directory, also with a config file elsewhere.
  const isElsewhere = options.cwd !== process.cwd();
  for (const [name, value] of Object.entries(given)) {
    const key = keyOf(name) as OptionKey;
    const { type, isAdded, path } = optionOf(key) ?? {};
    if (type?.spelling === 'pairs') options[key] = Object.assign({}, options[key], pairsIn(flagOf(key), type, value));
    else if (type?.range) options[key] = wholeNumber(flagOf(key), value as string, ...type.range);
    else if (type && alternativeFor(type, true)) options[key] = switchOf(value);
    else if (isAdded) options[key] = [options[key] ?? [], value].flat();
    else if (path === 'check' && isElsewhere)
      options[key] = Array.isArray(value) ? value.map((each) => resolve(each)) : resolve(value as string);
    else options[key] = value;
  }
  if (given.input !== undefined && !init) options.input = resolve(given.input as string);
  if (given.expect !== undefined) options.expect = expectationsOf(base.expect, [given.expect as string[]].flat());
  if (options.commandConfig !== undefined && options.bootstrapServer === undefined && sampleFrom === undefined) {
    throw new UsageError('--command-config needs --bootstrap-server');
  }
  if (words.length === 0) return base.services === undefined ? { ...options, command: base.command ?? [] } : options;
  // A command line in one pair of quotes.
  const isLine = words.length === 1 && /\s/.test(words[0]!) && !existsSync(words[0]!);
  const { services, ...rest } = options;
  return { ...rest, command: isLine ? words[0]! : words };
}

/** Without a terminal, only the option `isolate` can agree to a check without isolation. */
export async function askIfNotIsolated(options: ServiceCheck): Promise<void> {
  if (process.stdin.isTTY && process.stderr.isTTY) await seekAgreement(options, (text) => confirmed(`${text} [y/N] `));
}

/** The value of a flag that may be followed by `true` or `false`. */
export function switchOf(value: unknown): unknown {
  return value === 'true' || (value !== 'false' && value);
}

/** The flags come last, so they override the file for the same effect. */
function expectationsOf(base: ServiceCheck['expect'] = [], flags: readonly string[]): string | string[] {
  const all = [...expectTexts(base), ...flags];
  return all.length === 1 ? all[0]! : all;
}
