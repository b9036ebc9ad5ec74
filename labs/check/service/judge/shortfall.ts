/** A sum that is short stays short, so every later run lacks it too. Tells in which run it fell behind. */
import { isAccepted } from './accepted.ts';
import { finalReadOf, type History, scenarioOf } from './history.ts';
import { TOLERANCE } from './tally.ts';
import { deviationOf } from './total.ts';

/** The first of these consecutive runs that added to a shortfall without an entry of `accept` for it, or -1. */
export function firstNewShortfall(runs: readonly History[]): number {
  const shortfalls = runs.map(shortfallsOf);
  return runs.findIndex((history, at) =>
    [...shortfalls[at]!].some(
      ([effect, amount]) =>
        amount > (shortfalls[at - 1]?.get(effect) ?? 0) + TOLERANCE &&
        !isAccepted({ kind: 'lost', effect }, scenarioOf(history).promises.accepted),
    ),
  );
}

function shortfallsOf(history: History): Map<string, number> {
  return new Map(
    finalReadOf(history).effects.flatMap((sum) => {
      if (sum.kind !== 'total' || sum.guarantee === 'at-most-once') return [];
      const deviation = deviationOf(sum, Object.values(sum.amounts), []);
      return deviation?.kind === 'lost' ? [[sum.name, Math.abs(deviation.expected - sum.actual)] as const] : [];
    }),
  );
}
