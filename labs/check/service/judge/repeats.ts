/**
 * Thins out the loops of a history, such as retries without a backoff, or a message that is requeued forever.
 *
 * Invariant: a verdict depends on whether something happened to a message, and on what happened first and last. It
 * does not depend on how often.
 */
import { isCall, shapeOf } from './failed-calls.ts';
import type { Event, History } from './history.ts';

/** Keeps the first and the last of the events that say the same, and every event that is not traffic. */
export function withoutRepeats(events: History): Event[] {
  const keys = events.map(keyOf);
  const lasts = new Map(keys.map((key, at) => [key, at]));
  const seen = new Set<string>();
  return events.filter((_, at) => {
    const key = keys[at];
    if (key === undefined) return true;
    const isFirst = !seen.has(key);
    seen.add(key);
    return isFirst || lasts.get(key) === at;
  });
}

/** What an event says, without its times and positions. Undefined if it must be kept. */
function keyOf(event: Event): string | undefined {
  const { type, process } = event;
  if (isCall(event)) {
    const { to, ids, outcome, isError } = event;
    const request = event.type === 'request' ? event : undefined;
    // Its response may still arrive.
    if (outcome === undefined && request?.closedAtMs === undefined) return undefined;
    const result = isError || outcome === undefined ? outcome : shapeOf(outcome);
    const step = request && [shapeOf(request.label), request.isFollowing];
    return JSON.stringify([type, process, to, ids, isError, result, step, request?.repeats]);
  }
  switch (event.type) {
    case 'delivered':
    case 'acknowledged':
    case 'moved': {
      const { atMs, records, offset, ...rest } = { offset: 0, ...event };
      return JSON.stringify([rest, records.map(({ id }) => id)]);
    }
    case 'failed':
    case 'rebalanced':
    case 'key-reused':
      return JSON.stringify({ ...event, atMs: 0 });
    default:
      return undefined;
  }
}
