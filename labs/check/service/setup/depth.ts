/** Validates the options that choose which part of the search a check runs. */
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import type { Settings } from '../rig/setup.ts';

const SHARDS_MAX = 16;

/** A replay runs one fault, so it ignores these options. */
export function depthOf({ profile, shard, replay }: ServiceCheck): Pick<Settings, 'isQuick' | 'part'> {
  if (replay !== undefined) return {};
  if (shard === undefined) return { isQuick: profile === 'quick' };
  const [, index = 0, count = 0] = (/^\s*(\d+)\s*\/\s*(\d+)\s*$/.exec(shard) ?? []).map(Number);
  if (index < 1 || index > count || count > SHARDS_MAX)
    throw new CheckSetupError(
      `--shard ${shard}: expected I/N, such as 2/4, with I from 1 to N and N up to ${SHARDS_MAX}`,
    );
  if (profile === 'quick')
    throw new CheckSetupError('--shard divides the default profile, but the profile is quick. Use --profile default.');
  return { part: { index, count } };
}
