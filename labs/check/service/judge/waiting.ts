/**
 * Decides from one read whether a wait is over, and what became of its messages.
 *
 * A message without an effect is passed only when the service has moved beyond it and has then been ready and silent
 * about it for a while. If an outbox or a retry topic may still have it, the wait ends without it. Otherwise the
 * service is stuck, once its own timers have passed. While it processes later messages, it gets more time.
 */
import { HANDLER_SILENCE_MS, HELD_GRACE_MS_MAX, TIMER_MS } from '../timing.ts';
import type { BatchWait, FinalWait } from './context.ts';
import type { MessageState, Read } from './history.ts';
import { hasLease } from './holding.ts';
import { hasEffect, isMissing, lacksEffect, type Tally, tallyOf } from './tally.ts';

type Messages = readonly MessageState[];

interface WaitOutcome {
  readonly isOver: boolean;
  /** They lack an effect, and the service has neither moved past them nor put them aside. */
  readonly open: Messages;
  readonly passed: Messages;
  readonly stuck: Messages;
  /** A timer of the service is still running, and mqlab waits no longer for it. */
  readonly isOutwaited?: boolean;
}

const OVER: WaitOutcome = { isOver: true, open: [], passed: [], stuck: [] };

export function outcomeOfWait(read: Read): WaitOutcome {
  const { wait, atMs } = read;
  if (wait === undefined) return OVER;
  const ids = new Set(wait.ids);
  const awaited = read.messages.filter(({ id }) => ids.has(id));
  const tally = tallyOf(read);
  switch (wait.kind) {
    case 'batch':
      return ofBatch(read, wait, awaited, wait.limits.ignoresTotals ? { ...tally, shortfall: undefined } : tally);
    case 'final':
      return ofFinal(read, wait, awaited, tally);
    case 'probes': {
      const open = awaited.filter(
        (each) => !each.isAcknowledged || each.deadLetter !== undefined || lacksEffect(each, tally),
      );
      const isOver = open.length === 0 || atMs - wait.beganAtMs > wait.stuckMs;
      return { ...OVER, isOver, open, stuck: isOver ? open : [] };
    }
    default:
      return OVER;
  }
}

function ofBatch(read: Read, wait: BatchWait, batch: Messages, tally: Tally<MessageState>): WaitOutcome {
  const { atMs, service } = read;
  const { limits, fault } = wait;
  const missing = batch.filter((each) => isMissing(each, tally, fault === null));
  // A message that is uncommitted in its topic is still the consumer's to process, whatever it has written.
  const isReleased = (each: MessageState): boolean =>
    Boolean(!each.needsCommit || each.isCommitted || each.isForwarded);
  // A copy that the service keeps publishing again is in a loop, and not waiting for its time.
  const isParked = (each: MessageState): boolean =>
    fault !== null && each.isRescheduled === true && atMs - each.seenAtMs > TIMER_MS;
  const isHeld = (each: MessageState): boolean =>
    each.isRescheduled ? isParked(each) : limits.held !== 'ignore' && tally.isHeld(each) && isReleased(each);
  const held = new Set(missing.filter(isHeld));
  const passed = new Set(missing.filter((each) => !held.has(each) && hasMovedPast(each, read, wait, tally)));
  const open = missing.filter((each) => !held.has(each) && !passed.has(each));

  // The fault's point may be in the work that is still to come.
  const mayLeaveHeld = limits.held === 'leave' && (fault?.hasFired || atMs - wait.progressAtMs > limits.graceMs);
  const isGivenUp = (message: MessageState): boolean => {
    const silentMs = atMs - Math.max(message.seenAtMs, service.readyAtMs, wait.effectAtMs);
    if (isParked(message)) return true;
    if (held.has(message)) return mayLeaveHeld && silentMs > Math.min(limits.graceMs, HELD_GRACE_MS_MAX);
    return passed.has(message) && silentMs > limits.graceMs;
  };
  // Waiting for an automatic commit would take most of the time. A later run finds what this one misses.
  const hasHadTime = atMs - wait.deliveryAtMs > limits.workMs && atMs - wait.activeAtMs > limits.commitMs;
  const unsettled = batch.filter(
    (each) => !each.isCommitted && !isParked(each) && (limits.awaitsAcknowledgements || !each.isPoison),
  );
  const hasMovedOn = limits.awaitsAcknowledgements ? unsettled.length === 0 : wait.isCaughtUp && hasHadTime;
  const isFinished = missing.length > 0 ? missing.every(isGivenUp) : wait.isAllCommitted || hasMovedOn;
  if (wait.isStill && !fault?.isPending && isFinished) return { ...OVER, passed: [...passed] };

  // Before the baseline, nothing is known about the relay of a producer that has worked once.
  const mayHaveRelay = fault === null && service.isProducer && wait.hasWorked;
  const mayBeLate =
    (limits.awaitsOvertaken === true && goesOn(read)) ||
    missing.some(({ writes = [] }) => hasLease(writes)) ||
    (limits.held === 'await' && (mayHaveRelay || held.size > 0));
  if (!isOverdue(read, wait, mayBeLate)) return { ...OVER, isOver: false, open };
  const { timer } = wait;
  if (timer !== undefined && atMs < timer.untilMs && wait.starts < limits.startsMax) {
    const isOutwaited = timer.isRunning && atMs - wait.progressAtMs > timer.waitMs;
    return { ...OVER, isOver: false, open, isOutwaited };
  }
  const unfinished = limits.held === 'await' ? missing.filter((each) => !passed.has(each) && !isParked(each)) : open;
  const stuck = missing.length > 0 ? unfinished : unsettled;
  return { ...OVER, open, passed: [...passed], stuck };
}

/** Whether the service has processed a message that it got after the fault, and no earlier than those of the wait. */
export function goesOn(read: Read): boolean {
  const { wait, messages, effects } = read;
  if (wait?.kind !== 'batch' || wait.fault === null) return false;
  const [tally, ids] = [tallyOf(read), new Set(wait.ids)];
  const isAwaited = ({ id }: MessageState): boolean => ids.has(id);
  const later = messages.slice(wait.isProbe ? messages.findIndex(isAwaited) : messages.findLastIndex(isAwaited) + 1);
  const hasIds = effects.some(({ kind }) => kind !== 'total');
  return later.some((each) => (hasIds ? hasEffect(each, tally) && !lacksEffect(each, tally) : each.isCommitted));
}

/** @param mayBeLate A timer of the service can explain why it makes no progress. */
function isOverdue({ atMs, service }: Read, wait: BatchWait, mayBeLate: boolean): boolean {
  const { limits, progressAtMs, startingAtMs } = wait;
  if (wait.starts >= limits.startsMax) return true;
  if (startingAtMs !== null) return atMs - Math.max(progressAtMs, startingAtMs) > limits.startMs;
  // Until a first commit is due, a skipped message cannot be told from a stall.
  if (!service.isProducer && !service.hasCommitted && atMs - service.readyAtMs < TIMER_MS) return false;
  return atMs - Math.max(progressAtMs, service.readyAtMs) > Math.max(limits.stuckMs, mayBeLate ? limits.lateMs : 0);
}

/** Without commits, a later message that took effect shows that the service has moved on. */
function hasMovedPast(message: MessageState, read: Read, { limits }: BatchWait, tally: Tally<MessageState>): boolean {
  const { service, messages, atMs } = read;
  // The later steps of a sequence have not been written yet.
  if (!service.isProducer && !message.isAcknowledged) return false;
  if (message.needsCommit) {
    if (service.hasCommitted) return message.isCommitted === true;
    if (atMs - service.readyAtMs < TIMER_MS) return false;
  }
  if (limits.held === 'ignore' && tally.isHeld(message)) return true;
  // A producer has no reason to send a message again that the broker has confirmed.
  if (service.isProducer && !service.hasFetched && message.isAcknowledged && message.isInBroker) return true;
  return messages
    .slice(messages.indexOf(message) + 1)
    .some((later) => later.lane === message.lane && later.isAcknowledged && !lacksEffect(later, tally));
}

function ofFinal({ atMs, service }: Read, wait: FinalWait, pending: Messages, tally: Tally<MessageState>): WaitOutcome {
  const { beganAtMs, limits } = wait;
  // A message that is still uncommitted would be delivered again.
  const awaited = pending.filter(
    (each) => (each.isInputCommitted || each.isRescheduled) && isMissing(each, tally, false),
  );
  const missing = awaited.filter((each) => each.isInputCommitted);
  const isOver = awaited.every((message) => {
    const leftAloneAtMs = Math.min(beganAtMs, Math.max(service.readyAtMs || beganAtMs, message.seenAtMs));
    const lastStepEndsAtMs = Math.min(message.seenAtMs + HANDLER_SILENCE_MS, beganAtMs + limits.lateMs);
    return atMs >= Math.max(leftAloneAtMs + (tally.isHeld(message) ? limits.lateMs : limits.graceMs), lastStepEndsAtMs);
  });
  return isOver ? { ...OVER, passed: missing } : { ...OVER, isOver, open: missing };
}
