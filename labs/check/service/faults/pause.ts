/**
 * Decides which calls a pause can fail where no proxy sees it.
 *
 * Invariant: a dead letter is excused only for a message that an affected instance can be working on at the time.
 */
import { resolve } from 'node:path';
import type { Event } from '../judge/history.ts';
import type { Instance } from '../rig/instance.ts';
import type { Message } from '../rig/messages.ts';
import { REACTION_MS } from '../timing.ts';
import { isWork, type Search } from './profile.ts';

/** Neither a proxy nor a database file shows where the service does its work. */
export function hasUnknownStore({ rig: { settings }, profile }: Search, { service }: Instance): boolean {
  const isVisible = profile.points.some((each) => each.service === service && isWork(each));
  return !isVisible && (settings.sqlite.length === 0 || settings.effects !== undefined);
}

export function holdsFileLock({ rig: { settings, machine } }: Search, { child }: Instance): boolean {
  return settings.sqlite.some((file) => machine.mayHoldFileLock(child, resolve(settings.cwd, file)));
}

/** The locks of a paused instance can fail the calls of the others, until the returned function is called. */
export function excuseBlockedBy(search: Search, holder: Instance): () => void {
  return excuseWorkOf(search, (name) => name !== holder.name);
}

/** The timeouts of an instance that resumes have expired, and its next calls may find their connections closed. */
export function excuseResumed(search: Search, instance: Instance): void {
  const end = excuseWorkOf(search, (name) => name === instance.name);
  search.rig.clock.after(REACTION_MS, end);
}

/** Excuses the messages that these instances have, or get in this run until the returned function is called. */
function excuseWorkOf({ rig }: Search, isAffected: (name: string) => boolean): () => void {
  const { conversation } = rig;
  const { batch } = conversation;
  const excuse = (isHit: (message: Message) => boolean): void => {
    const hit = [...batch].filter(isHit);
    if (hit.length > 0) conversation.noteFailedCall(hit);
  };
  const onEvent = (event: Event): void => {
    if (event.type === 'send' && isAffected(event.to)) excuse(({ id }) => id === event.id);
    if (event.type !== 'delivered' || !isAffected(event.process)) return;
    const ids = new Set(event.records.map(({ id }) => id));
    excuse(({ id }) => ids.has(id));
  };
  // After its acknowledgement, a message may wait in an inbox table, from which any instance can take it.
  excuse(({ declaredAtMs }) => declaredAtMs !== null);
  for (const each of rig.running) if (isAffected(each.name)) conversation.excusesOf(each).onFailure([]);
  conversation.observers.add(onEvent);
  return () => void conversation.observers.delete(onEvent);
}
