/** A check from its settings to its result, on real or simulated rigs. */

import { attempt } from '@mqlab/core/support/errors.ts';
import type { Fault } from './plan/fault.ts';
import { resultOf } from './report/assemble.ts';
import { firstOffsetLines } from './report/existing-data.ts';
import { requireUnhindered, withFootprint } from './report/network.ts';
import { CheckSetupError, type ServiceResult } from './result.ts';
import { Footprint } from './rig/footprint.ts';
import type { Rig } from './rig/rig.ts';
import type { Settings } from './rig/setup.ts';
import type { HistoryCollector } from './saved/collector.ts';
import { errorOfJob } from './search/apart.ts';
import { FaultSearch } from './search/search.ts';
import { maskedError } from './secrets/data.ts';
import { soak } from './soak.ts';

export interface CheckContext {
  /** The fault of a replay. */
  readonly only?: Fault | undefined;
  /** The settings that were discovered, one sentence each. */
  readonly found?: readonly string[];
  readonly collector?: HistoryCollector | undefined;
  tokenFor(fault: Fault): string;
}

/**
 * @param jobs The settings of each job.
 * @throws CheckSetupError
 */
export async function checkOnRigs(
  jobs: readonly Settings[],
  open: (settings: Settings) => Promise<Rig>,
  { only, found = [], collector, tokenFor }: CheckContext,
): Promise<ServiceResult> {
  let lastNumbers: number[] = [];
  const { footprint = new Footprint() } = jobs[0]!;
  const ofAllRounds = jobs.map((each, at) => ({ job: at + 1, ...each, footprint }));
  let hasLateWork = only?.hasLateWork ?? false;
  let partial: ServiceResult | undefined;
  const conclude = (search: FaultSearch): ServiceResult => {
    for (const job of search.jobs) collector?.add(job);
    return resultOf(search, tokenFor, found);
  };
  const round = async (changes: Partial<Settings>, soakMs?: number): Promise<ServiceResult> => {
    const rigs = await openAll(
      ofAllRounds.map((each, at) => open({ ...each, ...changes, hasLateWork, lastNumber: lastNumbers[at] })),
    );
    const search = new FaultSearch(...rigs);
    try {
      // The changes to existing entries are counted when a rig closes.
      await search.search(only, soakMs).finally(() => closeAll(rigs));
    } catch (error) {
      // A failure to build this result must not hide the error.
      if (soakMs === undefined && search.tried + search.found.size > 0)
        partial = attempt(() => {
          search.abandon(`An error ended the check. ${String((error as Error).message).split('\n')[0]}`);
          return conclude(search);
        });
      if (!(error instanceof CheckSetupError)) throw error;
      const notes = [...found, ...(search.rig.broker.notes ?? []), ...firstOffsetLines(search.rig)];
      const full = new CheckSetupError([error.message, ...notes.map((text) => `Found: ${text}`)].join('\n'), error);
      throw rigs.reduce<unknown>((masked, { masks }) => maskedError(masked, masks), full);
    }
    lastNumbers = rigs.map(({ conversation }) => conversation.messages.lastNumber ?? 0);
    if (search.hasSeenLateWork && search.found.size === 0) {
      hasLateWork = true;
      return round({ ...changes, elapsedMs: search.rig.clock.real() - search.rig.startedAtMs }, soakMs);
    }
    return conclude(search);
  };
  return withFootprint(footprint, async () => {
    const result = await round({});
    requireUnhindered(result);
    partial = { ...result, verdict: 'inconclusive', reason: 'An error ended the soak.' };
    return only === undefined ? { ...(await soak(result, jobs[0]!, round)), ...footprint.result } : result;
  }).catch((error: unknown) => {
    throw partial && error instanceof Error ? Object.defineProperty(error, 'result', { value: partial }) : error;
  });
}

async function openAll(opening: readonly Promise<Rig>[]): Promise<[Rig, ...Rig[]]> {
  const results = await Promise.allSettled(opening);
  const rigs = results.flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
  const at = results.findIndex(({ status }) => status === 'rejected');
  if (at < 0) return rigs as [Rig, ...Rig[]];
  await closeAll(rigs);
  const { reason } = results[at] as PromiseRejectedResult;
  throw at === 0 ? reason : errorOfJob(reason, { number: at + 1 });
}

/** One that fails to close does not keep the others open. */
async function closeAll(rigs: readonly Rig[]): Promise<void> {
  const closing = rigs.map((rig) => rig.close());
  await Promise.allSettled(closing);
  await Promise.all(closing);
}
