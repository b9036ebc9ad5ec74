/** The causes that only a queue has. If none of them applies, the judge's general cause is translated. */
import type { Case, Cause, QueueCause } from '../../judge/causes.ts';
import { isAnonymous, isCall } from '../../judge/failed-calls.ts';
import { type Event, eventsOf, finalReadOf, type History } from '../../judge/history.ts';
import { hasRunToItsEnd } from '../../judge/premises.ts';
import type { Finding } from '../../judge/verdict.ts';

/** By the reason for which a message left its last queue. */
const DEPARTURES: Readonly<Record<string, QueueCause>> = {
  rejected: 'rejected',
  'no-dead-letter-route': 'no-dead-letter-route',
  'delivery-limit': 'delivery-limit',
  expired: 'expired',
  overflow: 'expired',
  removed: 'expired',
  'no-queue': 'temporary-queue',
  deleted: 'temporary-queue',
  purged: 'purged',
  'transient-queue': 'transient-queue',
  'transient-message': 'transient-message',
};
const LOOP_REQUEUES_MIN = 5;
/** How many of the last deliveries are examined for one that fills the prefetch window. */
const DELIVERIES_MAX = 50;
const STALE_TAG = /unknown delivery tag/;

/** On a queue, the causes that are about commits and rebalances come down to these. */
export const ON_QUEUES: Readonly<Partial<Record<Cause, Cause>>> = {
  'commit-first': 'early-ack',
  'commit-ahead': 'early-ack',
  'out-of-order-commit': 'early-ack',
  'rebalance-commit': 'early-ack',
  'shutdown-commit': 'early-ack',
  'auto-commit': 'early-ack',
  'early-commit': 'early-ack',
  'unawaited-produce': 'early-ack',
  'skipped-on-shutdown': 'skipped',
  'dropped-poll': 'skipped',
  unfetched: 'skipped',
  'passed-uncommitted': 'never-settled',
  'producer-retry': 'republished',
  'kept-buffer': 'redelivered',
  'poll-interval': 'redelivered',
  'stopped-after-rebalance': 'stopped',
  'left-paused': 'stopped',
};
/** An outbox explains these better than the confirm that its relay did not check. */
const OF_OUTBOXES: readonly Cause[] = ['dual-write', 'retry-conflict', 'failed-fallback', 'unawaited-relay'];

export function causeOf(general: Cause, { history, id, finding }: Case): Cause {
  const specific = queueCauseOf(history, id, finding);
  if (specific === undefined && (general === 'unawaited-failure' || general === 'gave-up')) {
    // An outage hides the attempts at a message, so a failed call and an old delivery tag look the same.
    const acknowledgement = eventsOf(history, 'acknowledged').findLast((each) => concerns(each, id));
    if (acknowledgement?.by === 'ack' && isTagReused(history, id, acknowledgement)) return 'unknown';
  }
  const isOutweighed =
    (specific === 'ignored-confirm' && OF_OUTBOXES.includes(general)) ||
    (general === 'race' && (specific === 'automatic-ack' || specific === 'multiple-ack')) ||
    (specific === 'overtaken-redelivery' && general === 'late-retry') ||
    general === 'failed-start' ||
    (general === 'failed-recovery' && finding.kind === 'stuck');
  return (isOutweighed ? undefined : specific) ?? ON_QUEUES[general] ?? general;
}

function queueCauseOf(history: History, id: string, finding: Finding): QueueCause | undefined {
  if (finding.kind === 'lost') return lost(history, id, finding);
  if (finding.overtakenBy !== undefined) return overtaken(history, id, finding.overtakenBy);
  return finding.kind === 'stuck' ? stuck(history, id) : undefined;
}

/** An instance that gets two messages in the wrong order needs no concurrency to process them in that order. */
function overtaken(history: History, id: string, otherId: string): QueueCause | undefined {
  const deliveries = eventsOf(history, 'delivered');
  const [own, other] = [id, otherId].map((each) => deliveries.findLast((event) => concerns(event, each)));
  const isReversed = own?.isRedelivered && other?.isRedelivered && deliveries.indexOf(other) < deliveries.indexOf(own);
  return isReversed && own.process === other.process ? 'overtaken-redelivery' : undefined;
}

function concerns(event: Event, id: string): boolean {
  if (isCall(event)) return event.ids.includes(id) && !isAnonymous(event);
  return 'records' in event && event.records.some((each) => each.id === id);
}

function lost(history: History, id: string, { effect, isAnonymous: isInSum }: Finding): QueueCause | undefined {
  const own = history.filter((event) => concerns(event, id));
  const { deadLetter } = finalReadOf(history).messages.find((each) => each.id === id) ?? {};
  if (deadLetter !== undefined) return undefined;
  const deliveries = eventsOf(own, 'delivered');
  const sinceDelivery = own.slice(Math.max(0, own.indexOf(deliveries.at(-1)!)));
  const acknowledgement = eventsOf(sinceDelivery, 'acknowledged').at(-1);
  const hasWorked = sinceDelivery.some(isCall);
  // The work of a sum, or of an unproxied store, does not show.
  const isVisible = !isInSum && history.some((event) => isCall(event) && !isAnonymous(event));
  if (deliveries.at(-1)?.isRedelivered && acknowledgement && isVisible && !hasWorked) return 'skipped-redelivery';
  const departure = eventsOf(sinceDelivery, 'moved').findLast(
    ({ to, reason }) => to.length === 0 && reason in DEPARTURES,
  );
  if (departure !== undefined) return DEPARTURES[departure.reason];
  if (acknowledgement?.by === 'auto') return 'automatic-ack';
  if (acknowledgement?.by === 'ack' && hasWorked && isTagReused(history, id, acknowledgement)) return 'reused-tag';
  // A publish that has arrived does not explain the loss of another effect.
  const arrived = finalReadOf(history).effects.filter(
    (each) => each.name !== effect && each.kind === 'keyed' && (each.byId[id]?.times ?? 0) >= 1,
  );
  const suspects = sinceDelivery.filter(
    (each) => each.type !== 'published' || !arrived.some(({ name }) => name === each.to),
  );
  const isPassed = acknowledgement?.by === 'multiple' && !hasRunToItsEnd({ history, id });
  return unstored(history, suspects) ?? (isPassed ? 'multiple-ack' : undefined);
}

/** Whether an instance lost a channel with deliveries, and then acknowledged before the work, which it rarely does. */
function isTagReused(history: History, id: string, acknowledgement: Event): boolean {
  const own = history
    .slice(0, history.indexOf(acknowledgement))
    .filter(({ type, process }) => type === 'moved' || process === acknowledgement.process);
  const [held, worked] = [new Set<string>(), new Set<string>()];
  const counts = { afterWork: 0, beforeWork: 0, returned: 0 };
  for (const event of own) {
    if (isCall(event) && !isAnonymous(event)) for (const each of event.ids) worked.add(each);
    for (const { id: each } of 'records' in event ? event.records : []) {
      if (event.type === 'delivered') held.add(each);
      if (event.type === 'acknowledged') counts[worked.has(each) ? 'afterWork' : 'beforeWork']++;
      if (event.type !== 'moved' || event.reason !== 'unacknowledged' || !held.has(each)) continue;
      counts.returned++;
      // A short run may have no earlier acknowledgement. Work on an unacknowledged message shows the same order.
      if (worked.has(each)) counts.afterWork++;
    }
  }
  return !worked.has(id) && counts.returned > 0 && counts.afterWork > counts.beforeWork;
}

/** The service published the message, and RabbitMQ did not keep it. */
function unstored(history: History, own: History): QueueCause | undefined {
  const published = eventsOf(own, 'published').at(-1);
  const faults = eventsOf(history, 'fault');
  const unroutable = faults.find(({ fact }) => fact?.type === 'unroutable')?.fact;
  if (published === undefined) return undefined;
  if (unroutable?.type === 'unroutable') return unroutable.isMandatory ? 'ignored-return' : 'not-mandatory';
  // A failed call after it shows that the message was not what was lost.
  if (own.findLast(isCall)?.type === 'request' && eventsOf(own, 'request').at(-1)!.isError) return undefined;
  if (published.outcome === '') return 'no-confirms';
  const isAcknowledged =
    own.some(({ type }) => type === 'acknowledged') ||
    eventsOf(history, 'sent').some(
      (each) => each.isAcknowledged && published.ids.includes(each.id) && each.atMs > published.atMs,
    );
  return isAcknowledged && (published.isError || published.outcome === undefined) ? 'ignored-confirm' : undefined;
}

function stuck(history: History, id: string): QueueCause | undefined {
  const faults = eventsOf(history, 'fault');
  const requeues = eventsOf(history, 'moved').filter(({ reason }) => reason === 'requeued');
  const last = requeues.at(-1)?.records[0]?.id;
  const isLooping = requeues.filter((each) => concerns(each, last!)).length >= LOOP_REQUEUES_MIN;
  const latest = history.findLast((event) => 'records' in event && event.type !== 'stored');
  if (isLooping && latest !== undefined && concerns(latest, last!)) return 'requeue-loop';
  if (faults.filter(({ label }) => label === 'exit').length > 1) return undefined;
  const ending = faults.findLast(({ fact }) => fact !== undefined && ENDINGS.includes(fact.type));
  const hasResumed = history.some(
    (each) => each.atMs > (ending?.atMs ?? 0) && ['delivered', 'published'].includes(each.type),
  );
  if (ending !== undefined && !hasResumed) {
    if (ending.fact?.type === 'channel-closed' && STALE_TAG.test(ending.fact.text)) return 'stale-ack';
    return ending.label === 'basic.cancel' ? 'ignored-cancel' : 'no-recovery';
  }
  const own = history.filter((event) => concerns(event, id));
  const held = own.some(({ type }) => type === 'delivered') ? [id] : latestDeliveredIn(history);
  return held.some((each) => isAbandoned(history, each)) ? 'never-settled' : undefined;
}

/** The faults that end a consumer, a channel or a connection to RabbitMQ. */
const ENDINGS = [
  'consumer-cancelled',
  'channel-closed',
  'connection-forced',
  'ack-lost',
  'confirm-lost',
  'broker-down',
  'broker-stopping',
  'broker-restarted',
  'paused',
];

function latestDeliveredIn(history: History): string[] {
  const ids = eventsOf(history, 'delivered').flatMap(({ records }) => records.map(({ id }) => id));
  return [...new Set(ids)].slice(-DELIVERIES_MAX);
}

/** Whether the service has the message, and has stopped working on it. */
function isAbandoned(history: History, id: string): boolean {
  const own = history.filter((event) => concerns(event, id));
  const last = own.findLast((event) => 'records' in event);
  const calls = own.slice(own.indexOf(last!)).filter(isCall);
  return last?.type === 'delivered' && calls.length < LOOP_REQUEUES_MIN;
}
