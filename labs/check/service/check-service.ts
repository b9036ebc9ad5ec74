import type { ServiceCheck } from './options.ts';
import { clientOf } from './report/clients.ts';
import { diagnose } from './report/diagnosis.ts';
import { storyOf } from './report/story.ts';
import type { ServiceResult, Violation } from './result.ts';
import { Rig } from './rig/rig.ts';
import { FAULT_KINDS, faultName } from './search/fault.ts';
import { FaultSearch } from './search/search.ts';
import { settingsOf } from './settings.ts';
import { parseToken, tokenOf } from './token.ts';

/**
 * Runs an unmodified service under faults, and finds the message that it loses, duplicates or reorders. This is
 * `mqlab check` as a function.
 *
 * @param options The command, how it gets its messages, and where their effects can be seen.
 * @returns The verdict, with the story, cause and fix of each violation.
 * @throws CheckSetupError if an option is invalid, or if the service does not work without faults.
 * @example
 * const { verdict, violations } = await checkService({
 *   command: ['python', 'billing.py'],
 *   topic: 'orders',
 *   dependencies: { REDIS_ADDR: '127.0.0.1:6379' },
 *   effects: 'redis-cli smembers paid',
 *   reset: 'redis-cli del paid',
 * });
 */
export async function checkService(options: ServiceCheck): Promise<ServiceResult> {
  const settings = settingsOf(options);
  const only = settings.replay === undefined ? undefined : parseToken(settings.replay).fault;
  const search = new FaultSearch(await Rig.open(settings));
  try {
    await search.search(only);
  } finally {
    await search.rig.close();
  }
  return resultOf(search, options);
}

function resultOf(search: FaultSearch, options: ServiceCheck): ServiceResult {
  const { rig, faults, interruption } = search;
  const client = clientOf(rig.conversation.traits.clientNames, rig.isSpring);
  const violations = [...search.found.values()]
    .sort((a, b) => b.reproduced - a.reproduced)
    .map(
      ({ run, sighting, reproduced, attempts }): Violation => ({
        kind: sighting.kind,
        ids: sighting.ids,
        fault: faultName(run.fault),
        reproduced,
        attempts,
        replay: tokenOf(options, run.fault),
        messages: run.batch.length,
        story: storyOf(sighting, run),
        ...diagnose({ sighting, run, search, client }),
      }),
    );
  const secondsOf = (ms: number): number => Math.round(ms / 100) / 10;
  const totalMs = performance.now() - rig.startedAtMs;
  const { startup, faults: inFaults } = rig.spentMs;
  return {
    verdict: violations.length > 0 ? 'fail' : interruption === null ? 'pass' : 'inconclusive',
    violations,
    faults: { tried: search.tried, total: faults.length },
    seconds: secondsOf(totalMs),
    service: rig.settings.service,
    expect: rig.settings.expect,
    ordered: rig.settings.ordered ?? false,
    client: client?.title ?? null,
    reason: violations.length > 0 ? null : interruption,
    runs: faults.map(({ fault, outcome, ms }) => ({
      fault: faultName(fault),
      kind: fault.kind,
      description: fault.kind === 'none' ? 'No fault.' : FAULT_KINDS[fault.kind],
      outcome,
      seconds: secondsOf(ms),
    })),
    points: Object.fromEntries(
      search.profile.points.flatMap(({ point, label, protocol }) =>
        protocol === 'kafka' || label === '' ? [] : [[point, label]],
      ),
    ),
    outOfReach: search.outOfReach,
    time: { startup: secondsOf(startup), faults: secondsOf(inFaults), other: secondsOf(totalMs - startup - inFaults) },
    starts: rig.starts,
  };
}
