/** Reads from a history which calls failed, and whose they were. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { titleOf } from '../broker-terms.ts';
import { type Event, eventsOf, type History, type RequestEvent } from './history.ts';

export type CallEvent = Event & { readonly type: 'request' | 'published' };

/** A unique key is taken, in PostgreSQL, MySQL, MongoDB, Redis and HTTP. */
const CONFLICT = /^(ERROR )?(23505|1062|11000|BUSYGROUP|409|412)\b/;

export function isCall(event: Event): event is CallEvent {
  return event.type === 'request' || event.type === 'published';
}

/** A request without an id may be for any message, whichever one it followed. */
export function isAnonymous(call: CallEvent): boolean {
  return call.ids.length === 0 || (call.type === 'request' && call.isFollowing === true);
}

export function isConflict({ isError, outcome = '' }: CallEvent): boolean {
  return isError === true && CONFLICT.test(outcome);
}

/** A lookup that finds nothing, and a script that the client has yet to load, are errors only in form. */
export function isRejected(call: CallEvent): boolean {
  const { isError, outcome = '' } = call;
  const isMiss = call.type === 'request' && outcome === '404' && /^(GET|HEAD|DELETE) /.test(call.label);
  return isError === true && !isMiss && !/\bNOSCRIPT\b/.test(outcome);
}

export function destinationOf(call: CallEvent): string {
  return call.type === 'request' ? call.to : titleOf(call.to);
}

/** Each attempt may have a new timestamp or a generated key. */
export function shapeOf(label: string): string {
  return label.replace(/[\da-f-]{8,}|\d+/gi, '');
}

export function serviceOf({ process }: Event): string {
  return process.replace(/ \d+$/, '');
}

/** What one service does to one effect. The start of a statement identifies it, whatever the size of its batch. */
export function stepOf(call: CallEvent): string {
  return `${serviceOf(call)} ${destinationOf(call)} ${call.type === 'request' ? shapeOf(call.label).slice(0, 24) : ''}`;
}

/** The moment at which an instance writes a message to a topic that may hold dead letters. */
interface Handover {
  readonly id: string;
  readonly process: string;
  readonly topic: string;
  /** A call without a response has timed out. That is not so if a shutdown has cancelled it. */
  readonly countsTimeouts: boolean;
  /** None of its writes is committed, so it may share a transaction with other messages. */
  readonly isUncommitted: boolean;
}

/** @param history Ends at the handover. */
export function hasFailedCall(history: History, handover: Handover): boolean {
  const { id, process, topic, countsTimeouts, isUncommitted } = handover;
  const used = new Set<string>();
  let isDelivered = false;
  return history.some((event) => {
    isDelivered ||=
      (event.type === 'send' && event.id === id) ||
      (event.type === 'delivered' && event.process === process && event.records.some((each) => each.id === id));
    if (!isCall(event) || destinationOf(event) === titleOf(topic)) return false;
    const isOwn = !isAnonymous(event) && event.ids.includes(id);
    if (event.process !== process) return isOwn && isRejected(event);
    if (isOwn && isUncommitted) used.add(destinationOf(event));
    const mayBeOwn = isOwn || used.has(destinationOf(event)) || (isDelivered && isAnonymous(event));
    return mayBeOwn && (isRejected(event) || (countsTimeouts && event.outcome === undefined));
  });
}

/** Whether a dependency had requests for several messages in flight at once. */
export function hasOverlap(history: History, to: string): boolean {
  const requests = eventsOf(history, 'request').filter((each) => each.to === to && !isAnonymous(each));
  return requests.some(
    ({ ids, respondedAtMs = Infinity }, at) => ids.length > 1 || (requests[at + 1]?.atMs ?? Infinity) < respondedAtMs,
  );
}

/** An example of a step that was rejected for each of the messages, and never succeeded. */
export function alwaysRejected(history: History, ids: readonly string[]): CallEvent | undefined {
  // The values of a statement differ between messages.
  const statementOf = (call: CallEvent): string =>
    `${destinationOf(call)} ${call.type === 'request' ? shapeOf(call.label.replace(/'[^']*('|$)/g, '')) : ''}`;
  const responded = history.filter(isCall).filter(({ outcome }) => outcome !== undefined);
  return [...groupBy(responded, statementOf).values()].find(
    (calls) =>
      calls.every((each) => isRejected(each) && !isConflict(each)) &&
      (calls.every(isAnonymous)
        ? calls.length >= ids.length
        : ids.every((id) => calls.some((each) => each.ids.includes(id)))),
  )?.[0];
}

/** A write for the message that a fault has hit without the client's knowledge, and that was not sent again. */
export function unnoticedWriteOf(history: History, id: string): RequestEvent | undefined {
  const own = eventsOf(history, 'request').filter(({ ids }) => ids.includes(id));
  return own.findLast(
    (each) => each.unacknowledged && each === own.findLast(({ to, label }) => to === each.to && label === each.label),
  );
}

/** Whether a message had one failed call, whose response had the status 200. A retry would show that the error was read. */
export function failedOnlyInside200(history: History, id: string): boolean {
  const failed = eventsOf(history, 'request').filter(({ ids, isError }) => isError && ids.includes(id));
  if (failed.length !== 1 || !/^200\b/.test(failed[0]!.outcome ?? '')) return false;
  // Reading the body does not help a service that has moved on before the response.
  const { atMs, respondedAtMs = atMs } = failed[0]!;
  return !eventsOf(history, 'acknowledged').some(
    (each) => each.atMs < respondedAtMs && each.records.some((record) => record.id === id),
  );
}
