/**
 * The rules of the ledger: until when a message may lack an effect, and what it is after that.
 *
 * A message without an effect is lost only when the service has moved beyond it and has then been ready and silent
 * about it for a while. If an outbox or a retry topic may still have it, its run ends without it. Otherwise the
 * service is stuck, once its own timers have passed. While it processes later messages, it gets more time.
 */
import { HANDLER_SILENCE_MS, PROCESS_SILENCE_MS, STEP_MS, TIMER_MS } from '../timing.ts';
import type { BatchWait, LateWait } from './context.ts';
import type { MessageState, Read } from './history.ts';
import { hasLease } from './holding.ts';
import { hasEffect, isMissing, lacksEffect, tallyOf } from './tally.ts';

/** By the name of a deadline: why mqlab waits for it. */
export const REASONS = {
  silence: 'the work may follow the commit',
  late: 'a retry or a relay may be on a timer, see --late-timeout',
  progress: 'the service may be backing off, see --stuck-timeout',
  start: 'the service is starting',
  timer: 'a timeout of its client has not passed',
};

export interface Deadline {
  readonly name: keyof typeof REASONS;
  readonly atMs: number;
}

/** A message that is `held` may be in an outbox or a retry topic. A `rescheduled` one is in the input again. */
type Stage = 'uncommitted' | 'rescheduled' | 'held' | 'committed';

export interface Standing {
  readonly id: string;
  readonly status: 'pending' | 'lost' | 'stuck';
  readonly stage: Stage;
}

/** `deadline` is absent once the wait is over. */
type Outcome = { readonly standings: readonly Standing[]; readonly deadline?: Deadline | undefined };

/** What became of the messages that a read was waiting for. */
export function outcomeOf(read: Read): Outcome {
  const { wait, atMs } = read;
  const ids = new Set(wait?.ids);
  const awaited = read.messages.filter(({ id }) => ids.has(id));
  if (wait?.kind === 'batch') return ofBatch(read, wait, awaited);
  if (wait?.kind !== 'probes') return wait && 'limits' in wait ? ofLate(read, wait, awaited) : { standings: [] };
  const deadline = lastAfter(atMs, [{ name: 'progress', atMs: wait.beganAtMs + wait.stuckMs }]);
  const standings = awaited
    .filter((each) => !each.isAcknowledged || each.deadLetter !== undefined || lacksEffect(each, tallyOf(read)))
    .map(({ id }): Standing => ({ id, stage: 'uncommitted', status: deadline ? 'pending' : 'stuck' }));
  return { standings, deadline: standings.length > 0 ? deadline : undefined };
}

/** The last of the deadlines, unless all have passed. */
function lastAfter(atMs: number, deadlines: readonly Deadline[]): Deadline | undefined {
  return deadlines.filter((each) => each.atMs > atMs).sort((a, b) => b.atMs - a.atMs)[0];
}

function ofBatch(read: Read, wait: BatchWait, batch: readonly MessageState[]): Outcome {
  const { atMs, service } = read;
  const { limits, fault } = wait;
  const tally = { ...tallyOf(read), ...(limits.ignoresTotals && { shortfall: undefined }) };
  const staged = (all: readonly MessageState[]) => all.map((each) => ({ ...each, stage: stageIn(read, wait, each) }));
  const missing = staged(batch.filter((each) => isMissing(each, tally, fault === null)));
  const unsettled = staged(
    batch.filter(
      (each) => missing.length === 0 && !each.isCommitted && (limits.awaitsAcknowledgements || !each.isPoison),
    ),
  ).flatMap(({ id, stage }) => (stage === 'rescheduled' ? [] : ({ id, stage: 'uncommitted' } as const)));
  const standingsBy = (statuses: Partial<Record<Stage, Standing['status']>>, others = unsettled): Standing[] =>
    [...missing, ...others].map(({ id, stage }) => ({ id, stage, status: statuses[stage] ?? 'pending' }));

  // The fault's point may be in the work that is still to come.
  const mayLeaveHeld = limits.held === 'leave' && (fault?.hasFired || atMs - wait.progressAtMs > limits.graceMs);
  const heldMs = mayLeaveHeld ? Math.min(limits.graceMs, PROCESS_SILENCE_MS) : Infinity;
  const silenceMs = { uncommitted: Infinity, rescheduled: -Infinity, held: heldMs, committed: limits.graceMs };
  const isSilent = missing.every(
    ({ seenAtMs, stage }) => atMs - Math.max(seenAtMs, service.readyAtMs, wait.effectAtMs) > silenceMs[stage],
  );
  // Waiting for an automatic commit would take most of the time. A later run finds what this one misses.
  const hasHadTime = atMs - wait.deliveryAtMs > limits.workMs && atMs - wait.activeAtMs > limits.commitMs;
  const hasMovedOn = limits.awaitsAcknowledgements ? unsettled.length === 0 : wait.isCaughtUp && hasHadTime;
  const isFinished = missing.length > 0 ? isSilent : wait.isAllCommitted || hasMovedOn;
  if (wait.isStill && !fault?.isPending && isFinished) return { standings: standingsBy({ committed: 'lost' }, []) };

  // Before the baseline, nothing is known about the relay of a producer that has worked once.
  const mayHaveRelay = fault === null && service.isProducer && wait.hasWorked;
  const isPutAside = missing.some(({ stage }) => stage === 'held' || stage === 'rescheduled');
  const isLocked = missing.some(({ writes = [] }) => hasLease(writes));
  const awaitsHeld = limits.held === 'await';
  const deadline = stallDeadlineOf(
    read,
    wait,
    goesOn(read) || isLocked || (awaitsHeld && (mayHaveRelay || isPutAside)),
  );
  const stalled = { committed: 'lost', uncommitted: 'stuck', held: awaitsHeld ? 'stuck' : 'pending' } as const;
  return { standings: standingsBy(deadline ? {} : stalled), deadline };
}

function stageIn(read: Read, wait: BatchWait, message: MessageState): Stage {
  const { needsCommit, isCommitted, isForwarded, isRescheduled, seenAtMs } = message;
  // A copy that the service keeps publishing again is in a loop, and not waiting for its time.
  if (isRescheduled && wait.fault !== null && read.atMs - seenAtMs > TIMER_MS) return 'rescheduled';
  // A message that is uncommitted in its topic is still the consumer's to process, whatever it has written.
  const isReleased = !isRescheduled && (!needsCommit || isCommitted || isForwarded);
  if (isReleased && wait.limits.held !== 'ignore' && tallyOf(read).isHeld(message)) return 'held';
  return hasMovedPast(message, read, wait) ? 'committed' : 'uncommitted';
}

/** Whether the service has processed a message that it got after the fault, and no earlier than those of the wait. */
export function goesOn(read: Read): boolean {
  const { wait, messages, effects } = read;
  if (wait?.kind !== 'batch' || wait.fault === null || !wait.limits.awaitsOvertaken) return false;
  const [tally, ids] = [tallyOf(read), new Set(wait.ids)];
  const isAwaited = ({ id }: MessageState): boolean => ids.has(id);
  const later = messages.slice(wait.isProbe ? messages.findIndex(isAwaited) : messages.findLastIndex(isAwaited) + 1);
  const hasIds = effects.some(({ kind }) => kind !== 'total');
  return later.some((each) => (hasIds ? hasEffect(each, tally) && !lacksEffect(each, tally) : each.isCommitted));
}

/** @param mayBeLate A timer of the service can explain why it makes no progress. */
function stallDeadlineOf({ atMs, service }: Read, wait: BatchWait, mayBeLate: boolean): Deadline | undefined {
  const { limits, progressAtMs, startingAtMs, timer } = wait;
  if (wait.starts >= limits.startsMax) return undefined;
  const sinceMs = Math.max(progressAtMs, startingAtMs ?? service.readyAtMs);
  const running: Deadline[] = [{ name: 'progress', atMs: sinceMs + limits.stuckMs }];
  if (mayBeLate) running.push({ name: 'late', atMs: sinceMs + limits.lateMs });
  // Until a first commit is due, a skipped message cannot be told from a stall.
  if (!service.isProducer && !service.hasCommitted) running.push({ name: 'start', atMs: service.readyAtMs + TIMER_MS });
  const own = lastAfter(atMs, startingAtMs === null ? running : [{ name: 'start', atMs: sinceMs + limits.startMs }]);
  return own ?? (timer && lastAfter(atMs, [{ name: 'timer', atMs: timer.untilMs }]));
}

/** Without commits, a later message that took effect shows that the service has moved on. */
function hasMovedPast(message: MessageState, read: Read, { limits }: BatchWait): boolean {
  const [{ service, atMs }, tally] = [read, tallyOf(read)];
  // The later steps of a sequence have not been written yet.
  if (!service.isProducer && !message.isAcknowledged) return false;
  if (message.needsCommit) {
    if (service.hasCommitted) return message.isCommitted === true;
    if (atMs - service.readyAtMs < TIMER_MS) return false;
  }
  if (limits.held === 'ignore' && tally.isHeld(message)) return true;
  // A producer has no reason to send a message again that the broker has confirmed.
  if (service.isProducer && !service.hasFetched && message.isAcknowledged && message.isInBroker) return true;
  return overtakenIn(read).has(message);
}

const overtaken = new WeakMap<Read, Set<MessageState>>();

/** The messages after which another of their lane has all of its effects. */
function overtakenIn(read: Read): Set<MessageState> {
  if (overtaken.has(read)) return overtaken.get(read)!;
  const [found, lanes] = [new Set<MessageState>(), new Set<number>()];
  for (const each of read.messages.toReversed()) {
    if (lanes.has(each.lane)) found.add(each);
    else if (each.isAcknowledged && !lacksEffect(each, tallyOf(read))) lanes.add(each.lane);
  }
  return overtaken.set(read, found).get(read)!;
}

/** After the run of a message. One that is still uncommitted would be delivered again. */
export function stageOf(message: MessageState, read: Read): Stage {
  if (!message.isInputCommitted) return message.isRescheduled ? 'rescheduled' : 'uncommitted';
  return tallyOf(read).isHeld(message) ? 'held' : 'committed';
}

/** Each deadline starts when the last fault has healed and the service is ready, because a restart resets its timers. */
function ofLate(read: Read, { kind, beganAtMs, limits }: LateWait, pending: readonly MessageState[]): Outcome {
  const { readyAtMs, healedAtMs = 0 } = read.service;
  const awaited = pending
    .filter((each) => isMissing(each, tallyOf(read), kind === 'again'))
    .map((each) => ({ ...each, stage: kind === 'again' ? 'committed' : stageOf(each, read) }))
    .filter(({ stage }) => stage !== 'uncommitted');
  const deadlines = awaited.map(({ stage, seenAtMs }): Deadline => {
    const sinceMs = Math.min(beganAtMs, Math.max(readyAtMs || beganAtMs, healedAtMs, seenAtMs));
    const [name, ms] =
      stage === 'committed' ? (['silence', limits.graceMs] as const) : (['late', limits.lateMs] as const);
    const lastStepEndsAtMs = Math.min(seenAtMs + HANDLER_SILENCE_MS, beganAtMs + ms);
    return { name, atMs: Math.max(sinceMs + ms, lastStepEndsAtMs) };
  });
  const deadline = lastAfter(read.atMs, deadlines);
  const statusOf = (stage: Stage) => (deadline || stage === 'rescheduled' ? 'pending' : 'lost');
  return { standings: awaited.map(({ id, stage }) => ({ id, stage, status: statusOf(stage) })), deadline };
}

/** What mqlab sees of some messages while it does not know their effects. */
export interface Look extends Pick<BatchWait, 'activeAtMs' | 'effectAtMs' | 'progressAtMs' | 'isCaughtUp'> {
  readonly atMs: number;
  /** `effects` are the steps on a slow timer that it has yet to reach. */
  readonly messages: readonly { readonly id: string; readonly stage: Stage; readonly effects: readonly string[] }[];
  /** The slowest thing that could still continue the work, and the longest pause so far between two of its writes. */
  readonly actor: 'handler' | 'process' | 'timer';
  readonly gapMs: number;
  /** Traffic that repeats an id can last for ever, and yet is no background. It gets `busyMs` after any progress. */
  readonly limits: { readonly stuckMs: number; readonly lateMs: number; readonly busyMs: number };
}

export function deadlineOfLook({ messages, limits, effectAtMs, ...look }: Look): Deadline {
  const lateMs = messages.some(({ effects }) => effects.length > 0) ? limits.lateMs : 0;
  const silenceMs = { handler: STEP_MS, process: PROCESS_SILENCE_MS, timer: TIMER_MS }[look.actor] + 1.5 * look.gapMs;
  const silentAtMs = Math.max(effectAtMs, look.activeAtMs) + Math.max(lateMs, Math.min(silenceMs, TIMER_MS));
  const stalledAtMs = lateMs + Math.min(effectAtMs + limits.stuckMs, look.progressAtMs + limits.busyMs);
  const isSilent = look.isCaughtUp && silentAtMs < stalledAtMs && messages.every(({ stage }) => stage === 'committed');
  return isSilent ? { name: 'silence', atMs: silentAtMs } : { name: 'progress', atMs: stalledAtMs };
}
