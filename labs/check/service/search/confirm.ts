/** Repeats a violation with its fault alone and with as few messages as possible. */

import { retire } from '../faults/instances.ts';
import { pluginOf } from '../faults/list.ts';
import { BUSY_COMMIT, TIMED } from '../faults/plugin.ts';
import type { Search } from '../faults/profile.ts';
import type { ViolationKind } from '../result.ts';
import { isMissing, readEffects } from '../rig/readings.ts';
import { READ_INTERVAL_MS_MAX } from '../timing.ts';
import type { Fault } from './fault.ts';
import { isAbsence, type Sighting } from './judge.ts';
import { fullSizeOf, type Run, run, startOver } from './run.ts';
import type { Patience } from './settle.ts';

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
  const { profile } = search;
  const { stuckMs, lossGraceMs, waitsForHeld } = profile;
  // The first run has shown that the effect does not come late.
  if (isAbsence(first.sighting)) Object.assign(profile, { lossGraceMs: 300 + 2 * profile.workMs, waitsForHeld: false });
  let isLasting = false;
  const restart = async (): Promise<void> => {
    if (!profile.isBlocked) for (const instance of search.rig.running) await retire(search, instance);
  };
  const attempt = async (size: number, isFresh: boolean, patience: Patience): Promise<[Run, Sighting?]> => {
    if (isFresh || isLasting) await restart();
    await startOver(search);
    const last = await run(search, fault, size, undefined, { patience, isFollowed: kind !== 'stuck' });
    const sighting = last.sightings.find((each) => each.kind === kind);
    if (sighting === undefined) return [last];
    if (last.hasFired || last.skipped) return [last, { ...sighting, isLasting }];
    if (isFresh || isLasting) return [last];
    // The fault never came, so this is the damage of the run before. It does not count as a repeat.
    isLasting = true;
    return attempt(size, true, patience);
  };
  try {
    // The first violation may have changed the process, so the last round starts a new one for each attempt.
    const rounds = [...sizes.map((size) => ({ size, isFresh: false })), { size: sizes.at(-1)!, isFresh: true }];
    for (const [at, { size, isFresh }] of rounds.entries()) {
      let reproduced = 0;
      for (let attempts = 1; attempts <= ATTEMPTS; attempts++) {
        // Two runs have shown that waiting does not help.
        const isSure = kind === 'stuck' && reproduced > 0;
        const patience = isSure ? { stuckMs: Math.min(0.9 * stuckMs, stuckMs / 5 + 2 * profile.workMs) } : {};
        const [last, sighting] = await attempt(size, isFresh, patience);
        if (sighting === undefined && (at < sizes.length - 1 || (!isFresh && reproduced === 0))) break;
        if (sighting !== undefined) reproduced++;
        // The story of a stall is that of the run that waited for the whole timeout.
        best = { ...(sighting === undefined || isSure ? best : { run: last, sighting }), reproduced, attempts };
        onStep(best);
      }
      if (reproduced === ATTEMPTS || (reproduced > 0 && at === sizes.length - 1)) break;
    }
    if (isLasting && search.rig.settings.all) await restart();
  } finally {
    Object.assign(profile, { lossGraceMs, waitsForHeld });
  }
  return best;
}

function sizesOf(search: Search, fault: Fault, kind: ViolationKind): number[] {
  const full = fullSizeOf(fault, search);
  // These depend on timing, or on which records of `--input` a batch has.
  if (fault.point.startsWith(TIMED) || fault.point === BUSY_COMMIT || kind === 'slow') return [full];
  if (fault.kind === 'none' && search.rig.settings.input !== undefined) return [full];
  const smaller = pluginOf(fault.kind).smallerSizes?.(fault, full) ?? [1, 2, 3];
  // Each run of a stuck service takes long, and needs a later message that waits behind the first.
  return [...smaller.filter((size) => size >= (kind === 'stuck' ? 3 : kind === 'reordered' ? 2 : 1)), full];
}

/**
 * A service may do its work long after it has committed, where mqlab cannot see it, as with an inbox in a file. Leaves
 * the service alone for long enough, and returns whether the effects are still missing.
 */
export async function isStillLost({ rig }: Search, { settled: { skipped, readings } }: Run): Promise<boolean> {
  const { stuckTimeoutMs, lateTimeout, lateTimeoutMs } = rig.settings;
  if (skipped.length === 0) return true;
  const sinceMs = Math.max(
    ...rig.running.map(({ readyAtMs }) => readyAtMs ?? 0),
    ...skipped.map(({ seenAtMs }) => seenAtMs),
  );
  // A user who sets the timeout knows of a delay.
  const deadlineMs =
    sinceMs +
    (lateTimeout !== undefined
      ? lateTimeoutMs
      : stuckTimeoutMs * (rig.routine.isDeferred && rig.conversation.offsets.inputs.size === 0 ? 0.6 : 0.3));
  for (;;) {
    await rig.wait(Math.min(READ_INTERVAL_MS_MAX, deadlineMs - rig.now()));
    const latest = await readEffects(rig).catch(() => readings);
    if (!skipped.some((message) => isMissing(message, latest, rig))) return false;
    if (rig.now() >= deadlineMs) return true;
  }
}
