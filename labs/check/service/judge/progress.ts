/** Follows the messages through the reads of a history. An effect in a later read refutes a loss or a stall. */
import { isLocated, overwrittenIn } from './erasure.ts';
import { eventsOf, type History, type MessageState } from './history.ts';
import { isMissing, lacksEffect, tallyOf } from './tally.ts';
import { goesOn, outcomeOfWait } from './waiting.ts';

/**
 * Where a message was when the run ended.
 *
 * - `done`: mqlab was not waiting for it.
 * - `passed`: the service had moved past it, and had had time to finish it.
 * - `held`: an outbox or a retry topic may still have it.
 * - `open`: the service had not moved past it.
 */
type Progress = 'done' | 'passed' | 'held' | 'open';

export type JudgedMessage = MessageState & { readonly progress: Progress };

interface Stall {
  readonly idleMs: number;
  /** The message was given after the fault had ended. */
  readonly isProbe: boolean;
  /** The service processed later messages meanwhile. */
  readonly isOvertaken: boolean;
}

/** By id, the messages that the service has moved past without an effect, and those on which it makes no progress. */
export function unfinishedOf(history: History): { passed: Set<string>; stuck: Map<string, Stall> } {
  const [passed, stuck] = [new Set<string>(), new Map<string, Stall>()];
  for (const read of eventsOf(history, 'read')) {
    const { wait } = read;
    if (wait === undefined) continue;
    const tally = tallyOf(read);
    for (const ids of [passed, stuck]) {
      // What the run itself showed has been examined by the time of the final wait.
      if (wait.kind === 'final') ids.clear();
      for (const each of read.messages) if (ids.has(each.id) && !isMissing(each, tally)) ids.delete(each.id);
    }
    const outcome = outcomeOfWait(read);
    const skipped = wait.kind === 'start' ? eventsOf(history, 'resumed').flatMap(({ records }) => records) : [];
    for (const { id } of [...outcome.passed, ...skipped]) passed.add(id);
    if (wait.kind !== 'batch' && wait.kind !== 'probes') continue;
    const [sinceMs, isProbe] = wait.kind === 'batch' ? [wait.progressAtMs, wait.isProbe] : [wait.beganAtMs, true];
    const isOvertaken =
      outcome.stuck.length > 0 && wait.kind === 'batch' && wait.limits.awaitsOvertaken === true && goesOn(read);
    for (const { id } of outcome.stuck) stuck.set(id, { idleMs: read.atMs - sinceMs, isProbe, isOvertaken });
  }
  return { passed, stuck };
}

/** The messages of the last read. */
export function progressOf(history: History): JudgedMessage[] {
  const read = eventsOf(history, 'read').at(-1);
  if (read === undefined) return [];
  const { passed, stuck } = unfinishedOf(history);
  const tally = tallyOf(read);
  const overwritten = overwrittenIn(history);
  // An outbox may still hold its other effects.
  const isWithout = ({ id }: MessageState): boolean =>
    read.effects.some((each) => each.kind !== 'total' && isLocated(each.name) && !each.byId[id]?.times);
  const of = (message: MessageState): Progress => {
    if (passed.has(message.id) || message.deadLetter !== undefined) return 'passed';
    if (stuck.has(message.id)) return 'open';
    if (!isMissing(message, tally)) return 'done';
    if (overwritten.has(message.id) && message.isCommitted && isWithout(message)) return 'passed';
    // The final wait gives every held message its time, although it names only those of one run.
    if (read.wait?.kind === 'final' && message.isInputCommitted && !lacksEffect(message, tally)) return 'done';
    if (tally.isHeld(message)) return 'held';
    // A sum that is short makes all of its messages look missing. Those that are finished must still count in it.
    if ((message.isCommitted || message.isEarlier) && !lacksEffect(message, tally)) return 'done';
    // An effect that may be lost is not waited for.
    return !isMissing(message, tally, false) && message.isCommitted ? 'passed' : 'open';
  };
  return read.messages.map((message) => ({ ...message, progress: of(message) }));
}
