/**
 * The goals of the challenges. Each depends only on the checkers' findings and the history, so any solution counts, as
 * long as the anomaly has the cause that the challenge names.
 *
 * A goal is met only while its finding holds. For example, a record that reappears is no longer lost.
 */
import type { Harm } from '@mqlab/reports/cluster-view/snapshot.ts';
import { BROKERS, SEND_COUNT_MAX } from './plan.ts';
import type { Session } from './session.ts';

const LAG_GOAL = 50;
const SURVIVED = 10;

function ordersWith(harm: Harm, { judgement }: Session): string[] {
  return [...judgement.harmed].flatMap(([value, harms]) => (harms.includes(harm) ? value : []));
}

function isLostWith(acks: '1' | 'all', session: Session): boolean {
  return ordersWith('lost', session).some((value) => session.producer.acksOf.get(value) === acks);
}

/** Whether a consumer went on to commit the order's offset right after it had polled the order. */
function isCommittedEarly(value: string, { history: { operations } }: Session): boolean {
  return operations.some(({ data, process }, at) => {
    if (data.type !== 'poll' || !data.records.some((record) => record.value === value)) return false;
    const next = operations[at + 1];
    return next?.process === process && next.data.type === 'commit';
  });
}

/** Whether the order has more payments than copies in the log. A copy from a producer's retry has its own offset. */
function isReprocessed(value: string, { history: { operations }, database }: Session): boolean {
  const polled = operations.flatMap(({ data }) => (data.type === 'poll' ? data.records : []));
  const copies = new Set(polled.flatMap((each) => (each.value === value ? `${each.partition}:${each.offset}` : [])));
  return database.rows.filter((row) => row.value === value).length > copies.size;
}

function isAllPaid({ producer, database }: Session): boolean {
  const paid = new Set(database.rows.map(({ value }) => value));
  return producer.acknowledged.every(({ value }) => paid.has(value));
}

/** Whether every broker died after the first acknowledgement, and is back in the ISR. */
function hasRecovered({ history, plan, actors, watch, settings }: Session): boolean {
  const first = history.operations.find(({ data, phase }) => data.type === 'send' && phase === 'ok');
  const killed = plan.commands.flatMap(({ atMs, command }) =>
    (command.do === 'kill' || command.do === 'power-off') && atMs >= first!.time ? command.who : [],
  );
  const brokers = actors.nodes(null).filter(({ isBroker }) => isBroker);
  return (
    brokers.every(({ id, state }) => state === 'up' && killed.includes(String(id))) &&
    watch.isWhole(settings.partitions, BROKERS.length)
  );
}

/** The highest number of orders that were acknowledged and unpaid at the same time. */
function lagMax({ history }: Session): number {
  const [paid, waiting] = [new Set<string>(), new Set<string>()];
  let max = 0;
  for (const { data, phase } of history.operations) {
    if (data.type === 'send' && phase === 'ok' && !paid.has(data.value))
      max = Math.max(max, waiting.add(data.value).size);
    if (data.type !== 'effect') continue;
    paid.add(data.value);
    waiting.delete(data.value);
  }
  return max;
}

const GOALS: Readonly<Record<string, (session: Session) => boolean>> = {
  /** A write that the leader had appended before the ISR shrank ends with this error too, but its outcome is unknown. */
  refused: ({ history }) =>
    history.operations.some(
      ({ data, phase, error }) => data.type === 'send' && phase === 'fail' && error === 'NOT_ENOUGH_REPLICAS',
    ),
  'lost-acks-1': (session) => isLostWith('1', session),
  'lost-acks-all': (session) => isLostWith('all', session),
  /** Unclean leader election was never enabled. */
  'lost-clean': (session) =>
    isLostWith('all', session) &&
    !session.plan.settings.unclean &&
    !session.plan.commands.some(
      ({ command }) => command.do === 'set' && command.name === 'unclean' && command.value === 'on',
    ),
  'paid-twice': (session) => ordersWith('paid-twice', session).some((value) => isReprocessed(value, session)),
  /** A consumer also misses an order that takes the offset of a truncated one, but that is the cluster's doing. */
  unpaid: (session) => ordersWith('unpaid', session).some((value) => isCommittedEarly(value, session)),
  'stored-twice': (session) => ordersWith('stored-twice', session).length > 0,
  overtaken: (session) => ordersWith('overtaken', session).length > 0,
  survived: (session) =>
    session.judgement.harmed.size === 0 &&
    session.producer.acknowledged.length >= SURVIVED &&
    hasRecovered(session) &&
    isAllPaid(session),
  cleared: (session) => isAllPaid(session) && lagMax(session) >= LAG_GOAL,
};

export const GOAL_NAMES: readonly string[] = Object.keys(GOALS);

export function goalsReached(session: Session): string[] {
  return GOAL_NAMES.filter((name) => GOALS[name]!(session));
}

/** Whether a session that was just opened leaves every challenge to the reader: it has a few orders, and no fault. */
export function isFairStart({ wholePlan, judgement }: Session): boolean {
  return (
    judgement.counts.sent <= SEND_COUNT_MAX &&
    wholePlan.commands.every(({ command }) => command.do === 'send' || command.do === 'stream')
  );
}
