/** Repeats a violation with its fault alone and with as few messages as possible. */

import { retireAll } from '../faults/instances.ts';
import { pluginOf } from '../faults/list.ts';
import { BUSY_COMMIT, TIMED } from '../faults/plugin.ts';
import type { Search } from '../faults/profile.ts';
import { eventsOf, type History } from '../judge/history.ts';
import { isAbsence, type Sighting } from '../judge/sightings.ts';
import type { ViolationKind } from '../kinds.ts';
import type { Fault } from '../plan/fault.ts';
import type { Counts } from '../result.ts';
import { fullSizeOf, type Run, run, startOver } from '../run/run.ts';
import type { Patience } from '../run/wait.ts';
import { REPEATS_MS, STEP_MS } from '../timing.ts';
import type { Control } from './control/control.ts';
import { doubtOf } from './doubts.ts';
import { awaitRetries } from './overdue.ts';

const ATTEMPTS = 3;

export interface Confirmed {
  /** The last run that showed the violation. */
  readonly run: Run;
  readonly sighting: Sighting;
  readonly reproduced: number;
  readonly attempts: number;
  readonly control?: Counts;
}

/**
 * @param onStep Gets the result so far after each attempt, so that the time limit loses nothing.
 * @param deadlineMs No attempt begins that would end after it, but a violation that has yet to be proven gets longer.
 * @param control Follows each attempt that shows the violation, and restarts a service that it has left broken.
 */
export async function repeat(
  search: Search,
  first: Confirmed,
  fault: Fault,
  onStep: (confirmed: Confirmed) => void,
  deadlineMs = search.rig.now() + REPEATS_MS,
  control?: Control,
): Promise<Confirmed> {
  const { kind } = first.sighting;
  const sizes = sizesOf(search, fault, kind);
  const firstId = (fault.kind !== 'none' && first.run.batch[0]?.id) || first.sighting.id;
  let best = first;
  let isProven = doubtOf(search, first.sighting) === undefined && !control?.isDecided;
  // The history of the baseline also has the reference, which is not repeated.
  let attemptMs = fault.kind === 'none' ? 0 : scenarioTimeOf(first.run.history);
  const { stuckMs, workMs, hasLateWork } = search.profile;
  // The first run has shown that the effect does not come late.
  const brief: Patience = isAbsence(first.sighting) ? { graceMs: STEP_MS + 2 * workMs, held: 'ignore' } : {};
  const usual: Patience = kind === 'duplicated' && hasLateWork ? { held: 'await' } : brief;
  let hasTried = false;
  const attempt = async (size: number, isFresh: boolean, patience: Patience): Promise<[Run, Sighting?]> => {
    if (isFresh) await retireAll(search);
    await startOver(search);
    // One record of `--input` may have stopped the service.
    if (kind === 'stuck') search.rig.conversation.messages.rewindTo(firstId);
    const ended = await run(search, fault, size, undefined, { patience, isFollowed: kind !== 'stuck' });
    const last = await awaitRetries(search, ended);
    const sighting = last.sightings.find((each) => each.kind === kind);
    return sighting !== undefined && (last.hasFired || last.skipped) ? [last, sighting] : [last];
  };
  // The first violation may have changed the process, so the last round starts a new one for each attempt.
  const rounds = [...sizes.map((size) => ({ size, isFresh: false })), { size: sizes.at(-1)!, isFresh: true }];
  for (const [at, { size, isFresh }] of rounds.entries()) {
    let reproduced = 0;
    for (let attempts = 1; attempts <= ATTEMPTS; attempts++) {
      const beganMs = search.rig.now();
      if (control?.isBroken && fault.kind !== 'none') return best;
      if (isProven ? beganMs + attemptMs > deadlineMs : hasTried && beganMs > deadlineMs + 2 * REPEATS_MS) break;
      hasTried = true;
      // Two runs have shown that waiting does not help.
      const isSure = kind === 'stuck' && reproduced > 0;
      const short = { stuckMs: Math.min(0.9 * stuckMs, stuckMs / 5 + 2 * workMs), ignoresTimers: true };
      const [last, sighting] = await attempt(size, isFresh, isSure ? short : usual);
      // Only this attempt waits for the timers of the service, so that time is not taken from the next ones.
      const timersMs = sighting?.kind === 'stuck' && !isSure ? Math.max(0, last.settled.idleMs - stuckMs) : 0;
      attemptMs = search.rig.now() - beganMs - timersMs;
      deadlineMs += timersMs;
      // The control before the first attempt is one of three.
      if (sighting !== undefined && (reproduced < ATTEMPTS - 1 || control?.isLasting)) await control?.once();
      deadlineMs += search.rig.now() - beganMs - attemptMs - timersMs;
      isProven ||= sighting !== undefined;
      if (sighting === undefined && (at < sizes.length - 1 || (!isFresh && reproduced === 0))) break;
      if (sighting !== undefined) reproduced++;
      // The story of a stall is that of the run that waited for the whole timeout.
      best = {
        ...(sighting === undefined || isSure
          ? best
          : { run: last, sighting: { ...sighting, isLasting: control?.isLasting ?? false } }),
        reproduced,
        attempts,
      };
      onStep(best);
    }
    if (reproduced === ATTEMPTS || (reproduced > 0 && at === sizes.length - 1)) break;
  }
  return best;
}

/** How long a run took, without the reads that were appended later. */
export function scenarioTimeOf(history: History): number {
  return (eventsOf(history, 'scenario')[0]?.atMs ?? 0) - (history[0]?.atMs ?? 0);
}

export function sizesOf(search: Search, fault: Fault, kind: ViolationKind): number[] {
  const full = fullSizeOf(fault, search);
  // These depend on timing, or on which records of `--input` a batch has.
  if (fault.point.startsWith(TIMED) || fault.point === BUSY_COMMIT || kind === 'slow') return [full];
  if (fault.kind === 'none' && search.rig.settings.input !== undefined) return [full];
  const smaller = pluginOf(fault.kind).smallerSizes?.(fault, full) ?? [1, 2, 3];
  const isOfTwo = kind === 'reordered' || (fault.kind === 'none' && search.profile.hasReference);
  // Each run of a stuck service takes long, and needs a later message that waits behind the first.
  return [...smaller.filter((size) => size >= (kind === 'stuck' ? 3 : isOfTwo ? 2 : 1)), full];
}
