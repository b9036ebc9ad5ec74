/** A sum that is short stays short, so every later run lacks it too. Tells in which run it fell behind. */
import { isAccepted } from './accepted.ts';
import { finalReadOf, type History, scenarioOf } from './history.ts';
import { shortfallsOf, TOLERANCE } from './tally.ts';

/** The first of these consecutive runs that added to a shortfall without an entry of `accept` for it, or -1. */
export function firstNewShortfall(runs: readonly History[]): number {
  const shortfalls = runs.map(finalReadOf).map(shortfallsOf);
  return runs.findIndex((history, at) =>
    [...shortfalls[at]!].some(
      ([effect, amount]) =>
        amount > (shortfalls[at - 1]?.get(effect) ?? 0) + TOLERANCE &&
        !isAccepted({ kind: 'lost', effect }, scenarioOf(history).promises.accepted),
    ),
  );
}
