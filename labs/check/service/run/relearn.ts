/**
 * Notices the work that a service does long after it has finished a message, such as that of a relay on a slow timer.
 *
 * The run without faults cannot wait for every timer. If such work shows up later, the effects were learned from
 * half-finished messages, and no verdict may rest on them. The check then starts again, and waits for that work.
 */

import { titleOf } from '../broker-terms.ts';
import { FULL_SIZE, type Search } from '../faults/profile.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import { isAging } from '../stores/names.ts';
import { PROCESS_SILENCE_MS, READ_INTERVAL_MS_MIN, STEP_MS } from '../timing.ts';
import { whyNoOutput } from './accounting.ts';

export class LateWorkError extends Error {
  override readonly message = 'The service did more work for its messages than the run without faults had shown.';
}

/** From now on, every wait throws LateWorkError once finished messages have reached a step that none has had so far. */
export function watchForLateWork({ rig, feed }: Search): void {
  const { conversation, settings } = rig;
  if (!settings.isAutomatic || !feed.source.isLog || settings.hasLateWork) return;
  const sinceMs = rig.now();
  const learned = new Map(feed.sent.map((each) => [each.id, each]));
  const known = new Set(feed.sent.flatMap((each) => stepsOf(each, rig)));
  // A redelivered message may take another path through the handler.
  conversation.observers.add((event) => {
    if (event.type === 'delivered' && conversation.consumption.inputs.has(event.source))
      for (const { id } of event.records) learned.delete(id);
  });
  const isNew = (step: string): boolean => !known.has(step);
  const places = new Set([...known].map(placeOf));
  const sentLate = new Set<Message>();
  let nextAtMs = 0;
  let firstAtMs: number | undefined;
  rig.guards.add(() => {
    if (rig.now() < nextAtMs) return;
    nextAtMs = rig.now() + READ_INTERVAL_MS_MIN;
    const resumed = [...learned.values()].filter((each) => each.seenAtMs > sinceMs && stepsOf(each, rig).some(isNew));
    const steps = resumed.flatMap((each) => stepsOf(each, rig)).filter(isNew);
    if (steps.length > 0 && steps.every((step) => places.has(placeOf(step)) || isAging(step))) {
      firstAtMs ??= rig.now();
      if (rig.now() - firstAtMs < PROCESS_SILENCE_MS) return;
      // A worker takes every finished message. A job that expires entries leaves those that are too young.
      const isLeft = (each: Message): boolean =>
        (each.writes[0]?.atMs ?? Infinity) < firstAtMs! - PROCESS_SILENCE_MS && !stepsOf(each, rig).some(isNew);
      if (feed.sent.some(isLeft)) {
        for (const step of steps) known.add(step);
        return;
      }
    }
    // A crash erases what is only in memory, so later messages count too. Only their outputs are sure to have the id.
    const recentMs = rig.now() - STEP_MS;
    for (const each of feed.sent)
      if ((each.outputAtMs ?? 0) > recentMs && isSentLate(each) && outputsOf(each, rig).some(isNew)) sentLate.add(each);
    // A heartbeat may name one message.
    if (resumed.length > 1 || sentLate.size >= FULL_SIZE) throw new LateWorkError();
  });
}

function placeOf(step: string): string {
  return step.slice(step.indexOf(' ') + 1);
}

/** A failure can take a message to a place that the others do not reach. */
function isSentLate({ hasFailedCall, isPoison, declaredAtMs, outputAtMs }: Message): boolean {
  return !hasFailedCall && !isPoison && (outputAtMs ?? 0) - (declaredAtMs ?? Infinity) > PROCESS_SILENCE_MS;
}

/** Such as `topic invoices`, `POST /mail` and `UPDATE jobs`. A delete is a cleanup, and adds no effect. */
export function stepsOf(message: Message, rig: Rig): string[] {
  const writes = message.writes.flatMap(({ shape, targets, isDelete }) =>
    (isDelete ? [] : targets)
      .map((target) => rig.conversation.messages.generalize(target))
      .filter((target) => !isIgnored(target, rig.settings))
      .map((target) => `${shape.split(' ')[0]} ${target}`),
  );
  return [...outputsOf(message, rig), ...new Set(writes)];
}

function outputsOf(message: Message, rig: Rig): string[] {
  const topics = [...message.forwardedTo].filter((topic) => whyNoOutput(topic, rig) === undefined);
  return [...topics.map(titleOf), ...rig.httpRoutes.routesOf(message)].filter((name) => !isIgnored(name, rig.settings));
}
