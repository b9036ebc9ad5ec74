/**
 * Checks an inferred cause against what the history shows of the message. The fault suggests a cause, but only the last
 * attempt at the message can support it.
 */
import { REACTION_MS } from '../timing.ts';
import type { Habits } from './context.ts';
import { type CallEvent, isAnonymous, isCall, isRejected } from './failed-calls.ts';
import { type Event, eventsOf, finalReadOf, type History, slotsOf } from './history.ts';

interface Subject {
  readonly history: History;
  readonly id: string;
  readonly habits: Habits;
  readonly finding: { readonly isAnonymous?: boolean; readonly overtakenBy?: string };
}

type Correction = 'unawaited-failure' | 'pending-row' | 'unordered-batch' | 'unknown';

/** Returns the cause, one that fits the history better, or `unknown`. */
export function supported<C extends string>(cause: C, subject: Subject): C | Correction {
  const { history, id, habits, finding } = subject;
  if ((cause === 'stored-unsent' || cause === 'unawaited-relay') && isPending(history, id)) return 'pending-row';
  // Nothing contradicts a cause if the work does not show, or if a sum does not tell which message it lacks.
  if (!habits.isVisible || finding.isAnonymous) return cause;
  if (!history.some((event) => concerns(event, id)))
    return cause === 'marked-early' || isFailure(cause) ? 'unknown' : cause;
  if (cause === 'repeated-call') return isCalledTwice(history, id) ? cause : 'unknown';
  if (cause === 'concurrent-handler' && isReversedInOneCall(subject)) return 'unordered-batch';
  if (!isFailure(cause)) return cause;
  const attempt = lastAttemptOf(history, id);
  if (isRetry(subject, attempt) && !attempt.some((each) => isCall(each) && concerns(each, id))) return 'unknown';
  const ack = eventsOf(attempt, 'acknowledged').find((each) => concerns(each, id));
  const failure = attempt.find((event) => isFailureOf(event, id));
  if (failure !== undefined) return ack !== undefined && ack.atMs < failure.atMs ? 'unawaited-failure' : cause;
  return mayHaveBeenRefused(attempt, ack) ? cause : 'unknown';
}

/** Whether an earlier attempt can have left a mark, and the last one did not simply fail. */
export function mayHaveMarked(history: History, id: string, habits: Habits): boolean {
  const attempt = lastAttemptOf(history, id);
  const earlier = history.slice(0, history.length - attempt.length);
  const [last] = eventsOf(attempt, 'delivered');
  const isStored = eventsOf(earlier, 'request').some((each) => each.ids.includes(id) || isAnonymous(each));
  const isRemembered = eventsOf(earlier, 'delivered').some(
    (each) => each.process === last?.process && `${placesOf(each, id)}` === `${placesOf(last, id)}`,
  );
  const lastCall = attempt.filter(isCall).findLast((each) => concerns(each, id));
  const hasFailedAgain = lastCall !== undefined && (isRejected(lastCall) || isCutOff(lastCall));
  // A lookup finds a mark. A message that comes back from a retry topic and gets no call was never started.
  const isUnstarted = lastCall === undefined && isRetry({ history, id, habits }, attempt);
  return !habits.isVisible || ((isStored || isRemembered) && !hasFailedAgain && !isUnstarted);
}

export function isFailure(cause: string): boolean {
  return cause === 'gave-up' || cause === 'unawaited-failure';
}

/** From the last delivery of the message. */
function lastAttemptOf(history: History, id: string): History {
  return history.slice(
    Math.max(
      0,
      history.findLastIndex((each) => each.type === 'delivered' && concerns(each, id)),
    ),
  );
}

function concerns(event: Event, id: string): boolean {
  if ('records' in event) return event.records.some((each) => each.id === id);
  return event.type === 'send' ? event.id === id : isCall(event) && !isAnonymous(event) && event.ids.includes(id);
}

function placesOf(delivery: Event & { readonly type: 'delivered' }, id: string): string[] {
  return slotsOf(delivery, [id]).map(({ lane, position }) => `${lane} ${position}`);
}

function isCutOff(call: CallEvent): boolean {
  return call.type === 'request' && call.closedAtMs !== undefined;
}

/** A call without an id may be for any message. */
function isFailureOf(event: Event, id: string): boolean {
  if (isCall(event))
    return (event.outcome === undefined || isRejected(event)) && (isAnonymous(event) || event.ids.includes(id));
  return (event.type === 'failed' || event.type === 'fault') && event.ids?.includes(id) === true;
}

/** Whether the service put the message into the topic or queue from which this attempt got it. */
function isRetry({ history, id, habits }: Omit<Subject, 'finding'>, attempt: History): boolean {
  const source = eventsOf(attempt, 'delivered')[0]?.source ?? '';
  const isPut = eventsOf(history, 'published').some((each) => each.to === source && concerns(each, id));
  return isPut && !habits.outputTopics.includes(source);
}

/** An attempt during an outage shows no call. It explains an acknowledgement that comes by the end of that outage. */
function mayHaveBeenRefused(attempt: History, ack: (Event & { readonly type: 'acknowledged' }) | undefined): boolean {
  const healed = eventsOf(attempt, 'fault').findLast(({ label }) => label === 'healed');
  // A commit, and an acknowledgement of several messages, can come much later than the work.
  return ack?.by !== 'ack' || healed === undefined || ack.atMs < healed.atMs + REACTION_MS;
}

/** The row of the message is stored, and lacks the final state that the others have. So no relay has let go of it. */
function isPending(history: History, id: string): boolean {
  const { effects } = finalReadOf(history);
  const stored = effects.filter((each) => each.kind === 'keyed' && (each.byId[id]?.times ?? 0) > 0);
  return effects.some(
    (each) =>
      each.kind === 'value' &&
      each.byId[id]?.times === 0 &&
      stored.some(({ name }) => each.name.startsWith(`${name}.`)),
  );
}

/** The first call for either message has both. That shows their order in a batch, and nothing about threads. */
function isReversedInOneCall({ history, id, finding: { overtakenBy } }: Subject): boolean {
  if (overtakenBy === undefined) return false;
  const first = history.filter(isCall).find((each) => concerns(each, id) || concerns(each, overtakenBy));
  const [at, otherAt] = [id, overtakenBy].map((each) => first?.ids.indexOf(each) ?? -1) as [number, number];
  return otherAt >= 0 && otherAt < at;
}

function isCalledTwice(history: History, id: string): boolean {
  return history.filter(isCall).filter((each) => isAnonymous(each) || each.ids.includes(id)).length > 1;
}
