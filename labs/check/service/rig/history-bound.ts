/**
 * Bounds the history of a run.
 *
 * Invariant: only repeats are dropped. If that is not enough, the run gets no verdict.
 */
import type { Event } from '../judge/history.ts';
import { withoutRepeats } from '../judge/repeats.ts';

/** This many events at the start of a run are all kept. */
const EVENTS_KEPT = 50_000;
export const EVENTS_MAX = 100_000;
/** If fewer places became free, the history would be thinned too often. */
const FREED_MIN = 10_000;

/** mqlab could not keep everything that the verdict of a run depends on. */
export class OverflowError extends Error {}

/** Thins a full history in place. Returns whether another event fits. */
export function makeRoom(history: Event[], max = EVENTS_MAX): boolean {
  if (history.length < max) return true;
  const rest = withoutRepeats(history.slice(EVENTS_KEPT));
  if (EVENTS_KEPT + rest.length > max - FREED_MIN) return false;
  history.length = EVENTS_KEPT;
  for (const event of rest) history.push(event);
  return true;
}
