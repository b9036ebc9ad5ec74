/** Fast errors use up a retry budget that an outage does not, because a connection pool waits through an outage. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { isToBroker } from '../broker-terms.ts';
import { eventsOf, type History } from '../judge/history.ts';
import type { Cause } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Call } from '../rig/conversation.ts';
import { isHeld } from '../rig/readings.ts';
import { OBSTACLES } from '../symptom.ts';
import { lastingMsOf, QUICK_FAULT_MS, REACTION_MS } from '../timing.ts';
import { CLOSED, errorsOf, type Failure, failing, type Selector, transientFailureOf } from './conditions/calls.ts';
import { together, under } from './conditions/condition.ts';
import { stageOf } from './conditions/stage.ts';
import { FAILED_COPY, sendFailedAgain } from './failed-copy.ts';
import { DESTINATION_MISSING, NO_DESTINATION, proposeMissing, withoutDestination } from './missing-destination.ts';
import { NO_WORK } from './obstacles.ts';
import type { FaultDefinition, Moment } from './plugin.ts';
import { FALLBACK, fallbacksOf, proposeFaultsAt } from './recovery.ts';
import { isOvertaken, note, requestName, withTraffic } from './steps.ts';
import { mainWriteOf, mayWrite } from './writes.ts';

const ATTEMPTS_MAX = 30;
/** For an `--outage` that prolongs the errors. */
const LONG_ATTEMPTS_MAX = 5000;
const EXITS_MAX = 3;
/** A backoff grows by at most this factor. */
const BACKOFF_GROWTH_MAX = 3;

const FALLBACK_FAILED = sentence('fallback-failed', {
  en: ({ to, cause }: { to: string; cause: Cause }, c) =>
    c.failed(`That write to ${c.name(to)}`, cause, ', as did any further attempt.'),
  zh: ({ to, cause }, c) => c.failed(t`这次对${c.name(to)}的写入`, cause, '，之后的重试也都会失败。'),
});

export const lastingError: FaultDefinition = {
  description: "One message's call fails every time, until the service gives up or has retried for long.",
  details: 'See [the retry policy](check-faults.md#retry-policy).',
  title: 'a call that keeps failing',
  titleZh: '调用持续失败',
  variantDescriptions: {
    [FALLBACK]: "One message's call keeps failing, and the write that puts it aside fails too.",
    [NO_DESTINATION]: 'The table, index, alias or bucket of a write is missing for a while.',
  },
  sentences: [FALLBACK_FAILED, DESTINATION_MISSING, FAILED_COPY],
  phase: 'waiting',
  showsPolicy: true,
  cost: 20.1,
  backoffMs: (settings) => lastingMsOf(settings).errors,
  picks: { rank: 190, count: 2, mayWait: true },
  weakerForms: ['dependency-error', 'retriable-error', 'nack', 'outage'],
  outlasts: 'timeout',
  whyNoPoint: NO_WORK,
  dose: 'a lasting error',
  fitsWrite: mayWrite,
  points: ({ work }) => [...groupBy(work, ({ channel }) => channel).values()].map(mainWriteOf),
  smallerSizes: () => [],

  inject(moment) {
    if (moment.fault.variant === NO_DESTINATION) return withoutDestination(moment);
    if (moment.fault.variant === FALLBACK) return keepFailing(moment, transientFailureOf);
    proposeMissing(moment);
    return keepFailing(moment, undefined, () => sendFailedAgain(moment));
  },

  step: {
    code: 1,
    family: 'error',
    isLong: true,
    applies: ({ calls }) => calls.length > 0,
    start: ({ isToDependency, period, pick }) =>
      failing(someMessages(isToDependency, period), (call) => pick(errorsOf(call)) ?? CLOSED),
  },
};

/** Every call that names one of the chosen messages, or any call if none shows its message. */
function someMessages(hits: Selector, period: number): Selector {
  const chosen = new Map<object, boolean>();
  const isChosen = (message: object): boolean =>
    chosen.get(message) ?? chosen.set(message, chosen.size % period === 1).get(message)!;
  return (call: Call) =>
    hits(call) &&
    [...call.points].some(([message, point]) => point.includes('#0+') || (!point.includes('+') && isChosen(message)));
}

/**
 * Fails the call and each further attempt, until the service has decided what to do with the message.
 *
 * @param failFallback Also fails the message's fallback. Without it, the faults that would are proposed.
 * @param afterwards Runs when the errors have ended, as a part of the fault.
 */
export function keepFailing(
  moment: Moment,
  failFallback?: (call: Call) => Failure,
  afterwards?: () => Promise<void>,
): Failure['action'] {
  const { rig, call } = moment;
  if (call.acks === 0) {
    moment.skip(OBSTACLES[moment.rig.supports('confirms') ? 'no-confirms' : 'no-acks'], true);
    return 'pass';
  }
  const { action, label, cause } = transientFailureOf(call);
  const budget = budgetOf(moment);
  // One sentence stands for all attempts.
  const stage = { ...stageOf(moment), note: () => {} };
  note(moment, label, { type: 'kept-failing', request: requestName(moment), cause });
  stage.noteFailure(call);

  let hasFallback = false;
  const onFallback = (write: Call): Failure | undefined => {
    const failure = failFallback?.(write);
    if (hasFallback) return failure;
    hasFallback = true;
    if (failure === undefined) return void proposeFaultsAt(write, moment);
    const to = isToBroker(write) ? write.label : write.channel;
    stageOf(moment, { kind: FALLBACK }).note(write, failure.label, FALLBACK_FAILED({ to, cause: failure.cause }));
    Object.assign(budget, budgetOf(moment));
    return failure;
  };
  const errors = together(failing(attemptsOf(moment), transientFailureOf), failing(fallbacksOf(moment), onFallback));
  const play = async (): Promise<void> => {
    await under(stage, errors, () => withTraffic(moment, () => awaitDecision(moment, budget)));
    rig.conversation.noteFault(isToBroker(call) ? rig.conversation.broker : call.channel, 'healed', {
      type: 'errors-ended',
    });
    if (failFallback !== undefined && !hasFallback) moment.skip(OBSTACLES['no-fallback'], true);
    await afterwards?.();
  };
  moment.track(play());
  return action;
}

function attemptsMaxOf({ rig: { settings } }: Moment): number {
  return lastingMsOf(settings).errors > settings.outageMs ? ATTEMPTS_MAX : LONG_ATTEMPTS_MAX;
}

function attemptsOf(moment: Moment): Selector {
  const { call: first, message } = moment;
  let attempts = 1;
  const lacksId = message !== null && first.points.get(message)?.includes('+') === true;
  return ({ channel, role, protocol, label, points }) => {
    // A write to another topic, such as a dead-letter topic, succeeds.
    const isSameTopic =
      !isToBroker({ protocol }) || label.split(', ').some((each) => first.label.split(', ').includes(each));
    const isOwn = message === null || points.get(message)?.includes('+') === lacksId;
    return (
      channel === first.channel && role === first.role && isSameTopic && isOwn && attempts++ < attemptsMaxOf(moment)
    );
  };
}

/** The errors count from a time, and end at a deadline. */
interface Budget {
  readonly sinceMs: number;
  readonly deadlineMs: number;
}

function budgetOf({ rig, profile }: Moment): Budget {
  const ms = Math.min(lastingMsOf(rig.settings).errors, profile.isQuick ? QUICK_FAULT_MS : Infinity);
  return { sinceMs: rig.now(), deadlineMs: rig.now() + ms };
}

async function awaitDecision(moment: Moment, budget: Budget): Promise<void> {
  const { rig } = moment;
  while (rig.now() < budget.deadlineMs && !hasDecided(moment, rig.conversation.eventsSince(budget.sinceMs))) {
    await rig.supervise();
    await rig.tick();
  }
}

function hasDecided(moment: Moment, history: History): boolean {
  const { rig, profile, message } = moment;
  const times = eventsOf(history, 'failed').map(({ atMs }) => atMs);
  const exits = eventsOf(history, 'fault').filter(({ label }) => label === 'exit');
  if (times.length >= attemptsMaxOf(moment) || exits.length >= EXITS_MAX) return true;
  if (message === null) return false;
  if ([...message.forwardedTo].some((topic) => rig.deadLetters.has(topic))) return true;
  const isOver = isOvertaken(moment) || eventsOf(rig.conversation.history, 'sent').some(({ id }) => id === message.id);
  const gapMs = Math.max(0, ...times.slice(1).map((atMs, at) => atMs - times[at]!));
  const isSilent = rig.now() - times.at(-1)! > REACTION_MS + profile.workMs + BACKOFF_GROWTH_MAX * gapMs;
  // A retry topic or an outbox has a budget too.
  return isOver && isSilent && !isHeld(message, new Map(), rig);
}
