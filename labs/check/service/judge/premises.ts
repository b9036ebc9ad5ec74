/**
 * What the words of a cause say has happened. `cause.ts` picks a cause by the fault, so its premise may not hold.
 *
 * Invariant: a correction claims no more than the history shows. If no cause fits, it is `unknown`.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { isErrorLine } from '../text/log-line.ts';
import { blockerOf } from './blocker.ts';
import type { Case, Cause } from './causes.ts';
import { hasFailed } from './disturbances.ts';
import { type CallEvent, isAnonymous, isCall, isRejected, stepOf } from './failed-calls.ts';
import { type Event, eventsOf, finalReadOf, type History } from './history.ts';

/** A loop that fails shows at least this many errors. */
const ERRORS_MIN = 3;

/** The labels of the faults that only take time. */
const DELAYS = ['delayed', 'arrives', 'slow calls', 'backlog'];

/** Returns the cause that fits better, if the premise does not hold. */
type Premise = (given: Case) => Cause | false;

const PREMISES: Readonly<Partial<Record<Cause, Premise>>> = {
  'commit-first': passedByOthers,
  'early-commit': (given) => (hasRunToItsEnd(given) ? 'unknown' : passedByOthers(given)),
  'out-of-order-commit': (given) => hasRunToItsEnd(given) && 'unknown',
  'auto-commit': (given) => hasRunToItsEnd(given) && 'unknown',
  'unawaited-failure': (given) => hasFoundMark(given) && 'marked-early',
  'unawaited-produce': (given) => passedByOthers(given) || (isPublishedFirst(given) && 'early-commit'),
  'rebalance-commit': (given) =>
    !beforeCommit(given).some(({ type }) => type === 'fault' || type === 'rebalanced') && 'early-commit',
  skipped: (given) => callsOf(given).length > 0 && 'unknown',
  redelivered: (given) => !isWorkedBeforeRedelivery(given) && 'repeated-call',
  'two-instances': (given) => workersOf(given) < 2 && 'redelivered',
  'no-transaction': (given) =>
    !isWorkedBeforeRedelivery(given) && (given.habits.hasRelay ? 'republished' : 'repeated-call'),
  'producer-retry': (given) => callsOf(given).filter(({ type }) => type === 'published').length < 2 && 'unknown',
  'own-retry': (given) => callsOf(given).filter(({ type }) => type === 'published').length < 2 && 'unknown',
  'stale-overwrite': (given) => !isAppliedAgain(given) && 'late-retry',
  'late-retry': (given) => !hasFailure(given) && (workersOf(given) > 1 ? 'concurrent-instances' : 'unknown'),
  'concurrent-instances': (given) => workersOf(given) < 2 && 'unknown',
  'failed-start': ({ history }) => hasStarted(history) && 'stopped',
  'crash-loop': ({ history, id }) =>
    !keepsFailing(history, id) && (blockerOf(history, id) ? 'orphaned-lock' : 'stopped'),
};

/** Nothing contradicts a cause if the work does not show. A sum may not tell which message it lacks. */
export function premised(cause: Cause, given: Case): Cause {
  const { habits, finding } = given;
  const isUnsure = finding.isAnonymous === true && (finding.kind !== 'lost' || cause === 'skipped');
  const other = habits.isVisible && !isUnsure && PREMISES[cause]?.(given);
  return other ? premised(other, given) : cause;
}

function callsOf({ history, id }: Pick<Case, 'history' | 'id'>): CallEvent[] {
  return history.filter(isCall).filter((each) => !isAnonymous(each) && each.ids.includes(id));
}

function has(event: Event, type: 'delivered' | 'acknowledged', id: string): boolean {
  return event.type === type && event.records.some((each) => each.id === id);
}

function beforeCommit({ history, id }: Case): History {
  const at = history.findIndex((each) => has(each, 'acknowledged', id));
  return at < 0 ? history : history.slice(0, at);
}

/** A commit that follows the work for other messages is not early for them, so "commit after the work" is no fix. */
function passedByOthers(given: Case): Cause | false {
  const { history, id } = given;
  const at = beforeCommit(given).length;
  const commit = history[at];
  if (commit?.type !== 'acknowledged') return false;
  const isDone = (other: { readonly id: string }): boolean => {
    const calls = callsOf({ history, id: other.id }).filter(({ process }) => process === commit.process);
    const isOver = ({ respondedAtMs = Infinity }: CallEvent): boolean => respondedAtMs <= commit.atMs;
    return other.id !== id && calls.length > 0 && calls.every(isOver);
  };
  if (callsOf({ history: history.slice(0, at), id }).length > 0)
    return isDone(commit.records.at(-1)!) && 'out-of-order-commit';
  // One request has an event for each of its partitions.
  const isOther = ({ type, process }: Event): boolean => type !== 'acknowledged' || process !== commit.process;
  const end = history.findIndex((each, index) => index > at && isOther(each));
  const request = history.slice(history.slice(0, at).findLastIndex(isOther) + 1, end < 0 ? undefined : end);
  return eventsOf(request, 'acknowledged').some(({ records }) => records.some(isDone)) && 'commit-ahead';
}

/** Whether each call for the message had succeeded before its commit, and nothing kept the handler from making more. */
export function hasRunToItsEnd({ history, id }: Pick<Case, 'history' | 'id'>): boolean {
  const commit = history.find((each) => has(each, 'acknowledged', id));
  const calls = callsOf({ history, id });
  const isDone = (call: CallEvent): boolean => !hasFailed(call) && call.respondedAtMs! <= commit!.atMs;
  const isDisturbed = (event: Event): boolean =>
    isCall(event) ? hasFailed(event) : event.type === 'fault' && !DELAYS.includes(event.label);
  return commit !== undefined && calls.length > 0 && calls.every(isDone) && !history.some(isDisturbed);
}

/** Whether the service did retry, and then stopped at a request whose result the first attempt had changed. */
function hasFoundMark(given: Case): boolean {
  const calls = callsOf(given).filter((each) => each.type === 'request');
  const at = calls.findLastIndex(hasFailed) + 1;
  const isServed = (call: CallEvent): boolean => call.outcome !== undefined && !isRejected(call);
  const earlier = calls.slice(0, at).filter(isServed);
  return calls
    .slice(at)
    .some((again) =>
      earlier.some(({ to, label, outcome }) => to === again.to && label === again.label && outcome !== again.outcome),
    );
}

function isPublishedFirst(given: Case): boolean {
  const commitAtMs = given.history[beforeCommit(given).length]?.atMs ?? -Infinity;
  const sends = callsOf(given).filter(({ type }) => type === 'published');
  const isStored = ({ outcome, isError, respondedAtMs = Infinity }: CallEvent): boolean =>
    Boolean(outcome) && !isError && respondedAtMs <= commitAtMs;
  return sends.length > 0 && sends.every(isStored) && !sends.some(({ to }) => given.finding.effect?.includes(to));
}

/** The first attempt at a message of an earlier run is not in this history. */
function isWorkedBeforeRedelivery({ history, id }: Case): boolean {
  const at = history.findLastIndex((each) => has(each, 'delivered', id));
  const first = history.findIndex((each) => has(each, 'delivered', id));
  const isEarlier = finalReadOf(history).messages.some((each) => each.id === id && each.isEarlier);
  const workers = new Set(callsOf({ history, id }).map(({ process }) => process));
  const isWork = (event: Event): boolean => isCall(event) && (isAnonymous(event) || event.ids.includes(id));
  return isEarlier || (at > first && (workers.size > 1 || history.slice(first, at).some(isWork)));
}

/** The instances that made a call for the message, or for the one that overtook it. Without ids, any may have. */
function workersOf({ history, id, finding: { overtakenBy = id } }: Case): number {
  const calls = history.filter(isCall);
  const own = calls.filter((each) => isAnonymous(each) || each.ids.includes(id) || each.ids.includes(overtakenBy));
  return new Set(own.map(({ process }) => process)).size;
}

/** Whether a step of a sequence came twice and was started, or has taken effect more often than without faults. */
function isAppliedAgain(given: Case): boolean {
  const { history, id } = given;
  if (eventsOf(history, 'stored').some(({ isCopy, records }) => isCopy && records.some((each) => each.id === id)))
    return true;
  const read = eventsOf(history, 'read').at(-1);
  const { writes = [], places = [], isEarlier } = read?.messages.find((each) => each.id === id) ?? {};
  if (isEarlier) return true;
  const usual = read?.service.routine.writeCount ?? 0;
  if (usual > 0 && writes.length > 0) return writes.length > usual;
  const served = callsOf(given).filter((each) => each.outcome !== undefined && !isRejected(each));
  return [...groupBy(served, stepOf).values()].some(({ length }) => length > places.length);
}

/** An attempt during an outage shows no call. */
function hasFailure({ history, id }: Case): boolean {
  if (finalReadOf(history).messages.some((each) => each.id === id && each.hasFailedCall)) return true;
  return history.some((event) =>
    isCall(event)
      ? hasFailed(event) && (isAnonymous(event) || event.ids.includes(id))
      : event.type === 'fault' && (event.label === 'healed' || event.ids?.includes(id) === true),
  );
}

function keepsFailing(history: History, id: string): boolean {
  const last = history.filter(isCall).findLast((each) => !isAnonymous(each));
  const exits = eventsOf(history, 'fault').filter(({ label }) => label === 'exit');
  const errors = eventsOf(history, 'log').filter(({ line }) => isErrorLine(line));
  // One request without a response is a hang, but one that is repeated has timed out.
  const isFailing = last !== undefined && (blockerOf(history, id) === undefined ? isRejected : hasFailed)(last);
  return exits.length > 1 || errors.length >= ERRORS_MIN || isFailing;
}

/** A client can fetch for a handler that never runs, so only a request after a delivery shows the start. */
function hasStarted(history: History): boolean {
  const restart = history.slice(history.findIndex((each) => each.type === 'fault' && each.label === 'session kept'));
  return eventsOf(restart, 'delivered').some(({ process, atMs }) =>
    eventsOf(restart, 'request').some((each) => each.process === process && each.atMs > atMs),
  );
}
