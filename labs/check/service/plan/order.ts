/**
 * The order of the search, and the part of it that is the quick profile.
 *
 * A kind finds most of its bugs at a few points. Those picks come first, and the kinds are sorted by the bugs that they
 * find per second. `npm run corpus -- --only bugs` prints that yield.
 */
import type { FaultKind } from '../faults/list.ts';
import { COLD } from '../faults/outage.ts';
import type { Phase } from '../faults/plugin.ts';
import { groupBy } from '../group-by.ts';
import type { Fault } from './fault.ts';

export interface Listed {
  readonly fault: Fault;
  readonly phase: Phase;
}

/** For each service. With its first start, these are five. */
const RESTARTS_MAX = 4;

/** How many points of each kind are picked. A negative number counts from the last point. */
const PICKS: readonly (readonly [FaultKind, number])[] = [
  ['duplicate', 2],
  ['leader-change', 1],
  ['nack', 1],
  ['concurrent', 2],
  ['dependency-error', 5],
  ['lost-response', 4],
  // Most of its yield comes from a rule, which moves it to the front.
  ['hold-then-kill', 1],
  ['evict', 1],
  ['lost-ack', 1],
  ['lost-confirm', 1],
  ['connection-close', 2],
  ['cancel', 1],
  ['channel-close', 1],
  ['sigterm', -1],
  ['retriable-error', 2],
  ['slow-call', 1],
  ['kill-before', -1],
  ['broker-restart', 1],
  ['lasting-error', 2],
  ['zombie', 1],
  // Earlier kinds find their bugs in the corpus. These remain for handlers that treat each failure differently.
  ['kill-after', 2],
  ['server-error', -2],
];
/** Any other point of the phase `waiting` waits for a commit on a timer, and is not picked. */
const PICKED_WAITS: readonly string[] = ['kill-before', 'lasting-error'];
const RESTARTS: readonly string[] = ['hold-then-kill', 'kill-before', 'kill-after', 'sigterm', 'zombie'];

/** The scenarios that every check begins with, in order. */
export function picksOf(listed: readonly Listed[]): Fault[] {
  const prompt = listed.flatMap(({ fault, phase }) =>
    phase !== 'waiting' || PICKED_WAITS.includes(fault.kind) ? fault : [],
  );
  const picks = [...groupBy(prompt, ({ service }) => service ?? '').values()].flatMap(picksOfService);
  const rankOf = ({ kind }: Fault): number => PICKS.findIndex(([each]) => each === kind);
  return picks.sort((a, b) => rankOf(a) - rankOf(b));
}

/**
 * These belong to the quick profile, but keep their place in a default check. A cold outage confirms a rule. A client
 * retries transient Produce errors by itself, so only a denial shows whether the service checks its sends.
 */
export function isLateAndQuick({ kind, point, variant }: Fault): boolean {
  return point === COLD || kind === 'unroutable' || (kind === 'denied' && variant === 'Produce');
}

function picksOfService(faults: readonly Fault[]): Fault[] {
  let restarts = 0;
  return PICKS.flatMap(([kind, count]) => {
    const own = faults.filter((each) => each.kind === kind);
    return count < 0 ? own.slice(count) : own.slice(0, count);
  }).filter(({ kind }) => !RESTARTS.includes(kind) || ++restarts <= RESTARTS_MAX);
}
