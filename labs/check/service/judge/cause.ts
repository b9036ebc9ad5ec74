/** Infers the likely cause of a violation from its history. `../brokers/` has the words for each cause. */

import { destinationIn, isPublish } from '../broker-terms.ts';
import { avoidableCauseOf } from './avoidable.ts';
import { blockerOf } from './blocker.ts';
import type { Case, Cause } from './causes.ts';
import { isErased, isLocated, overwrittenIn } from './erasure.ts';
import { isExtraWrite, isUndone } from './extra-write.ts';
import {
  failedOnlyInside200,
  isAnonymous,
  isCall,
  isConflict,
  shapeOf,
  stepOf,
  unnoticedWriteOf,
} from './failed-calls.ts';
import { focused } from './focus.ts';
import { covers, type Event, eventsOf, finalReadOf, type History, REGISTRY, slotsOf } from './history.ts';
import { ledgerOf } from './ledger.ts';
import { hasConcurrentWork, hasEarlyUpdate, hasLostUpdate } from './overlap.ts';
import { premised } from './premises.ts';
import { isFailure, mayHaveMarked, supported } from './support.ts';

const BASIC_KINDS: Readonly<Record<string, string>> = {
  'server-error': 'dependency-error',
  'lasting-error': 'outage',
  hang: 'dependency-error',
  latency: 'backlog',
  downtime: 'sigterm',
  nack: 'retriable-error',
  unroutable: 'retriable-error',
  blocked: 'broker-outage',
  'lost-confirm': 'lost-response',
  'broker-restart': 'broker-outage',
};
const FAILURES = [
  'dependency-error',
  'lost-response',
  'retriable-error',
  'leader-change',
  'outage',
  'broker-outage',
  'new-group',
  'denied',
];
const CLOSED_CONNECTIONS = ['dependency-error', 'lost-response', 'outage', 'new-group'];
const REBALANCES = ['zombie', 'join', 'leave', 'evict'];
const SHUTDOWNS = ['sigterm', 'sigint'];
const CRASH_LOOP_EXITS = 3;
const POLLS_MIN = 3;

/** @param correct The broker's own view. It gets the part of the history that concerns the message. */
export function causeOf(given: Case, correct?: (general: Cause, own: Case) => Cause): Cause {
  const { kind, effect, isAnonymous: isSum } = given.finding;
  if (kind === 'lost' && isLocated(effect) && overwrittenIn(given.history).has(given.id)) return 'overwritten';
  if (kind === 'lost' && !isTopic(effect) && unnoticedWriteOf(given.history, given.id)) return 'unacknowledged-write';
  if (isExtraWrite(given) || isUndone(given)) return 'extra-write';
  if ((kind === 'lost' || kind === 'stuck') && hasEarlyUpdate(given.history, given.id, effect)) return 'early-update';
  if (kind === 'lost' && isSum && !given.habits.isProducer && hasLostUpdate(given.history, effect!)) return 'race';
  const own = narrowed(given);
  const general = supported(premised(generalCauseOf(given, factsOf(own)), own), own);
  const cause = correct?.(general, { ...given, history: own.history }) ?? general;
  return isFailure(cause) && failedOnlyInside200(own.history, given.id) ? 'unread-error' : cause;
}

function generalCauseOf(given: Case, facts: Facts): Cause {
  switch (given.finding.kind) {
    case 'lost':
      if (isErased(given.history, given.id, given.finding.effect)) return 'erased';
      return weakAcks(facts) ?? (given.habits.isProducer && !facts.isConsumed ? lostByProducer : lostByConsumer)(facts);
    case 'duplicated':
      return avoidableCauseOf(given) ?? duplicated(facts);
    case 'reordered':
      return reordered(facts);
    case 'stuck':
      return stuck(facts);
    case 'slow':
      return 'sequential';
    case 'aborted':
      return given.habits.readsCommitted ? 'mishandled-abort' : 'read-uncommitted';
  }
}

/** The faults that touched the message, each as the basic kind whose effect on a service it has. */
function narrowed(given: Case): Case {
  const history = focused(given.history, given.id);
  const faults = eventsOf(history, 'fault');
  const kinds = [...given.fault.kinds, ...faults.flatMap(({ kind }) => kind ?? [])].map((kind) =>
    kind === 'hang' && faults.some(({ label }) => label === 'SIGKILL') ? 'hold-then-kill' : (BASIC_KINDS[kind] ?? kind),
  );
  const isAtProduce = given.fault.isAtProduce || faults.some(({ to, ids }) => isPublish(to) && ids?.includes(given.id));
  // A backlog explains a violation only if no fault does.
  const isPlain = kinds.every((kind) => kind === 'backlog' || kind === 'random');
  return { ...given, history, fault: { kinds: kinds.filter((kind) => isPlain || kind !== 'backlog'), isAtProduce } };
}

type Facts = ReturnType<typeof factsOf>;

function factsOf({ finding, id, history, fault, habits, isLasting }: Case) {
  const firstAt = (matches: (event: Event) => boolean): number => {
    const at = history.findIndex(matches);
    return at < 0 ? Infinity : at;
  };
  const faultAt = (...labels: string[]): number =>
    firstAt((each) => each.type === 'fault' && labels.includes(each.label));
  const { messages, effects } = finalReadOf(history);
  const message = messages.find((each) => each.id === id);
  const fetches = eventsOf(history, 'delivered').filter(({ records }) => records.some((each) => each.id === id));
  // With several services, the last topic that delivered the message is the one that matters.
  const lastTopic = fetches.findLast(
    ({ source }) => message?.places.some((each) => each.source === source) || habits.outputTopics.includes(source),
  )?.source;
  const deliveries = fetches.filter(({ source }) => source === lastTopic);
  const place = deliveries[0] ? slotsOf(deliveries[0], [id])[0] : message?.places[0];
  const slots = deliveries.flatMap((each) => slotsOf(each, [id]).map(({ lane, position }) => `${lane} ${position}`));
  const passes = (event: Event, type: 'acknowledged' | 'resumed'): boolean =>
    event.type === type && place !== undefined && covers(event, place);
  const isWork = (event: Event, of: string): boolean =>
    (event.type === 'published' || (event.type === 'request' && !event.isFollowing)) && event.ids.includes(of);
  const commitAt = firstAt((each) => passes(each, 'acknowledged'));
  const workAt = firstAt((each) => isWork(each, id));
  const firstFaultAt = firstAt(({ type }) => type === 'fault');
  const since = Number.isFinite(firstFaultAt) ? firstFaultAt : -1;
  // A second group fetches the message too, so a fetch is a redelivery only if the work can follow from it.
  const groups = new Set(eventsOf(history, 'acknowledged').map(({ group }) => group));
  const isSameStep = !habits.isSequence || finding.kind !== 'lost' || repeatsStep(history, id, since);
  const again = deliveries.slice(1).find((each) => isSameStep && history.indexOf(each) > since);
  const againAt = again === undefined ? Infinity : history.indexOf(again);
  const isWorkedAgain = history.some((each, at) => at > againAt && isWork(each, id));
  const later = deliveries.flatMap(({ records }) => records.slice(records.findIndex((each) => each.id === id) + 1));
  const endAt = faultAt('SIGKILL', 'exit', 'arrives');
  const restart = history.slice(faultAt('session kept'));
  const delayedAt = faultAt('delayed');
  const has = (kinds: readonly string[]): boolean => fault.kinds.some((kind) => kinds.includes(kind));
  // An attempt whose connection is refused shows no request.
  const isRefused = has(['outage']) && Number.isFinite(faultAt('outage')) && message?.hasFailedCall === true;
  const putAside = eventsOf(history, 'published').filter(
    ({ to: topic, ids }) => ids.includes(id) && !habits.outputTopics.includes(topic),
  );
  const exits = eventsOf(history, 'fault').filter(({ label }) => label === 'exit').length;
  const copies = eventsOf(history, 'stored').filter(({ isCopy }) => isCopy);
  const steps = history.flatMap((each) => (isCall(each) && isWork(each, id) ? stepOf(each) : []));
  const blocker = blockerOf(history, id);
  const failing = finding.kind === 'stuck' ? (blocker ?? id) : id;
  return {
    ...habits,
    isLasting,
    isCommitted: Number.isFinite(commitAt) || message?.isCommitted === true,
    /** Another attempt ran into what the first one had written. */
    hasConflict: eventsOf(history.slice(since + 1), 'request').some(
      (each) => !isAnonymous(each) && each.ids.includes(failing) && isConflict(each),
    ),
    isStored: effects.some((each) => each.kind !== 'total' && !isTopic(each.name) && (each.byId[id]?.times ?? 0) > 0),
    finding,
    has,
    isFaultless: has(['none', 'backlog', 'concurrent']),
    isAtProduce: fault.isAtProduce,
    isConsumed: deliveries.length > 0,
    isAcknowledged: message?.isAcknowledged ?? true,
    isDeadLettered: message?.deadLetter !== undefined,
    hasPoison: has(['poison', 'tombstone']),
    isKeyReused: eventsOf(history, 'key-reused').some(({ ids }) => ids.includes(id)),
    isRegistryDown: eventsOf(history, 'fault').some(({ to }) => to === REGISTRY),
    hasFailedFallback:
      has(['fallback']) ||
      (putAside.length > 0 && putAside.every(({ isError, outcome }) => isError || outcome === undefined)),
    isInUnreadTopic: putAside.some(({ to: topic }) => !habits.readTopics.includes(topic)),
    isProduced: eventsOf(history, 'published').some(({ ids }) => ids.includes(id)),
    isOutput: eventsOf(history, 'published').some(
      ({ to: topic, ids }) => ids.includes(id) && finding.effect?.includes(topic),
    ),
    isRedelivered: again !== undefined && (againAt < commitAt || isWorkedAgain || groups.size === 0),
    /** The service retried by seeking back, and stopped before the outage was over. */
    isRetriedBySeek: has(['outage']) && deliveries.length > 2 && commitAt < faultAt('healed'),
    mayHaveMarked: mayHaveMarked(history, id, habits),
    isRedeliveredElsewhere: deliveries.some(({ process }) => process !== deliveries[0]!.process),
    isStarted: !habits.isVisible || isRefused || finding.isAnonymous === true || Number.isFinite(workAt),
    isCommittedFirst: habits.isVisible && commitAt < workAt && Number.isFinite(workAt),
    isSkippedOnResume: firstAt((each) => passes(each, 'resumed')) < commitAt,
    isCommittedAfterSignal: commitAt > faultAt('SIGTERM', 'SIGINT') && Number.isFinite(commitAt),
    hasGivenUp: faultAt('gives up') < commitAt,
    /** A later message of its partition was started before it, or while its own request was pending. */
    isOvertaken: history.some(
      (each, at) =>
        (at > delayedAt || (at < workAt && Number.isFinite(delayedAt))) &&
        at < endAt &&
        later.some((other) => isWork(each, other.id)),
    ),
    isMarkedWhilePending: history.some(
      (each, at) => each.type === 'request' && at > workAt && at < endAt && each.outcome !== undefined,
    ),
    /** One of its records came twice, or a call for it failed and may have been made again. */
    isRepeated: has(['duplicate', ...FAILURES]) || new Set(slots).size < slots.length,
    mayHaveRaced: () => hasConcurrentWork(history),
    isKilled: Number.isFinite(faultAt('SIGKILL')),
    exits,
    isNeverResumed: restart.length > 0 && !restart.some((each) => each.type === 'acknowledged' || isWork(each, id)),
    isBlocked: blocker !== undefined,
    isRepeating: new Set(steps).size < steps.length,
    /** A member that has missed its poll interval learns of that. One that only exits has not missed it. */
    mayBeEvicted: exits === 0 || history.some(({ type }) => type === 'rebalanced'),
    isEarlier: message?.isEarlier === true,
    /** Among overlapping faults, only some messages are sent twice. */
    mayBeCopied:
      finding.isAnonymous === true ||
      copies.length === 0 ||
      copies.some(({ records }) => records.some((each) => each.id === id)),
    isTriedOnce: !isRefused && eventsOf(history, 'failed').filter(({ ids }) => ids.includes(id)).length === 1,
    isLeftBehind: ledgerOf(history).entries.get(id)?.stall?.isOvertaken === true,
    isPolling:
      effects.some((each) => each.kind !== 'total' && !each.byId[id]?.times) && polls(history.slice(since + 1), id),
  };
}

/** Whether the service ends with a loop in which one request for the message succeeds again and again. */
function polls(history: History, id: string): boolean {
  const own = eventsOf(history, 'request').filter(({ ids, outcome }) => ids.includes(id) && outcome !== undefined);
  const latest = own.slice(own.findLastIndex(({ isError }) => isError) + 1);
  return latest.filter(({ label }) => shapeOf(label) === shapeOf(latest.at(-1)!.label)).length >= POLLS_MIN;
}

/** A later fetch of a sequence may bring only its next steps, unless it has all earlier ones or a request repeats. */
function repeatsStep(history: History, id: string, faultAt: number): boolean {
  const [before, after] = [history.slice(0, faultAt + 1), history.slice(faultAt + 1)];
  const recordsIn = (events: History): string[] =>
    eventsOf(events, 'delivered').flatMap((each) =>
      slotsOf(each, [id]).map(({ lane, position }) => `${lane} ${position}`),
    );
  const requestsIn = (events: History): string[] =>
    eventsOf(events, 'request').flatMap(({ ids, label, isFollowing }) =>
      ids.includes(id) && !isFollowing ? label : [],
    );
  return (
    recordsIn(before).every((each) => recordsIn(after).includes(each)) ||
    requestsIn(before).some((each) => requestsIn(after).includes(each))
  );
}

export function isTopic(effect: string | null): boolean {
  return destinationIn(effect ?? '') !== undefined;
}

function weakAcks({ has, isAtProduce, producer }: Facts): Cause | null {
  if (producer === null || producer.acks === -1) return null;
  const isExposed = producer.acks === 0 ? isAtProduce || has(['broker-outage']) : isAtProduce && has(['leader-change']);
  return isExposed ? 'weak-acks' : null;
}

function lostByConsumer(facts: Facts): Cause {
  const { has, isStarted, exits, commitsOnTimer } = facts;
  const isInterrupted = has([...SHUTDOWNS, ...REBALANCES]);
  if (facts.isKeyReused) return 'key-reused';
  if (has(['add-partition'])) return 'new-partition';
  if (facts.isDeadLettered) return facts.hasPoison ? 'poison-batch' : 'dead-lettered';
  if (facts.hasPoison) return 'poison-batch';
  if (facts.hasFailedFallback) return 'failed-fallback';
  if (has(['recovery'])) return 'failed-recovery';
  if (facts.isInUnreadTopic) return 'unread-topic';
  if (facts.isRegistryDown && exits === 0) return 'failed-schema-lookup';
  if (facts.isSkippedOnResume) return facts.isFaultless ? 'offset-reset' : 'resumed-late';
  if (facts.isLasting && has(CLOSED_CONNECTIONS) && !facts.isAtProduce) return 'no-reconnect';
  if (facts.hasConflict && !facts.isFaultless) return isTopic(facts.finding.effect) ? 'retry-conflict' : 'marked-early';
  if (has(['new-group']) && !facts.isRedelivered) return 'no-offset';
  if (has(FAILURES) && !isStarted && exits === 0 && !facts.isKilled)
    return facts.isCommitted ? 'dropped-poll' : 'passed-uncommitted';
  if (facts.isRedelivered && facts.mayHaveMarked && !facts.isFaultless && !facts.isRetriedBySeek) return 'marked-early';
  if (facts.isFaultless && facts.hasReference && facts.isConsumed && (has(['none']) || isStarted))
    return facts.mayHaveRaced() ? 'race' : 'only-together';
  if (facts.isFaultless) return has(['backlog']) && !facts.isConsumed ? 'unfetched' : 'skipped';
  // Each of the other causes is a commit.
  if (!facts.isCommitted) return 'passed-uncommitted';
  if (has(['outage']) && isInterrupted) return 'gave-up-interrupted';
  if (facts.isCommittedFirst && !commitsOnTimer && (facts.isKilled || exits > 0) && !facts.isAtProduce)
    return 'commit-first';
  if (has(['denied']) && facts.isAtProduce) return 'failed-produce';
  if ((has(FAILURES) || facts.hasGivenUp) && exits === 0 && !facts.isKilled) {
    const mayHaveRetried = has(['broker-outage']) || (has(['outage']) && !facts.isTriedOnce);
    return !isStarted ? 'skipped' : mayHaveRetried ? 'gave-up' : 'unawaited-failure';
  }
  if (facts.isAtProduce && (isStarted || !isInterrupted)) return 'unawaited-produce';
  if (has(['join', 'leave'])) return 'rebalance-commit';
  if (has(SHUTDOWNS) && facts.isCommittedAfterSignal) return isStarted ? 'shutdown-commit' : 'skipped-on-shutdown';
  if (facts.isOvertaken && !commitsOnTimer) return 'out-of-order-commit';
  if (commitsOnTimer) return facts.isOvertaken ? 'out-of-order-commit' : 'auto-commit';
  return exits > 0 && !facts.isKilled && !has(FAILURES) ? 'shutdown-commit' : 'early-commit';
}

function lostByProducer(facts: Facts): Cause {
  const { has } = facts;
  if (has(['concurrent'])) return facts.hasRelay && !facts.isProduced ? 'late-commit' : 'overlapping-sends';
  if (!facts.isAcknowledged) return 'dual-write';
  if (facts.hasFailedFallback) return 'failed-fallback';
  if (facts.hasRelay) return 'unawaited-relay';
  if (facts.hasDatabase) return 'dual-write';
  if (facts.hasHiddenStore || facts.isStored) return 'stored-unsent';
  return has(SHUTDOWNS) ? 'unflushed-shutdown' : 'early-acknowledgement';
}

function duplicated(facts: Facts): Cause {
  const { has, isRedelivered } = facts;
  if (has(['duplicate']) && facts.mayBeCopied) return 'no-deduplication';
  if (
    facts.isOutput &&
    has(['lost-response', 'broker-outage']) &&
    !isRedelivered &&
    facts.exits === 0 &&
    !facts.hasRelay
  ) {
    return facts.producer?.isIdempotent ? 'own-retry' : 'producer-retry';
  }
  if (facts.isProducer && !facts.isConsumed) return 'republished';
  if (facts.commitsOneShort && (isRedelivered || facts.isEarlier)) return 'off-by-one';
  if (has(['backlog']) && isRedelivered && facts.mayBeEvicted) return 'poll-interval';
  if (facts.isOutput) return facts.commitsOffsetsInTransaction ? 'transaction-offsets' : 'no-transaction';
  if (has(['join', 'leave']) && isRedelivered && !facts.isKilled) return 'kept-buffer';
  if (facts.isRedeliveredElsewhere && has(['zombie'])) return 'two-instances';
  return isRedelivered ? 'redelivered' : 'repeated-call';
}

function reordered({ has, isAtProduce, isSequence, finding, producer, isRepeated }: Facts): Cause {
  if (finding.isSplit) return 'split-key';
  if (isSequence && finding.overtakenBy === undefined && !has(['slow-call']) && isRepeated) return 'stale-overwrite';
  // An idempotent producer keeps the order of its own retries, and an error that lasts reaches the service's code.
  const isOwnRetry = has(['outage']) || (has(FAILURES) && producer?.isIdempotent === true);
  if (isAtProduce && !has(['slow-call']) && !isOwnRetry) return 'overtaken-produce';
  if (has(FAILURES)) return 'late-retry';
  return has(REBALANCES) ? 'concurrent-instances' : 'concurrent-handler';
}

function stuck(facts: Facts): Cause {
  const { has, exits, hasPoison, isRepeating, isRedelivered, isProducer, isConsumed, isBlocked } = facts;
  if (has(['none']) && isProducer && !isConsumed) return 'late-relay';
  if (has(['aborted']) && facts.readsCommitted) return 'mishandled-abort';
  if (has(['tombstone'])) return 'tombstone';
  if (hasPoison) return 'poison';
  if (has(['none'])) return exits > 0 || isRedelivered || isRepeating ? 'poison' : 'hung';
  if (has(['backlog']) && (isRepeating || isRedelivered) && facts.mayBeEvicted) return 'poll-interval';
  if (facts.hasConflict && (isRepeating || isBlocked))
    return facts.outputTopics.length > 0 ? 'retry-conflict' : 'crash-loop';
  if (exits >= CRASH_LOOP_EXITS || isBlocked || (has(['duplicate']) && !isRedelivered)) return 'crash-loop';
  if (has(['recovery'])) return 'failed-recovery';
  if (facts.isNeverResumed) return 'failed-start';
  if (facts.isPolling) return 'orphaned-lock';
  if (has(REBALANCES)) return has(['outage']) ? 'left-paused' : 'stopped-after-rebalance';
  if (has(['backlog', 'concurrent'])) return 'hung';
  if (facts.isLeftBehind) return 'left-behind';
  return isProducer && !isConsumed ? 'stopped-producer' : 'stopped';
}
