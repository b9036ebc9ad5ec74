/** A run without a fault in the middle of the search. Unlike a scenario, it ends without a probe or a checkpoint. */
import { quietMsOf, type Search } from '../faults/profile.ts';
import { NO_FAULT } from '../plan/fault.ts';
import type { Message } from '../rig/messages.ts';
import { unreadable } from '../rig/readings.ts';
import { HANDLER_SILENCE_MS, STEP_MS, TIMER_MS } from '../timing.ts';
import { judged } from './case.ts';
import { arrange, markBadRecords, type Run, recover, startOver } from './run.ts';
import { awaitMessages, type Patience } from './wait.ts';

export interface Load {
  readonly lane: number;
  /** Default: 1. */
  readonly size?: number;
  /** The messages come together, and not one at a time. */
  readonly isBurst?: boolean;
  /** It stops short of its size after this time. */
  readonly givingMs?: number;
  /** Until then, one more message follows each second. */
  readonly lastsMs?: number;
}

export async function runControl(search: Search, load: Load, patience: Patience): Promise<Run> {
  const { rig, feed, profile } = search;
  const { lane, size = 1, isBurst, givingMs = Infinity, lastsMs = 0 } = load;
  if (profile.isBlocked) await recover(search);
  const { starts } = rig;
  await arrange(search, null);
  // What a new instance gets again must not count in the sums of this run.
  const isIdle = (): boolean => rig.isCaughtUp && rig.now() - rig.conversation.activeAtMs > quietMsOf(profile);
  if (rig.starts > starts && rig.totals.effects.length > 0) await rig.until(isIdle, TIMER_MS);
  await startOver(search);
  rig.conversation.beginRun();
  const beganMs = rig.now();
  const batch: Message[] = [];
  while (batch.length < size && rig.now() - beganMs <= givingMs) {
    const message = feed.createIn(lane);
    batch.push(message);
    if (isBurst) continue;
    await giveStepByStep(search, message);
    if (batch.length < size) await rig.until(() => isProcessed(search, message), STEP_MS + profile.workMs);
  }
  if (isBurst) feed.give(batch);
  while (rig.now() < beganMs + lastsMs) {
    await rig.wait(HANDLER_SILENCE_MS);
    if (!isProcessed(search, batch.at(-1)!)) continue;
    batch.push(feed.createIn(lane));
    await giveStepByStep(search, batch.at(-1)!);
  }
  const settled = await awaitMessages(search, batch, null, patience);
  if (settled.readError !== null) unreadable(settled.readError);
  profile.isBlocked = settled.stuck.some((each) => !feed.source.isDeclaredDone(each));
  markBadRecords(search, batch, false);
  const all = [...rig.conversation.batch];
  return { fault: NO_FAULT, size, hasFired: true, batch, settled, ...judged(search, NO_FAULT, all, settled) };
}

function isProcessed({ rig, feed, profile }: Search, message: Message): boolean {
  if (feed.isBusy) return false;
  const { writes, outputAtMs } = message;
  const hasWorked = rig.routine.writeCount > 0 ? writes.length >= rig.routine.writeCount : outputAtMs !== null;
  return feed.source.isDeclaredDone(message) || (hasWorked && !profile.commitsPromptly);
}

/** Gives each step of a sequence when the service has finished the one before. */
export async function giveStepByStep({ rig, feed }: Search, message: Message): Promise<void> {
  const { records } = message;
  const isIdle = (): boolean => !feed.isBusy && rig.isCaughtUp && rig.now() - rig.conversation.activeAtMs > STEP_MS;
  for (const record of records) {
    feed.later(async () => void (message.records = [record]));
    feed.give([message]);
    if (record !== records.at(-1)) await rig.until(isIdle, TIMER_MS);
  }
  feed.later(async () => void (message.records = records));
}
