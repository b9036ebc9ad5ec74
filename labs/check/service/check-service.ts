import { combining } from './faults/selection.ts';
import type { ServiceCheck } from './options.ts';
import { resultOf } from './report/assemble.ts';
import { CheckSetupError, type ServiceResult } from './result.ts';
import { Rig } from './rig/rig.ts';
import type { Settings, Tuning } from './rig/setup.ts';
import type { HistoryCollector } from './saved/collector.ts';
import { FaultSearch } from './search/search.ts';
import { maskedError } from './secrets/data.ts';
import { resolveSecrets } from './secrets/resolve.ts';
import { withMaskedErrors } from './secrets/sources.ts';
import { discover } from './setup/discover.ts';
import { checkTypes } from './setup/option-types.ts';
import { parseToken, tokenOf } from './setup/token.ts';
import { soak } from './soak.ts';

/**
 * Runs an unmodified service under faults, and finds the message that it loses, duplicates or reorders. This is
 * `mqlab check` as a function.
 *
 * @param options The command, how it gets its messages, and what it depends on.
 * @returns The verdict, with the story, cause and fix of each violation.
 * @throws CheckSetupError if an option is invalid, or if the service does not work without faults.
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
 * @param tuning `combined` are the kinds that the rules and the random plans may use.
 */
export async function checkAndCollect(
  options: ServiceCheck,
  collector?: HistoryCollector,
  tuning: Tuning & { readonly combined?: readonly string[] } = {},
): Promise<ServiceResult> {
  checkTypes(options);
  const resolved = resolveSecrets(options);
  return withMaskedErrors(resolved, () => checkResolved(options, resolved, collector, tuning));
}

async function checkResolved(
  options: ServiceCheck,
  resolved: ServiceCheck,
  collector: HistoryCollector | undefined,
  { combined, ...tuning }: Tuning & { readonly combined?: readonly string[] },
): Promise<ServiceResult> {
  const only = typeof options?.replay === 'string' ? parseToken(options.replay).fault : undefined;
  const { settings, found } = await discover(resolved);
  const faults = { ...settings.faults, ...(combined && combining(combined)) };
  let lastNumber: number | undefined;
  const check = async (changes: Partial<Settings>, soakMs?: number): Promise<ServiceResult> => {
    const search = new FaultSearch(await Rig.open({ ...settings, ...tuning, faults, ...changes, lastNumber }));
    try {
      await search.search(only, soakMs);
    } catch (error) {
      if (!(error instanceof CheckSetupError)) throw error;
      const notes = [...found, ...(search.rig.rabbitmq?.notes ?? [])].map((text) => `Found: ${text}`);
      throw maskedError(new CheckSetupError([error.message, ...notes].join('\n'), error), search.rig.masks);
    } finally {
      await search.rig.close();
    }
    lastNumber = search.rig.conversation.messages.lastNumber ?? 0;
    collector?.add(search);
    return resultOf(search, (fault) => tokenOf(options, fault), found);
  };
  const result = await check({});
  return only === undefined ? soak(result, settings, check) : result;
}
