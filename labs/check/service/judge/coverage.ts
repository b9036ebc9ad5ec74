/** What a search has covered, whether that is enough for a pass, and what each effect was seen to guarantee. */

import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '@mqlab/core/support/lists.ts';
import type { EffectResult, TriedFault } from '../result.ts';
import type { Deviation } from './evidence.ts';
import type { EffectReading } from './history.ts';
import type { Sighting } from './sightings.ts';
import type { Finding } from './verdict.ts';

/** The first three are owed to each destination that the service writes, and a crash to each service. */
export type Dose = 'a failed request' | 'a lost response' | 'a lasting error' | 'a crash';

export interface Owing {
  readonly kind: string;
  /** What the scenario gives that a pass needs. */
  readonly owed?: { readonly dose: Dose; readonly target: string };
}

interface Outcome {
  readonly fault?: Owing;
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

/**
 * A pass needs at least one fault, and each dose that is owed to a target. One scenario gives a dose. It is not owed if
 * none of its scenarios can happen to this service.
 */
export function coverageOf(outcomes: readonly Outcome[]): Coverage {
  const tried = outcomes.filter(({ outcome }) => outcome !== 'untried').length;
  const given = outcomes.flatMap(({ fault, outcome }) => (outcome === 'untried' ? [] : (fault ?? [])));
  const missed = outcomes.flatMap(({ fault, isImpossible }) => (isImpossible ? [] : (fault ?? [])));
  const lacking = without(missed, given);
  const kinds = [...new Set(lacking.map(({ kind }) => `-${kind}`))].join(',');
  const gap =
    lacking.length > 0
      ? `${dosesText(lacking)} mqlab saw no request at which to inject that. Make every message cause the write, within a few seconds: change --message, or shorten a flush interval. To pass without it, add --faults=${kinds}.`
      : tried === 0
        ? 'No fault could be tried.'
        : null;
  return { tried, total: outcomes.length, gap };
}

/** The doses that only the scenarios outside a profile or a shard would give, or undefined. */
export function leftOutDoses(own: readonly Owing[], leftOut: readonly Owing[]): string | undefined {
  return dosesText(without(leftOut, own)) || undefined;
}

function without(wanted: readonly Owing[], given: readonly Owing[]): Owing[] {
  return wanted.filter(({ owed }) => owed !== undefined && !given.some((each) => isDeepStrictEqual(each.owed, owed)));
}

function dosesText(faults: readonly Owing[]): string {
  return [...groupBy(faults, ({ owed }) => owed!.target)]
    .map(([target, own]) => `${target} did not get ${[...new Set(own.map(({ owed }) => owed!.dose))].join(' or ')}.`)
    .join(' ');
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
