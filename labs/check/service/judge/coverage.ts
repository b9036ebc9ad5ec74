/** What a search has covered, whether that is enough for a pass, and what each effect was seen to guarantee. */

import type { EffectResult, TriedFault } from '../result.ts';
import type { Deviation } from './evidence.ts';
import type { EffectReading } from './history.ts';
import type { Sighting } from './sightings.ts';
import type { Finding } from './verdict.ts';

interface Outcome {
  readonly outcome: TriedFault['outcome'];
  /** It cannot happen to this service, such as a rebalance if two instances cannot run together. */
  readonly isImpossible?: boolean;
}

type Shown = Finding & { readonly isAccepted?: boolean };

interface Coverage {
  readonly tried: number;
  readonly total: number;
  /** Why a search without a violation is inconclusive, or null. */
  readonly gap: string | null;
}

/** A pass needs at least one fault, and at least half of those that are possible. */
export function coverageOf(outcomes: readonly Outcome[]): Coverage {
  const tried = outcomes.filter(({ outcome }) => outcome !== 'untried').length;
  const possible = outcomes.filter(({ isImpossible }) => !isImpossible).length;
  const total = outcomes.length;
  if (tried > 0 && tried >= possible / 2) return { tried, total, gap: null };
  return {
    tried,
    total,
    gap: tried === 0 ? 'No fault could be tried.' : 'Over half of the faults could not be tried.',
  };
}

/**
 * @param violations What the guarantees forbid.
 * @param deviations Every difference from exactly once that a run has shown.
 */
export function guaranteesOf(
  effects: readonly Pick<EffectReading, 'name' | 'guarantee' | 'perMessage'>[],
  violations: readonly Shown[],
  deviations: readonly (Pick<Finding, 'kind' | 'effect'> & Pick<Deviation, 'excuse'>)[],
): EffectResult[] {
  return effects.map(({ name, guarantee: expected, perMessage }) => {
    const has = (kind: string): boolean =>
      deviations.some((each) => each.effect === name && each.kind === kind && each.excuse !== 'warning');
    // A service that is stuck has none of its effects.
    const broken = violations.filter(({ effect, kind }) => effect === name || kind === 'stuck');
    const kinds = [...new Set(broken.map(({ kind }) => kind))];
    const [isLost, isDuplicated] = [has('lost'), has('duplicated')];
    const allowed = isDuplicated ? 'at least once' : 'exactly once';
    const observed =
      kinds.length > 0
        ? kinds.map((kind) => violationText(broken.find((each) => each.kind === kind)!)).join('; ')
        : isLost
          ? isDuplicated
            ? 'lost and duplicated'
            : 'at most once'
          : allowed;
    return { name, perMessage, expected, observed };
  });
}

/** The findings of violations, each with the message that its story is about. */
export function brokenBy(sightings: readonly Sighting[]): Finding[] {
  return sightings.flatMap(({ findings, id }) =>
    findings.map((each) => ({
      ...each,
      ids: each.isAnonymous && each.ids.length > 1 ? each.ids : [each.ids.includes(id) ? id : each.ids[0]!],
    })),
  );
}

function violationText({ kind, ids, actual, expected, isAnonymous, isAccepted }: Shown): string {
  if (isAccepted) return `${kind} (accepted)`;
  // A sum that is short can also contain messages that are not lost.
  if (isAnonymous && (ids.length > 1 || kind === 'lost')) return `${kind}: ${actual} in place of ${expected}`;
  return actual ? `${kind}: ${actual} for ${ids[0]}` : `${kind}: ${ids[0]}`;
}
