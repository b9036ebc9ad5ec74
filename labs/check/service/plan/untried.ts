/** Says why scenarios were not tried. Invariant: every selected kind was tried, or is named here with a reason. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { type Fault, faultName } from './fault.ts';
import type { Attempted, CheckPlan } from './plan.ts';

/**
 * One line for each reason.
 * @param kinds The selected kinds, each with the reason why the listing has no scenario of it, if it has none.
 */
export function untriedLines(
  faults: readonly Attempted[],
  { leftOut, view }: Pick<CheckPlan, 'leftOut' | 'view'>,
  kinds: ReadonlyMap<string, string | undefined>,
): string[] {
  const tried = new Set(faults.flatMap(({ fault, outcome }) => (outcome === 'untried' ? [] : fault.kind)));
  const skipped = faults.filter(({ outcome, reason }) => outcome === 'untried' && reason !== undefined);
  const has = (all: readonly Fault[], kind: string): boolean => all.some((each) => each.kind === kind);
  const reasonOf = (kind: string): string => {
    const ended = 'The search ended first.';
    if (faults.some(({ fault }) => fault.kind === kind)) return ended;
    if (has(leftOut, kind))
      return view.part === undefined ? 'Left out by the quick profile.' : 'Left to another shard.';
    return kinds.get(kind) ?? ended;
  };
  const entries = [
    ...skipped.map(({ fault, isImpossible, reason }) => ({
      name: isImpossible && !tried.has(fault.kind) ? fault.kind : faultName(fault),
      reason: reason!,
    })),
    ...[...kinds.keys()]
      .filter((kind) => !tried.has(kind) && !skipped.some(({ fault }) => fault.kind === kind))
      .map((name) => ({ name, reason: reasonOf(name) })),
  ];
  return [...groupBy(entries, ({ reason }) => reason)].map(
    ([reason, own]) => `${[...new Set(own.map(({ name }) => name))].join(', ')}: ${reason}`,
  );
}
