/** Repeats a violation with its fault alone and with as few messages as possible. */
import type { ViolationKind } from '../result.ts';
import { BUSY_COMMIT, type Fault, TIMED } from './fault.ts';
import type { Sighting } from './judge.ts';
import { fullSizeOf, type Run, recover, run } from './run.ts';
import { isMissing, readEffects, type Search } from './settle.ts';

const ATTEMPTS = 3;

export interface Confirmed {
  /** The last run that showed the violation. */
  readonly run: Run;
  readonly sighting: Sighting;
  readonly reproduced: number;
  readonly attempts: number;
}

/** `onStep` gets the result so far after each attempt, so that the time limit loses nothing. */
export async function confirm(
  search: Search,
  first: Confirmed,
  fault: Fault,
  onStep: (confirmed: Confirmed) => void,
): Promise<Confirmed> {
  const { kind } = first.sighting;
  const sizes = sizesOf(search, fault, kind);
  let best = first;
  let last = first.run;
  const { profile } = search;
  const { stuckMs } = profile;
  for (const size of sizes) {
    let reproduced = 0;
    for (let attempts = 1; attempts <= ATTEMPTS; attempts++) {
      if (last.settled.stuck.length > 0) await recover(search);
      last = await run(search, fault, size);
      const sighting = last.sightings.find((each) => each.kind === kind);
      if (sighting === undefined && size !== sizes.at(-1)) break;
      if (sighting !== undefined) reproduced++;
      // Two runs have now shown that waiting does not help.
      if (kind === 'stuck' && reproduced > 0) profile.stuckMs = Math.min(stuckMs, stuckMs / 5 + 2 * profile.workMs);
      best = { ...(sighting === undefined ? best : { run: last, sighting }), reproduced, attempts };
      onStep(best);
    }
    if (reproduced === ATTEMPTS) break;
  }
  profile.stuckMs = stuckMs;
  if (last.settled.stuck.length > 0) await recover(search);
  return best;
}

function sizesOf(search: Search, fault: Fault, kind: ViolationKind): number[] {
  const full = fullSizeOf(fault, search);
  // These depend on timing, or on which partition moves.
  if (fault.point.startsWith(TIMED) || fault.point === BUSY_COMMIT || ['join', 'leave'].includes(fault.kind))
    return [full];
  // Each run of a stuck service takes long, and needs a later message that waits behind the first.
  if (kind === 'stuck') return [3, full];
  return [...(kind === 'reordered' || fault.point === 'later' ? [] : [1]), 2, 3, full];
}

/**
 * A service may do its work long after it has committed, from an inbox table or a retry queue. Waits until the first
 * sighting of a loss is old enough, and returns whether its effects are still missing.
 */
export async function isStillLost({ rig }: Search, { run: { settled, endedAtMs } }: Confirmed): Promise<boolean> {
  const { stuckTimeoutMs, send } = rig.settings;
  await rig.supervise();
  await rig.until(() => false, endedAtMs + stuckTimeoutMs * (send === undefined ? 0.5 : 0.75) - performance.now());
  const readings = await readEffects(rig).catch(() => settled.readings);
  return settled.skipped.some((message) => isMissing(message, readings, rig));
}
