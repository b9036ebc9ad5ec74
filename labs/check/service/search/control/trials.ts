/**
 * Finds out whether a fault gives a message an outcome that a business rule also gives. Controls and repeats take turns:
 *
 *     control(1)  fault(n)  control(1 + n)  fault(n)  control(1 + 2n)  fault(n)  control(1 + 3n)
 *
 * Each control is as large as the one before and the repeat together. A limit or a count that one repeat has reached is
 * therefore reached by the next control too. If a message without a fault has an outcome, the series starts again with
 * longer rests.
 */

import { retireAll } from '../../faults/instances.ts';
import type { Search } from '../../faults/profile.ts';
import { type Fault, NO_FAULT } from '../../plan/fault.ts';
import type { Message } from '../../rig/messages.ts';
import type { Outcome } from '../../rig/outcomes.ts';
import type { Run } from '../../run/run.ts';
import { touchedOn } from '../../run/touched.ts';
import { HANDLER_SILENCE_MS, QUICK_REPEATS_MS, RATE_WINDOW_MS, REPEATS_MS, TIMER_MS } from '../../timing.ts';

const REPEATS = 3;
const RESTS_MAX = 5;
/** The controls for a larger run would take too long. */
const SIZE_MAX = 200;

/** Runs a scenario, and examines it like any other. Returns undefined if that leaves no service to go on with. */
export type Play = (fault: Fault, size: number) => Promise<Run | undefined>;

export interface Suspect {
  readonly message: Message;
  readonly outcome: Outcome;
  readonly fault: Fault;
  /** The outcome also comes by chance, so twice as many repeats must show it. */
  readonly isSporadic: boolean;
}

export type Trial =
  /** Each repeat gave a touched message the outcome, and no control had one. */
  | { readonly type: 'caused'; readonly run: Run; readonly refused: readonly Message[]; readonly repeats: number }
  /** No message that the fault touched in this repeat has the outcome. */
  | { readonly type: 'clean'; readonly run: Run }
  /** Every control has had an outcome, or the fault could not be repeated. */
  | { readonly type: 'exhausted' | 'untried' }
  /** A repeat has shown the outcome, and the series could not be completed. */
  | { readonly type: 'unclear' };

export async function trialOf(search: Search, play: Play, suspect: Suspect, size: number): Promise<Trial> {
  const { outcomes } = search.rig;
  const needed = suspect.isSporadic ? 2 * REPEATS : REPEATS;
  const endMs = search.rig.now() + windowMsOf(search) + REPEATS_MS;
  let open: Trial = { type: 'untried' };
  for (let rests = 0; rests <= RESTS_MAX && search.rig.now() < endMs; rests++) {
    const restMs = rests === 0 ? 0 : HANDLER_SILENCE_MS * 2 ** (rests - 1);
    await rest(search, restMs);
    const isUsual = await awaitUsual(search, play, suspect);
    if (!isUsual) return isUsual === false && rests === 0 ? { type: 'exhausted' } : open;
    for (let repeats = 1; ; repeats++) {
      const run = await playFrom(search, play, suspect, suspect.fault, size);
      if (run === undefined || !run.hasFired) return open;
      const touched = run.batch.filter((each) => touchedOn(search.rig).has(each));
      const refused = touched.filter((each) => outcomes.firstOf(each) === suspect.outcome);
      if (refused.length === 0)
        return repeats === 1 || suspect.isSporadic ? { type: 'clean', run } : { type: 'unclear' };
      open = { type: 'unclear' };
      if (run.batch.some((each) => outcomes.firstOf(each) !== undefined && !refused.includes(each))) break;
      // A plan makes its own messages.
      const given = Math.max(size, run.batch.length - search.feed.source.lanes);
      if (given > SIZE_MAX) return open;
      await rest(search, restMs);
      const isUsual = await control(search, play, suspect, 1 + Math.min(repeats, REPEATS) * given);
      if (isUsual === undefined) return open;
      if (!isUsual) break;
      if (repeats === needed) return { type: 'caused', run, refused, repeats };
    }
  }
  return open;
}

/** Returns whether all of its messages have ended as the reference does. */
export async function control(search: Search, play: Play, suspect: Suspect, size = 1): Promise<boolean | undefined> {
  const run = await playFrom(search, play, suspect, NO_FAULT, size);
  return run?.batch.every((each) => search.rig.outcomes.firstOf(each) === undefined);
}

/** With `--input`, the outcome may depend on the record. */
function playFrom({ rig }: Search, play: Play, { message }: Suspect, fault: Fault, size: number): ReturnType<Play> {
  return rig.conversation.messages.withRecordOf(message.id, () => play(fault, size));
}

/** Gives single controls until one ends as the reference does. A restart ends what an error has left in the process. */
async function awaitUsual(search: Search, play: Play, suspect: Suspect): Promise<boolean | undefined> {
  const { rig } = search;
  const endMs = rig.now() + windowMsOf(search);
  for (let count = 1; ; count++) {
    const isUsual = await control(search, play, suspect);
    if (isUsual !== false || rig.now() > endMs) return isUsual;
    if (count === REPEATS + 1) await retireAll(search);
    else await rest(search, Math.min(count * HANDLER_SILENCE_MS, TIMER_MS));
  }
}

function windowMsOf({ profile }: Search): number {
  return profile.isQuick ? QUICK_REPEATS_MS : RATE_WINDOW_MS;
}

async function rest({ rig }: Search, ms: number): Promise<void> {
  if (ms > 0) await rig.wait(ms);
}
