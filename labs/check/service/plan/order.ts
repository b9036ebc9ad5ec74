/**
 * The order of the search, and the part of it that is the quick profile.
 *
 * A kind finds most of its bugs at a few points. Those picks come first, and the kinds are sorted by the bugs that they
 * find per second. `npm run corpus -- --only bugs` prints that yield.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { definitionOf } from '../faults/list.ts';
import type { Phase } from '../faults/plugin.ts';
import type { Fault } from './fault.ts';

export interface Listed {
  readonly fault: Fault;
  readonly phase: Phase;
}

/** For each service. With its first start, these are five. */
const RESTARTS_MAX = 4;

/** The scenarios that every check begins with, in order. */
export function picksOf(listed: readonly Listed[]): Fault[] {
  const prompt = listed.flatMap(({ fault, phase }) =>
    phase !== 'waiting' || definitionOf(fault.kind)?.picks?.mayWait ? fault : [],
  );
  return [...groupBy(prompt, ({ service }) => service ?? '').values()].flatMap(picksOfService).sort(byRank);
}

/** These belong to the quick profile, but keep their place in a default check. */
export function isLateAndQuick(fault: Fault): boolean {
  return definitionOf(fault.kind)?.isQuick?.(fault) === true;
}

function picksOfService(faults: readonly Fault[]): Fault[] {
  let restarts = 0;
  const candidates = faults.filter(({ kind }) => definitionOf(kind)?.picks !== undefined).sort(byRank);
  return [...groupBy(candidates, ({ kind }) => kind)].flatMap(([kind, own]) => {
    const { picks, phase } = definitionOf(kind)!;
    const picked = picks!.count < 0 ? own.slice(picks!.count) : own.slice(0, picks!.count);
    return picked.filter(() => phase !== 'restart' || ++restarts <= RESTARTS_MAX);
  });
}

function byRank(a: Fault, b: Fault): number {
  return definitionOf(a.kind)!.picks!.rank - definitionOf(b.kind)!.picks!.rank;
}
