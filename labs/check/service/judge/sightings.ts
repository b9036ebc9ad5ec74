/** Groups the findings of a history by kind, and decides what each group amounts to. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import type { ViolationKind } from '../kinds.ts';
import type { Warning } from '../result.ts';
import { MISSING } from '../stores/effect.ts';
import { wordsOf } from '../text/words.ts';
import type { Promises } from './context.ts';
import { eventsOf, finalReadOf, type History, scenarioOf } from './history.ts';
import { type Finding, violationsOf } from './verdict.ts';

/** By kind of fault: its warning, and the consequences that can be a policy. `absence` is a missing effect. */
const TOLERATED: Readonly<Record<string, readonly [Warning['kind'], ...(ViolationKind | 'absence')[]]>> = {
  poison: ['poison', 'stuck'],
  tombstone: ['poison', 'stuck'],
  // The service may exit or be restarted, and so repeat its work.
  denied: ['denied', 'stuck', 'duplicated', 'reordered'],
  aborted: ['aborted', 'aborted'],
  unroutable: ['unroutable'],
  'add-partition': ['add-partition', 'stuck', 'absence'],
};
const BOOKKEEPING = /\b(audits?|attempts?|retry|retries|logs?)\b/;

export interface Sighting {
  readonly kind: ViolationKind;
  readonly ids: readonly string[];
  /** The message that the story is about. */
  readonly id: string;
  readonly history: History;
  /** The finding that the story is about, and those of the same kind in every effect. */
  readonly finding: Finding;
  readonly findings: readonly Finding[];
  /** The instance went on failing after the fault had ended, until it was restarted. */
  readonly isLasting?: boolean;
}

/** Whether only a sum shows it, to which several messages contributed. */
export function isAmbiguous({ finding }: Sighting): boolean {
  return finding.isAnonymous === true && finding.ids.length > 1;
}

/** Whether a message that counts as lost has each of its entries, and another value in one of them. */
export function hasWrongValue({ kind, id, finding, findings, history }: Sighting): boolean {
  const isValue = ({ effect }: Finding): boolean => {
    const reading = finalReadOf(history).effects.find(({ name }) => name === effect);
    return reading?.kind === 'value' && (reading.byId[id]?.actual ?? MISSING) !== MISSING;
  };
  return kind === 'lost' && isValue(finding) && findings.every((each) => each.isAnonymous || isValue(each));
}

/** Whether an effect that came late would refute it: a loss, or a sequence that lacks its final state. */
export function isAbsence({ kind, finding }: Sighting): boolean {
  return kind === 'lost' || (kind === 'reordered' && finding.overtakenBy === undefined);
}

/** Returns one sighting per kind, most severe first. */
export function sightingsOf(history: History, promises: Promises, lastId?: string): Sighting[] {
  return sightingsFrom(violationsOf(history, promises), history, lastId);
}

export function sightingsFrom(all: readonly Finding[], history: History, lastId?: string): Sighting[] {
  return [...groupBy(all, ({ kind }) => kind)].map(([kind, findings]) => {
    // An effect that names its message tells a better story.
    const rank = ({ isAnonymous, effect }: Finding): number =>
      2 * Number(BOOKKEEPING.test(wordsOf(effect ?? ''))) + Number(isAnonymous ?? false);
    const finding = findings.toSorted((a, b) => rank(a) - rank(b))[0]!;
    const { ids } = finding;
    const earlier = new Set(finalReadOf(history).messages.flatMap(({ id, isEarlier }) => (isEarlier ? id : [])));
    const best = ids.find((each) => each === lastId) ?? ids.find((each) => !earlier.has(each));
    const id = kind === 'stuck' || kind === 'reordered' ? ids[0]! : (best ?? ids[0]!);
    return { kind, ids, id, history, finding, findings };
  });
}

/** The same, by the promises that the history records. */
export function sightingsIn(history: History): Sighting[] {
  const { promises, target } = scenarioOf(history);
  return sightingsOf(history, promises, target);
}

export function warningKindOf(faultKind: string): Warning['kind'] | undefined {
  return TOLERATED[faultKind]?.[0];
}

/**
 * Whether only messages are lost that the service had rejected, and whose fallback was denied. That takes a failing
 * dependency and a missing ACL at once, so it is a warning.
 */
export function isDeniedFallback({ kind, findings, history }: Sighting): boolean {
  const { fault } = scenarioOf(history);
  if (kind !== 'lost' || fault.kinds[0] !== 'denied') return false;
  const denied = eventsOf(history, 'fault').some((each) => each.kind === 'fallback');
  const rejected = new Set(eventsOf(history, 'failed').flatMap(({ ids }) => ids));
  return denied && findings.every(({ ids, isAnonymous }) => isAnonymous || ids.every((id) => rejected.has(id)));
}

/** Without `mandatory`, a publisher has chosen not to hear of a message that no queue gets. */
function isUnwanted({ kind, history }: Sighting): boolean {
  return (
    kind === 'lost' && eventsOf(history, 'fault').some(({ fact }) => fact?.type === 'unroutable' && !fact.isMandatory)
  );
}

/** The warning that a sighting is, unless the check is strict about its fault. */
export function toleratedAs(sighting: Sighting): Warning['kind'] | undefined {
  const [warning, ...kinds] = TOLERATED[scenarioOf(sighting.history).fault.kinds[0]!] ?? [];
  const isListed = kinds.some((kind) => kind === sighting.kind || (kind === 'absence' && isAbsence(sighting)));
  return isListed || isDeniedFallback(sighting) || isUnwanted(sighting) ? warning : undefined;
}

export function toleratesStall(faultKind: string): boolean {
  return TOLERATED[faultKind]?.includes('stuck') === true;
}

/** Whether a worse violation may be behind one of this kind, so that the search continues after it. */
export function isMinor(kind: ViolationKind): boolean {
  return kind === 'duplicated' || kind === 'reordered';
}

/** Splits the sightings of one run. Whatever accompanies a tolerated consequence is part of it, except a loss. */
export function weigh(sightings: readonly Sighting[]): { failures: Sighting[]; warning: Sighting | undefined } {
  const isTolerated = (each: Sighting): boolean =>
    !scenarioOf(each.history).isStrict && toleratedAs(each) !== undefined;
  const warning = sightings.find(isTolerated);
  const failures = sightings.filter((each) => warning === undefined || (each.kind === 'lost' && !isTolerated(each)));
  return { failures, warning };
}

/** While mqlab is slow to read, the pipe fills up. Node.js then keeps further lines in memory, and a signal loses them. */
export function mayBeUnreadOutput({ kind, findings, history }: Sighting): boolean {
  const isSignaled = eventsOf(history, 'fault').some(({ label }) => label.startsWith('SIG'));
  return kind === 'lost' && isSignaled && findings.every(({ effect }) => effect === 'stdout');
}

/**
 * Whether one run does not prove it. A client's backoff can exceed the timeout once. A message can be dead-lettered
 * because an earlier fault broke a pooled connection, whose failure no proxy sees.
 */
export function mustRepeat(sighting: Sighting): boolean {
  const { kind, findings, history } = sighting;
  if (mayBeUnreadOutput(sighting)) return true;
  const dead = new Set(
    finalReadOf(history).messages.flatMap(({ id, deadLetter }) => (deadLetter === undefined ? [] : id)),
  );
  return kind === 'stuck' || (kind === 'lost' && findings.every(({ ids }) => ids.every((id) => dead.has(id))));
}
