/** Finds what in a run can make a correct service repeat its work. A fault that is not known to be harmless can. */
import { ACK } from '../broker-terms.ts';
import { type CallEvent, isAnonymous, isCall, isConflict, isRejected } from './failed-calls.ts';
import { type Event, eventsOf, type FaultEvent, finalReadOf, type History } from './history.ts';

export interface Disturbances {
  /** When something first failed, or Infinity. A clean stop, a rebalance and a backlog are not failures. */
  readonly failureAtMs: number;
  /** An instance has joined or left, or has seen a rebalance. */
  readonly hasMembershipChanged: boolean;
  /** When each instance exited that shut down after SIGTERM, and that no rebalance kept from committing. */
  readonly cleanStops: ReadonlyMap<string, number>;
  /** The instances that lost their membership. */
  readonly evicted: ReadonlySet<string>;
}

const MEMBERSHIP = ['SIGTERM', 'stopped', 'joins'];
const LOAD = ['backlog', 'normal traffic', 'downtime', 'idle', 'copies'];

/** Whether the service got an error or no response. A conflict only shows that the work had been done. */
export function hasFailed(call: CallEvent): boolean {
  if (call.type === 'request' && call.closedAtMs !== undefined) return true;
  return call.outcome === undefined ? !isAnonymous(call) : isRejected(call) && !isConflict(call);
}

export function disturbancesIn(history: History): Disturbances {
  const [faults, rebalances] = [eventsOf(history, 'fault'), eventsOf(history, 'rebalanced')];
  const signaledAtMs = new Map(faults.flatMap((each) => (each.label === 'SIGTERM' ? [[each.process, each.atMs]] : [])));
  const stops = faults.filter(
    ({ fact, process }) => fact?.type === 'stopped' && fact.isClean && signaledAtMs.has(process),
  );
  const isFailure = (event: Event): boolean => {
    if (event.type === 'fault') return event.label === 'stopped' ? !stops.includes(event) : !isHarmless(event);
    if (event.type === 'sent') return !event.isAcknowledged;
    if (!isCall(event)) return event.type === 'failed';
    // A call that a shutdown cancels concerns only its own messages.
    const isCancelled = event.isError !== true && signaledAtMs.has(event.process);
    return hasFailed(event) && !isCancelled;
  };
  // A call can fail without reaching a proxy, as on a pooled connection that an earlier outage has closed.
  const hasHiddenFailure = finalReadOf(history).messages.some((each) => !each.isEarlier && each.hasFailedCall);
  const undisturbed = stops.filter(({ process }) => rebalances.every((each) => each.process !== process));
  return {
    failureAtMs: history.find(isFailure)?.atMs ?? (hasHiddenFailure ? -Infinity : Infinity),
    hasMembershipChanged: rebalances.length > 0 || faults.some(({ label }) => MEMBERSHIP.includes(label)),
    cleanStops: new Map(undisturbed.map(({ process, atMs }) => [process, atMs])),
    evicted: new Set(rebalances.flatMap(({ process, isEvicted }) => (isEvicted ? process : []))),
  };
}

function isHarmless({ label, fact }: FaultEvent): boolean {
  // An acknowledgement has no response, so the service cannot know that mqlab is holding it.
  const request = fact?.type === 'signaled' && fact.when && 'request' in fact.when ? fact.when.request : undefined;
  if (request !== undefined && 'api' in request && request.api === ACK) return false;
  return MEMBERSHIP.includes(label) || LOAD.includes(label);
}
