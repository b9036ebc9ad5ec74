/** What the service did with a message in the run without faults. */

import { titleOf } from '../broker-terms.ts';
import { type CallEvent, isAnonymous, isCall, isConflict, isRejected } from '../judge/failed-calls.ts';
import { type Event, eventsOf, type History, slotsOf } from '../judge/history.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';

export interface Reception {
  readonly deliveries: number;
  /** From its first delivery on: its own calls, and those that name no message. */
  readonly calls: readonly CallEvent[];
  readonly exits: readonly Event[];
  /** The service returned it to its queue, or rejected it for good. */
  readonly refusals: readonly Event[];
}

export function receptionOf(history: History, id: string): Reception {
  const isOwn = (event: Event): boolean => 'records' in event && slotsOf(event, [id]).length > 0;
  const deliveries = history.filter((each) =>
    each.type === 'send' ? each.id === id : each.type === 'delivered' && isOwn(each),
  );
  const since = deliveries.length === 0 ? [] : history.slice(history.indexOf(deliveries[0]!));
  const isRefusal = (event: Event): boolean =>
    event.type === 'moved'
      ? event.reason === 'requeued' || event.reason === 'rejected'
      : event.type === 'acknowledged' && event.by === 'reject';
  return {
    deliveries: deliveries.length,
    calls: since.filter(isCall).filter(({ ids }) => ids.length === 0 || ids.includes(id)),
    exits: eventsOf(since, 'fault').filter(({ label }) => label === 'exit'),
    refusals: since.filter((each) => isRefusal(each) && isOwn(each)),
  };
}

/** A conflict is how an idempotent write finds an earlier one. */
export function hasFailed(call: CallEvent): boolean {
  return isRejected(call) && !isConflict(call);
}

/** Whether a server said that the problem is its own, as while it starts. */
export function isServerError(call: CallEvent): boolean {
  return hasFailed(call) && /^(5\d\d|429)\b|LOADING|starting up|LEADER_NOT|NOT_LEADER/.test(call.outcome ?? '');
}

/** Whether a request matched no entry. */
export function isMiss({ outcome = '' }: CallEvent): boolean {
  return /\b(0 (rows|documents)|(UPDATE|DELETE) 0|nil)\)?$|^404$/.test(outcome);
}

/** One sentence, without its period. */
export function receptionText({ conversation, settings }: Rig, message: Message): string {
  const { id, deadLetter } = message;
  const { deliveries, exits, refusals } = receptionOf(conversation.history, id);
  const received = `${settings.service} received ${id}${deliveries > 1 ? ` ${deliveries} times` : ''}`;
  const isFinished = conversation.isCommitted(message);
  const finish = conversation.cast.hasQueues ? 'acknowledge' : 'commit';
  if (deliveries === 0) return `${settings.service} did not receive ${id}`;
  if (deadLetter !== undefined) return `${received} and sent it to the dead-letter ${titleOf(deadLetter)}`;
  if (exits.length > 0) return `${received} and exited`;
  if (refusals.length > 0) return `${received} and ${isFinished ? 'rejected' : 'requeued'} it`;
  if (settings.send !== undefined) return received;
  return `${received} and ${isFinished ? { acknowledge: 'acknowledged', commit: 'committed' }[finish] : `did not ${finish}`} it`;
}

/** Whether anything but its log shows that the service has failed at the message. */
export function hasSeenFailure({ id, deadLetter, forwardedTo }: Message, rig: Rig): boolean {
  const { calls, exits, refusals } = receptionOf(rig.conversation.history, id);
  const last = calls.findLast((each) => !isAnonymous(each) && each.outcome !== undefined);
  const isPutAside = deadLetter !== undefined || [...forwardedTo].some((each) => rig.deadLetters.isSuspect(each));
  return isPutAside || exits.length + refusals.length > 0 || (last !== undefined && hasFailed(last));
}
