import { checkOnRigs } from './check-on-rigs.ts';
import { combining } from './faults/selection.ts';
import { announceIsolation } from './isolation/availability.ts';
import type { ServiceCheck } from './options.ts';
import { withFootprint } from './report/network.ts';
import type { ServiceResult } from './result.ts';
import { Footprint } from './rig/footprint.ts';
import { Rig } from './rig/rig.ts';
import type { Tuning } from './rig/setup.ts';
import type { HistoryCollector } from './saved/collector.ts';
import { resolveSecrets } from './secrets/resolve.ts';
import { withMaskedErrors } from './secrets/sources.ts';
import { discover } from './setup/discover.ts';
import { checkTypes } from './setup/option-types.ts';
import { parseToken, tokenOf } from './setup/token.ts';

/**
 * Runs an unmodified service under faults, and finds the message that it loses, duplicates or reorders. This is
 * `mqlab check` as a function.
 *
 * @param options The command, how it gets its messages, and what it depends on.
 * @returns The verdict, with the story, cause and fix of each violation.
 * @throws CheckSetupError if an option is invalid, if the service does not work without faults, or if
 *   it cannot be isolated and `isolate` is not `auto` or `false`.
 * @example
 * const { verdict, violations } = await checkService({
 *   command: ['python', 'billing.py'],
 *   topic: 'orders',
 *   dependencies: { REDIS_ADDR: '127.0.0.1:6379' },
 * });
 */
export function checkService(options: ServiceCheck): Promise<ServiceResult> {
  return checkAndCollect(options);
}

/**
 * `checkService`, which also gives its runs to a collector.
 *
 * @param tuning `combined` are the kinds that the rules and the random plans may use. `onRig` gets each rig.
 */
export async function checkAndCollect(
  options: ServiceCheck,
  collector?: HistoryCollector,
  {
    combined,
    onRig,
    footprint = new Footprint(),
    ...tuning
  }: Tuning & { readonly combined?: readonly string[]; onRig?(rig: Rig): void } = {},
): Promise<ServiceResult> {
  checkTypes(options);
  const resolved = resolveSecrets(options);
  return withMaskedErrors(resolved, async () => {
    const only = typeof options?.replay === 'string' ? parseToken(options.replay).fault : undefined;
    announceIsolation(resolved);
    const { jobs, found } = await withFootprint(footprint, () => discover(resolved, { footprint, ...tuning }));
    const tuned = jobs.map((each) => ({
      ...each,
      ...tuning,
      faults: { ...each.faults, ...(combined && combining(combined)) },
    }));
    const open: typeof Rig.open = async (...args) => {
      const rig = await Rig.open(...args);
      onRig?.(rig);
      return rig;
    };
    return checkOnRigs(tuned, open, { only, found, collector, tokenFor: (fault) => tokenOf(options, fault) });
  }).finally(() => footprint.close());
}
