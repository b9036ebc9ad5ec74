/**
 * The ledger says where each message stands. It is a value, which each read updates for the messages that it covers.
 * Waits, progress lines, an interrupted check and the verdict all read it. `deadlines.ts` has its rules.
 *
 * Invariant: only an unfinished message has an entry. An effect in a later read refutes a loss or a stall.
 */
import { type Deadline, deadlineOfLook, goesOn, type Look, outcomeOf, type Standing, stageOf } from './deadlines.ts';
import { isLocated, overwrittenIn } from './erasure.ts';
import { eventsOf, type History, type MessageState, type Read } from './history.ts';
import { hasEffect, isMissing, lacksEffect, shortfallsOf, TOLERANCE, tallyOf } from './tally.ts';

export interface Entry extends Standing {
  /** The names of those that it lacks. */
  readonly effects: readonly string[];
  /** Since when the service could have finished it. */
  readonly sinceMs: number;
  /** `isProbe`: it was given after the fault had ended. `isOvertaken`: the service processed later ones meanwhile. */
  readonly stall?: { readonly idleMs: number; readonly isProbe: boolean; readonly isOvertaken: boolean };
}

export interface Ledger {
  readonly entries: ReadonlyMap<string, Entry>;
  /** The time of the latest read. */
  readonly atMs?: number;
  /** What the current wait lasts until. Absent once it is over. */
  readonly deadline?: Deadline | undefined;
}

export const EMPTY_LEDGER: Ledger = { entries: new Map() };

/** @param skipped The ids of the messages after which a new group has started. */
export function afterRead(ledger: Ledger, read: Read, skipped: readonly string[] = []): Ledger {
  const { wait, atMs, service } = read;
  const [tally, { standings, deadline }, sums] = [tallyOf(read), outcomeOf(read), shortfallsOf(read)];
  const awaited = new Map(standings.map((each) => [each.id, each]));
  for (const id of wait?.kind === 'start' ? skipped : []) awaited.set(id, { id, status: 'lost', stage: 'committed' });
  // What the run itself showed has been examined by the time of the final wait.
  const entries = new Map(
    [...ledger.entries].filter(([, { status }]) => status === 'pending' || wait?.kind !== 'final'),
  );
  const idleAtMs = wait?.kind === 'batch' ? wait.progressAtMs : wait?.kind === 'probes' ? wait.beganAtMs : atMs;
  const stall = { idleMs: atMs - idleAtMs, isProbe: wait?.kind !== 'batch' || wait.isProbe, isOvertaken: goesOn(read) };
  for (const message of read.messages) {
    const { id, isEarlier, seenAtMs } = message;
    const known = entries.get(id);
    if (isEarlier && known === undefined && !awaited.has(id)) continue;
    if (known && known.status !== 'pending' && (wait === undefined || isMissing(message, tally))) continue;
    entries.delete(id);
    if (!awaited.has(id) && !isMissing(message, tally, false)) continue;
    const { status, stage } = awaited.get(id) ?? { status: 'pending', stage: stageOf(message, read) };
    const lacking = read.effects.filter((each) =>
      each.kind === 'total'
        ? sums.has(each.name) && Object.hasOwn(each.amounts, id)
        : each.guarantee !== 'at-most-once' && (each.byId[id]?.times ?? 0) < 1 - TOLERANCE,
    );
    const releasedAtMs = known?.stage === stage ? known.sinceMs : Math.max(seenAtMs, service.healedAtMs ?? 0);
    const sinceMs = stage === 'uncommitted' ? idleAtMs : releasedAtMs;
    const effects = lacking.map(({ name }) => name);
    entries.set(id, { id, status, stage, effects, sinceMs, ...(status === 'stuck' && { stall }) });
  }
  return { entries, atMs, deadline };
}

/** Nothing can be lost or overdue yet. When the wait is over, the messages are finished or stuck. */
export function afterLook(look: Look): Ledger {
  const deadline = deadlineOfLook(look);
  const status = look.atMs > deadline.atMs ? 'stuck' : 'pending';
  const entries = new Map(look.messages.map((each) => [each.id, { ...each, status, sinceMs: Infinity }] as const));
  return status === 'pending' ? { entries, deadline } : deadline.name === 'silence' ? EMPTY_LEDGER : { entries };
}

export function ledgerOf(history: History): Ledger {
  const skipped = eventsOf(history, 'resumed').flatMap(({ records }) => records.map(({ id }) => id));
  return eventsOf(history, 'read').reduce((ledger, read) => afterRead(ledger, read, skipped), EMPTY_LEDGER);
}

export function idsWith(status: Entry['status'], { entries }: Ledger): string[] {
  return [...entries.values()].flatMap((each) => (each.status === status ? each.id : []));
}

/** @param usualMs How long an effect may take, going by the run without faults. */
export function overdueIn({ entries, atMs = 0 }: Ledger, usualMs: number): Entry[] {
  return [...entries.values()].filter(({ effects, sinceMs }) => effects.length > 0 && atMs - sinceMs >= usualMs);
}

/**
 * - `done`: mqlab was not waiting for it.
 * - `pending`: the service had not moved past it, or an outbox or a retry topic may still have it.
 * - `excused`: it needs no effect, because it is a justified dead letter, or was never acknowledged and has none.
 * - `lost`: the service had moved past it, and had had time to finish it. Any effect that it lacks is lost.
 */
export type JudgedMessage = MessageState & { readonly status: 'done' | 'pending' | 'excused' | 'lost' };

/** The valid messages of the last read, and where each stood then. */
export function messagesOf(history: History): JudgedMessage[] {
  const read = eventsOf(history, 'read').at(-1);
  if (read === undefined) return [];
  const [{ entries }, tally, overwritten] = [ledgerOf(history), tallyOf(read), overwrittenIn(history)];
  // An outbox may still hold its other effects.
  const isWithout = ({ id }: MessageState): boolean =>
    read.effects.some((each) => each.kind !== 'total' && isLocated(each.name) && !each.byId[id]?.times);
  const statusOf = (message: MessageState): JudgedMessage['status'] => {
    const { status = 'pending' } = entries.get(message.id) ?? {};
    if (!message.isAcknowledged && !hasEffect(message, tally)) return 'excused';
    if (message.deadLetter !== undefined) return message.hasFailedCall ? 'excused' : 'lost';
    if (status !== 'pending') return status === 'lost' ? status : 'pending';
    if (!isMissing(message, tally)) return 'done';
    if (overwritten.has(message.id) && message.isCommitted && isWithout(message)) return 'lost';
    // The final wait gives every held message its time, although it names only those of one run.
    if (read.wait?.kind === 'final' && message.isInputCommitted && !lacksEffect(message, tally)) return 'done';
    if (tally.isHeld(message)) return 'pending';
    // A sum that is short makes all of its messages look missing. Those that are finished must still count in it.
    if ((message.isCommitted || message.isEarlier) && !lacksEffect(message, tally)) return 'done';
    // An effect that may be lost is not waited for.
    return !isMissing(message, tally, false) && message.isCommitted ? 'lost' : 'pending';
  };
  return read.messages.flatMap((message) => (message.isPoison ? [] : { ...message, status: statusOf(message) }));
}
