/** The options that every kind of `mqlab lab run` takes from its flags: a lab, a user's file, or a sweep. */
import { TOPIC_PREFIX_DEFAULT } from '@mqlab/bench/common/cleanup/topic-prefix.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { oneOf, UsageError, wholeNumber } from '@mqlab/core/support/usage-error.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { CLIENT_NAMES } from '../kit/drivers/driver.ts';
import type { RunLabOptions } from '../kit/engine/lab-runner.ts';
import { RUNS_MAX } from '../kit/engine/search.ts';
import { TARGET_KINDS } from '../kit/targets/target.ts';
import { environmentOf, type RunFlags } from './lab-flags.ts';
import { LAB_WORDS } from './lab-words.ts';

/** With `--brief`, the quick profile runs few plans of each fix. */
const BRIEF_SEARCH = { quickRunsMin: 16, searchMsMax: 0 } as const;

export async function optionsOf(flags: RunFlags): Promise<RunLabOptions> {
  const targets = flags.target?.map((each) => oneOf('--target', each, TARGET_KINDS));
  if (targets?.includes('external') && flags.bootstrapServer === undefined) {
    throw new UsageError('--target external requires --bootstrap-server HOST:PORT');
  }
  const isShort = flags.brief === true && flags.profile === 'quick';
  return {
    ...(isShort ? BRIEF_SEARCH : {}),
    profile: oneOf('--profile', flags.profile, ['quick', 'full']),
    targets,
    clients: flags.client?.map((each) => oneOf('--client', each, CLIENT_NAMES)) ?? (isShort ? ['mqlab'] : undefined),
    seed: flags.seed === undefined ? undefined : wholeNumber('--seed', flags.seed, 0, 0xffff_ffff),
    runs: flags.runs === undefined ? undefined : wholeNumber('--runs', flags.runs, 1, RUNS_MAX),
    ...(await environmentOf(flags)),
  };
}

/** Says what the run creates on the user's cluster, if it uses one. */
export function announceCluster({ bootstrap, targets, topicPrefix }: RunLabOptions, language: Language): void {
  if (bootstrap !== undefined && (targets?.includes('external') ?? true))
    note(LAB_WORDS[language].prefix(bootstrap, topicPrefix ?? TOPIC_PREFIX_DEFAULT));
}
