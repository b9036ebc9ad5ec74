/** Repeats a violation with its fault alone and with as few messages as possible. */
import type { ViolationKind } from '../result.ts';
import { BUSY_COMMIT, type Fault, TIMED } from './fault.ts';
import type { Sighting } from './judge.ts';
import type { Search } from './profile.ts';
import { isMissing, readEffects } from './readings.ts';
import { fullSizeOf, type Run, recover, run } from './run.ts';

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
  const { stuckMs, lossGraceMs } = profile;
  // The first run has shown that the effect does not come late.
  if (kind === 'lost') profile.lossGraceMs = 300 + 2 * profile.workMs;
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
  Object.assign(profile, { stuckMs, lossGraceMs });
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
 * A service may do its work long after it has committed, when a periodic job reads an inbox or outbox table. Leaves the
 * service alone for long enough, and returns whether the effects are still missing.
 */
export async function isStillLost({ rig }: Search, { settled: { skipped, readings } }: Run): Promise<boolean> {
  const { stuckTimeoutMs, send } = rig.settings;
  const sinceMs = Math.max(
    ...rig.running.map(({ readyAtMs }) => readyAtMs ?? 0),
    ...skipped.map(({ seenAtMs }) => seenAtMs),
  );
  await rig.until(() => false, sinceMs + stuckTimeoutMs * (send === undefined ? 0.3 : 0.6) - performance.now());
  const latest = await readEffects(rig).catch(() => readings);
  return skipped.some((message) => isMissing(message, latest, rig));
}
