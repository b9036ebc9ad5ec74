/** Repeats a violation with its fault alone and with as few messages as possible. */

import { retire } from '../faults/instances.ts';
import { pluginOf } from '../faults/list.ts';
import { BUSY_COMMIT, TIMED } from '../faults/plugin.ts';
import type { Search } from '../faults/profile.ts';
import { eventsOf, finalReadOf, type History } from '../judge/history.ts';
import { isAbsence, isMinor, mustRepeat, type Sighting, sightingsIn } from '../judge/sightings.ts';
import type { Fault } from '../plan/fault.ts';
import type { ViolationKind } from '../result.ts';
import { readEffects } from '../rig/readings.ts';
import { idsOf, readOf } from '../run/observe.ts';
import { fullSizeOf, type Run, run, startOver } from '../run/run.ts';
import type { Patience } from '../run/settle.ts';
import { withReads } from '../run/settle.ts';
import { READ_INTERVAL_MS_MAX, REPEATS_MS } from '../timing.ts';
import { isDoubtful } from './doubts.ts';

const ATTEMPTS = 3;

export interface Confirmed {
  /** The last run that showed the violation. */
  readonly run: Run;
  readonly sighting: Sighting;
  readonly reproduced: number;
  readonly attempts: number;
}

/**
 * @param onStep Gets the result so far after each attempt, so that the time limit loses nothing.
 * @param deadlineMs No attempt begins that would end after it, but a violation that has yet to be proven gets longer.
 */
export async function confirm(
  search: Search,
  first: Confirmed,
  fault: Fault,
  onStep: (confirmed: Confirmed) => void,
  deadlineMs = search.rig.now() + REPEATS_MS,
): Promise<Confirmed> {
  const { kind } = first.sighting;
  const sizes = sizesOf(search, fault, kind);
  const firstId = (fault.kind !== 'none' && first.run.batch[0]?.id) || first.sighting.id;
  let best = first;
  let isProven = !mustRepeat(first.sighting) && !isDoubtful(search, first.sighting);
  let attemptMs = scenarioTimeOf(first.run.history);
  const { profile } = search;
  const { stuckMs, lossGraceMs, waitsForHeld } = profile;
  // The first run has shown that the effect does not come late.
  if (isAbsence(first.sighting)) Object.assign(profile, { lossGraceMs: 300 + 2 * profile.workMs, waitsForHeld: false });
  let isLasting = false;
  let hasTried = false;
  const restart = async (): Promise<void> => {
    if (!profile.isBlocked) for (const instance of search.rig.running) await retire(search, instance);
  };
  const attempt = async (size: number, isFresh: boolean, patience: Patience): Promise<[Run, Sighting?]> => {
    if (isFresh || isLasting) await restart();
    await startOver(search);
    // One record of `--input` may have stopped the service.
    if (kind === 'stuck') search.rig.conversation.messages.rewindTo(firstId);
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
        const beganMs = search.rig.now();
        if (isProven ? beganMs + attemptMs > deadlineMs : hasTried && beganMs > deadlineMs + 2 * REPEATS_MS) break;
        hasTried = true;
        // Two runs have shown that waiting does not help.
        const isSure = kind === 'stuck' && reproduced > 0;
        const patience = isSure
          ? { stuckMs: Math.min(0.9 * stuckMs, stuckMs / 5 + 2 * profile.workMs), ignoresTimers: true }
          : { awaitsHeld: kind === 'duplicated' && profile.lateSteps !== undefined };
        const [last, sighting] = await attempt(size, isFresh, patience);
        // Only this attempt waits for the timers of the service, so that time is not taken from the next ones.
        const timersMs = sighting?.kind === 'stuck' && !isSure ? Math.max(0, last.settled.idleMs - stuckMs) : 0;
        attemptMs = search.rig.now() - beganMs - timersMs;
        deadlineMs += timersMs;
        isProven ||= sighting !== undefined;
        if (sighting === undefined && (at < sizes.length - 1 || (!isFresh && reproduced === 0))) break;
        if (sighting !== undefined) reproduced++;
        // The story of a stall is that of the run that waited for the whole timeout.
        best = { ...(sighting === undefined || isSure ? best : { run: last, sighting }), reproduced, attempts };
        onStep(best);
      }
      if (reproduced === ATTEMPTS || (reproduced > 0 && at === sizes.length - 1)) break;
    }
    if (isLasting && (search.rig.settings.all || isMinor(kind))) await restart();
  } finally {
    Object.assign(profile, { lossGraceMs, waitsForHeld });
  }
  return best;
}

/** How long a run took, without the reads that were appended later. */
function scenarioTimeOf(history: History): number {
  return (eventsOf(history, 'scenario')[0]?.atMs ?? 0) - (history[0]?.atMs ?? 0);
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
 * the service alone for long enough, and returns the run with a later read.
 */
export async function awaitLateEffects(search: Search, first: Run): Promise<Run> {
  const { rig } = search;
  const { skipped } = first.settled;
  const { stuckTimeoutMs, lateTimeout, lateTimeoutMs } = rig.settings;
  if (skipped.length === 0) return first;
  const sinceMs = Math.max(
    ...rig.running.map(({ readyAtMs }) => readyAtMs ?? 0),
    ...skipped.map(({ seenAtMs }) => seenAtMs),
  );
  // A user who sets the timeout knows of a delay.
  const deadlineMs =
    sinceMs +
    (lateTimeout !== undefined
      ? lateTimeoutMs
      : stuckTimeoutMs * (rig.routine.isDeferred && rig.conversation.consumption.inputs.size === 0 ? 0.6 : 0.3));
  for (;;) {
    await rig.wait(Math.min(READ_INTERVAL_MS_MAX, deadlineMs - rig.now()));
    const isLast = rig.now() >= deadlineMs;
    const latest = await readAgain(search, first);
    if (isLast || latest.settled.skipped.length === 0) return latest;
  }
}

/**
 * Appends a read to the history of a run, and judges it again.
 *
 * @param hasTotals False if other runs have added to the totals since.
 */
export async function readAgain(search: Search, first: Run, hasTotals = true): Promise<Run> {
  const { rig, feed } = search;
  const all = await readEffects(rig).catch(() => null);
  if (all === null) return first;
  const readings = hasTotals ? all : new Map(all);
  const ids = new Set(idsOf(finalReadOf(first.history).messages));
  const messages = feed.sent.filter(({ id }) => ids.has(id));
  const read = readOf(rig, messages, readings, { kind: 'again', ids: idsOf(first.settled.skipped) });
  const history = [...first.history, read];
  const settled = withReads(search, { ...first.settled, readings }, eventsOf(history, 'read'));
  return { ...first, history, settled, sightings: sightingsIn(history) };
}

/** @deprecated Use `awaitLateEffects`. */
export async function isStillLost(search: Search, first: Run): Promise<boolean> {
  return first.settled.skipped.length === 0 || (await awaitLateEffects(search, first)).settled.skipped.length > 0;
}
