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
import { PROCESS_SILENCE_MS } from '../timing.ts';
import { whyNoOutput } from './accounting.ts';

export class LateWorkError extends Error {
  override readonly message = 'The service did more work for its messages than the run without faults had shown.';
}

/**
 * Call it after the run without faults.
 * @returns A function that throws LateWorkError once finished messages have reached a step that this run did not have.
 */
export function watchForLateWork({ rig, feed }: Search): () => void {
  if (!rig.settings.isAutomatic || !feed.source.isLog || rig.settings.hasLateWork) return () => {};
  const learned = [...feed.sent];
  const known = new Set(learned.flatMap((each) => stepsOf(each, rig)));
  return () => {
    // A crash erases what is only in memory, so later messages count too. Their writes may be attributed by position.
    const later = feed.sent.slice(learned.length).filter(isSentLate);
    const steps = [...learned.flatMap((each) => stepsOf(each, rig)), ...later.flatMap((each) => outputsOf(each, rig))];
    if (frequentIn(steps, FULL_SIZE).some((step) => !known.has(step))) throw new LateWorkError();
  };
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
  profile.lateSteps = frequentIn(steps, FULL_SIZE / 2);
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

function frequentIn(steps: readonly string[], countMin: number): string[] {
  return [...groupBy(steps, String)].flatMap(([step, { length }]) => (length >= countMin ? step : []));
}
