/** Tells a service that a fault has left broken for good from one that has begun to decide differently. */
import type { Search } from '../../faults/profile.ts';
import { isAnonymous, isCall } from '../../judge/failed-calls.ts';
import { eventsOf } from '../../judge/history.ts';
import type { Message } from '../../rig/messages.ts';
import { isHeld, isInRetryTopic, isRescheduled, lacksEffect } from '../../rig/readings.ts';
import type { Rig } from '../../rig/rig.ts';
import { isAtomic } from '../../run/atomic-writes.ts';
import { writesTo } from '../../run/marks.ts';
import type { Run } from '../../run/run.ts';
import type { Collection } from '../../stores/collection.ts';
import { placesOf } from '../../stores/effect.ts';
import { REACTION_MS } from '../../timing.ts';

/** How curl, wget and HTTPie report a client error. A lock (423) and a timeout (408) are not decisions. */
const REFUSAL = /\b(error|status|HTTP(\/[\d.]+)?)\W{1,3}4(?!08|23)\d\d\b/i;

/** With `--send`: the service has responded that it does not accept the message. */
export function isRefused({ feed: { lastFailure } }: Search, { isAcknowledged }: Message): boolean {
  return !isAcknowledged && lastFailure !== null && REFUSAL.test(`${lastFailure.stdout} ${lastFailure.stderr}`);
}

/** The service has neither committed nor refused it. */
export function isUnfinished(search: Search, message: Message): boolean {
  const { rig, feed } = search;
  if (isInRetryTopic(message, rig) || isRescheduled(message, rig)) return true;
  if (!feed.source.isLog) return !message.isAcknowledged && !isRefused(search, message);
  return !rig.conversation.isCommitted(message);
}

/** Whether the control waits: in the broker, for a relay, or behind a lock that is never released. */
export function isLeftBroken(search: Search, { batch, settled, history }: Run, isMarked: boolean): boolean {
  const [{ rig }, [message]] = [search, batch as [Message]];
  if (isUnfinished(search, message) && (settled.stuck.length > 0 || !message.isAcknowledged)) return true;
  // A producer has accepted it, and has not got to it.
  const isUntouched = !history.some((each) => isCall(each) && each.ids.includes(message.id));
  if (!search.feed.source.isLog && isUntouched && !isMarked && message.isAcknowledged && settled.stuck.length > 0)
    return true;
  if (rig.stores?.leftovers.some(({ isRoutine }) => isRoutine) && !isMarked) return true;
  const isWaiting = lacksEffect(message, settled.readings, rig) && isHeld(message, settled.readings, rig);
  const isSent =
    message.deadLetter !== undefined || (message.outputAtMs !== null && rig.settings.services.length === 1);
  return !isMarked && !isSent && isWaiting && rig.routine.isDeferred && hasEveryRow(rig, message);
}

/** It has an entry wherever the reference has one, or has had one that a relay deleted. */
function hasEveryRow({ stores, outcomes, conversation }: Rig, { id }: Message): boolean {
  const [usual] = outcomes.reference.keys();
  const isUsual = (each: Collection): boolean =>
    placesOf(each, usual!.id).length > 0 ||
    (each.entries.length === 0 && conversation.transactions.hasChanged(usual!, each.name));
  return (
    usual === undefined ||
    (stores?.latest.collections ?? []).filter(isUsual).every((each) => placesOf(each, id).length > 0)
  );
}

/** When the control read something new that may be a circuit breaker, if the change began right at the fault. */
export function switchReadIn({ rig, feed }: Search, { history, settled }: Run, control: Run): number | undefined {
  // If the fault of the run before has set it, this run may not have reached its own.
  const onset = eventsOf(history, 'fault').at(-1) ?? history[0]!;
  // Other handlers may have passed the switch by the time that the failed one sets it.
  const endMs = onset.atMs + REACTION_MS;
  const isSpared = (each: Message): boolean =>
    (each.writes[0]?.atMs ?? 0) > endMs && !each.hasFailedCall && !lacksEffect(each, settled.readings, rig);
  if (rig.sources.length > 0 && feed.sent.some(isSpared)) return undefined;
  const switches = (rig.stores?.leftovers ?? [])
    .flatMap(({ collection: { name, entries } }) => (entries.every(({ ids }) => ids.length === 0) ? name : []))
    .filter((name) => !isAtomic(rig, name) && control.batch.every(({ writes }) => writesTo(rig, writes, name) === 0));
  const isRead = (label: string): boolean => switches.some((name) => label.includes(name.split('*')[0]!));
  return eventsOf(control.history, 'request').find(({ label }) => isRead(label))?.atMs;
}

/** Whether the instance that sent a request at that time then did nothing for its message. */
export function stopsAt({ history }: Run, atMs: number): boolean {
  const { process } = history.find((each) => each.type === 'request' && each.atMs === atMs)!;
  return !history.some((each) => isCall(each) && each.process === process && each.atMs > atMs && !isAnonymous(each));
}
