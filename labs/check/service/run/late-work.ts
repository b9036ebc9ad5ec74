/**
 * Follows the work that a service does long after it has finished a message, such as that of a relay on a slow timer.
 *
 * The run without faults cannot wait for every timer. If such work shows up later, the effects were learned from
 * half-finished messages, and no verdict may rest on them. The check then starts again, and waits for that work.
 */

import { titleOf } from '../broker-terms.ts';
import { FULL_SIZE, type Search } from '../faults/profile.ts';
import { groupBy } from '../group-by.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import { PROCESS_SILENCE_MS, STEP_MS } from '../timing.ts';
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
  const sentLate = new Set<Message>();
  rig.guards.add(() => {
    const resumed = [...learned.values()].filter((each) => each.seenAtMs > sinceMs && stepsOf(each, rig).some(isNew));
    // A crash erases what is only in memory, so later messages count too. Only their outputs are sure to have the id.
    const recentMs = rig.now() - STEP_MS;
    for (const each of feed.sent)
      if ((each.outputAtMs ?? 0) > recentMs && isSentLate(each) && outputsOf(each, rig).some(isNew)) sentLate.add(each);
    // A heartbeat may name one message.
    if (resumed.length > 1 || sentLate.size >= FULL_SIZE) throw new LateWorkError();
  });
}

/** Leaves the service alone until one of its messages reaches another step, or for `--late-timeout`. */
export async function awaitNextStep({ rig, feed }: Search): Promise<void> {
  const count = (): number => feed.sent.flatMap((each) => stepsOf(each, rig)).length;
  const before = count();
  await rig.until(() => count() > before, rig.settings.lateTimeoutMs);
}

/** From now on, `awaitLateWork` waits for the steps that most of the first messages have reached. */
export function expectLateWork({ rig, feed, profile }: Search): void {
  const steps = feed.sent.slice(0, FULL_SIZE).flatMap((each) => stepsOf(each, rig));
  profile.lateSteps = [...groupBy(steps, String)].flatMap(([step, { length }]) =>
    length >= FULL_SIZE / 2 ? step : [],
  );
}

/** Waits until the messages have reached the expected steps, and makes later waits long enough for that. */
export async function awaitLateWork({ rig, profile }: Search, messages: readonly Message[]): Promise<void> {
  const { lateSteps, relay } = profile;
  if (lateSteps === undefined) return;
  const { lateTimeoutMs, stuckTimeoutMs } = rig.settings;
  const beganMs = rig.now();
  const missing = (): string[] =>
    messages.flatMap((each) => {
      const own = stepsOf(each, rig);
      return each.deadLetter === undefined ? lateSteps.filter((step) => !own.includes(step)) : [];
    });
  for (let left = missing(); left.length > 0; left = missing()) {
    await rig.until(() => missing().length < left.length || !rig.isUp, lateTimeoutMs);
    if (!rig.isUp) return;
    if (missing().length === left.length) {
      // Only some messages have these steps, or the service loses messages. The effects will show which.
      profile.lateSteps = lateSteps.filter((step) => !left.includes(step));
      return;
    }
    relay.delayMs = Math.max(relay.delayMs, rig.now() - beganMs);
    profile.stuckMs = Math.max(stuckTimeoutMs, 2 * relay.delayMs);
  }
}

/** A failure can take a message to a place that the others do not reach. */
function isSentLate({ hasFailedCall, isPoison, declaredAtMs, outputAtMs }: Message): boolean {
  return !hasFailedCall && !isPoison && (outputAtMs ?? 0) - (declaredAtMs ?? Infinity) > PROCESS_SILENCE_MS;
}

/** Such as `topic invoices`, `POST /mail` and `UPDATE jobs`. A delete is a cleanup, and adds no effect. */
function stepsOf(message: Message, rig: Rig): string[] {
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
