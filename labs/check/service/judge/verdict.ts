/**
 * Finds the violations in a history.
 *
 * Rules:
 * - A message is lost only if the service has moved past it. One that may still be held is not judged.
 * - A dead letter excuses a missing effect only if a call for that message failed or the record was poison.
 * - A message without an acknowledgement must have all of its effects or none. An aborted one must have none.
 */

import type { ViolationKind } from '../kinds.ts';
import { MISSING } from '../stores/effect.ts';
import { isAccepted } from './accepted.ts';
import type { Promises } from './context.ts';
import { type EffectReading, eventsOf, finalReadOf, type History, type MessageState } from './history.ts';
import { idsWith, type JudgedMessage, ledgerOf, messagesOf } from './ledger.ts';
import { TOLERANCE } from './tally.ts';
import { deviationOf } from './total.ts';

/** Most severe first. */
const KINDS: readonly ViolationKind[] = ['lost', 'stuck', 'aborted', 'duplicated', 'reordered', 'slow'];

export interface Finding {
  readonly kind: ViolationKind;
  readonly effect: string | null;
  /** The messages that it may concern. A total does not tell which one. */
  readonly ids: readonly string[];
  readonly isAnonymous?: boolean;
  /** For `reordered`: the message that overtook the first of `ids`. */
  readonly overtakenBy?: string;
  /** Their outputs are in different lanes, so a consumer can get them in either order. */
  readonly isSplit?: boolean;
  /** For example `+10`, and `+5`. */
  readonly actual?: string | undefined;
  readonly expected?: string;
}

type ByIdReading = Exclude<EffectReading, { kind: 'total' }>;

/** Returns the violations, most severe first. */
export function violationsOf(history: History, promises: Promises = {}): Finding[] {
  return findingsOf(history, promises).filter((each) => !isAccepted(each, promises.accepted));
}

/** Returns what would be a violation if it were not accepted. */
export function acceptedFindingsOf(history: History, promises: Promises): Finding[] {
  const { accepted = [] } = promises;
  return accepted.length === 0 ? [] : findingsOf(history, promises).filter((each) => isAccepted(each, accepted));
}

/** Sorts the most severe first. */
export function bySeverity(a: Pick<Finding, 'kind'>, b: Pick<Finding, 'kind'>): number {
  return KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind);
}

function findingsOf(history: History, promises: Promises): Finding[] {
  const findings = [
    ...deviationsOf(history, promises).filter(
      (each) => isForbidden(each, history) || (promises.isBaseline && each.kind === 'lost'),
    ),
    ...stalls(history),
    ...abortedReads(history),
    ...splitKeys(history, promises),
    ...(promises.ordered ? finalReadOf(history).effects.flatMap((each) => reorderings(each, history)) : []),
    ...eventsOf(history, 'concurrency')
      .filter(({ peak }) => peak < (promises.minConcurrency ?? 0))
      .map(({ peak, ids }): Finding => {
        const expected = String(promises.minConcurrency);
        return { kind: 'slow', effect: null, ids: ids.slice(0, 1), actual: String(peak), expected };
      }),
  ];
  const withdrawn = eventsOf(history, 'withdrawn').flatMap(({ effects }) => effects);
  return findings.filter(({ effect }) => effect === null || !withdrawn.includes(effect)).toSorted(bySeverity);
}

/** Every difference from exactly once, including those that the effect's guarantee allows. */
export function deviationsOf(history: History, promises: Promises = {}): Finding[] {
  const [messages, { effects }] = [messagesOf(history), finalReadOf(history)];
  const due = messages.filter(({ status }) => status !== 'excused');
  return effects.flatMap((effect) => {
    if (effect.kind === 'value') return wrongValues(effect, due, promises, history);
    if (effect.kind !== 'total') return wrongCounts(effect, messages);
    return wrongTotal(effect, due);
  });
}

function isForbidden({ kind, effect }: Finding, history: History): boolean {
  return !allows(finalReadOf(history).effects.find(({ name }) => name === effect)!.guarantee, kind);
}

export function allows(guarantee: EffectReading['guarantee'], kind: ViolationKind): boolean {
  return guarantee === (kind === 'duplicated' ? 'at-least-once' : kind === 'lost' ? 'at-most-once' : null);
}

function findingOf(kind: ViolationKind, effect: ByIdReading, messages: readonly JudgedMessage[]): Finding[] {
  const ids = messages.map(({ id }) => id);
  const { name, perMessage: expected, byId } = effect;
  return ids.length === 0 ? [] : [{ kind, effect: name, ids, actual: byId[ids[0]!]?.actual, expected }];
}

function wrongCounts(effect: ByIdReading, all: readonly JudgedMessage[]): Finding[] {
  const timesOf = ({ id }: MessageState): number => effect.byId[id]?.times ?? 0;
  const lost = all.filter((each) => each.status === 'lost' && timesOf(each) < 1 - TOLERANCE);
  const duplicated = all.filter((each) => timesOf(each) > 1 + TOLERANCE);
  return [...findingOf('lost', effect, lost), ...findingOf('duplicated', effect, duplicated)];
}

/** In a sequence, a wrong final value is older state that overwrote newer state, or an update that was lost. */
function wrongValues(
  effect: ByIdReading,
  due: readonly JudgedMessage[],
  { isSequence }: Promises,
  history: History,
): Finding[] {
  const wrong = due.filter(({ id, status }) => {
    const applied = effect.byId[id];
    return (
      applied?.times !== 1 &&
      (status === 'lost' || (isSequence === true && status === 'done' && Boolean(applied?.actual)))
    );
  });
  const endsInFailure = (id: string): boolean => {
    const last = eventsOf(history, 'request').findLast(({ ids }) => ids.includes(id));
    return last !== undefined && (last.outcome === undefined || last.isError === true);
  };
  const isStale = ({ id }: MessageState): boolean =>
    isSequence === true && (effect.byId[id]?.actual || MISSING) !== MISSING && !endsInFailure(id);
  const isTwice = ({ id }: MessageState): boolean => (effect.byId[id]?.times ?? 0) > 1;
  const [twice, others] = [wrong.filter(isTwice), wrong.filter((each) => !isTwice(each))];
  const missing = others.filter((each) => !isStale(each));
  return [
    ...findingOf('lost', effect, missing),
    ...findingOf('duplicated', effect, twice),
    ...findingOf('reordered', effect, others.filter(isStale)),
  ];
}

/** A message that is not due, or not finished, may or may not be counted. */
function wrongTotal(effect: EffectReading & { kind: 'total' }, due: readonly JudgedMessage[]): Finding[] {
  const { name, amounts, actual } = effect;
  const counted = due.filter(({ id }) => Object.hasOwn(amounts, id));
  const required = counted.filter(({ status }) => status === 'done' || status === 'lost');
  const requiredIds = new Set(required.map(({ id }) => id));
  const amountsOf = (isRequired: boolean): number[] =>
    Object.entries(amounts).flatMap(([id, amount]) => (requiredIds.has(id) === isRequired ? amount : []));
  const deviation = deviationOf(effect, amountsOf(true), amountsOf(false));
  if (deviation === undefined) return [];
  const of = (kind: ViolationKind, ids: readonly string[], expected: number): Finding[] => [
    { kind, effect: name, ids, isAnonymous: true, actual: signed(actual), expected: signed(expected) },
  ];
  if (deviation.kind === 'duplicated') return of('duplicated', Object.keys(amounts), deviation.expected);
  const passed = required.filter(({ status }) => status === 'lost').map(({ id }) => id);
  return passed.length > 0 ? of('lost', passed, deviation.expected) : [];
}

function signed(value: number): string {
  return `${value < 0 ? '' : '+'}${Number(value.toPrecision(12))}`;
}

function abortedReads(history: History): Finding[] {
  const { messages, effects } = finalReadOf(history);
  const aborted = messages.filter(({ isAborted }) => isAborted).map(({ id }) => id);
  return effects.flatMap((effect): Finding[] => {
    const ids = aborted.filter((id) => hasApplied(effect, id));
    return ids.length === 0 ? [] : [{ kind: 'aborted', effect: effect.name, ids }];
  });
}

/** A total has applied a message if it exceeds what all other messages add. */
function hasApplied(effect: EffectReading, id: string): boolean {
  if (effect.kind !== 'total') return (effect.byId[id]?.times ?? 0) > 0;
  const own = effect.amounts[id] ?? 0;
  const others = Object.values(effect.amounts).reduce((sum, each) => sum + each, 0) - own;
  return own !== 0 && (effect.actual - others) / own > 0.5;
}

function stalls(history: History): Finding[] {
  const ids = idsWith('stuck', ledgerOf(history));
  return ids.length === 0 ? [] : [{ kind: 'stuck', effect: null, ids }];
}

function splitKeys(history: History, { isSequence }: Promises): Finding[] {
  const ids = eventsOf(history, 'partitioned').flatMap((each) => each.ids);
  const { messages, effects } = finalReadOf(history);
  return effects.flatMap((effect): Finding[] => {
    const firsts = new Map<string, string>();
    if (effect.kind !== 'keyed') return [];
    for (const { id, key, places } of messages.filter((each) => ids.includes(each.id))) {
      const output = effect.byId[id];
      if (output?.key === undefined) continue;
      // A caller has no key, so the record's key orders its messages.
      const entity = places.length === 0 ? output.key : key;
      const first = firsts.get(entity) ?? id;
      firsts.set(entity, first);
      if (effect.byId[first]!.lane !== output.lane || (isSequence && output.isScattered))
        return [
          { kind: 'reordered', effect: effect.name, ids: [...new Set([first, id])], overtakenBy: id, isSplit: true },
        ];
    }
    return [];
  });
}

/** Compares first effects only, because a redelivery repeats older messages after newer ones. */
function reorderings(effect: EffectReading, history: History): Finding[] {
  if (effect.kind !== 'keyed') return [];
  const latest = new Map<string, { readonly id: string; readonly position: number }>();
  for (const { id, key, isAcknowledged, isPoison } of finalReadOf(history).messages) {
    const { position, lane } = effect.byId[id] ?? {};
    // A message without an acknowledgement may take effect at any later time.
    if (position === undefined || !isAcknowledged || isPoison) continue;
    const earlier = latest.get(`${key} ${lane}`);
    if (earlier !== undefined && earlier.position > position) {
      return [{ kind: 'reordered', effect: effect.name, ids: [earlier.id, id], overtakenBy: id }];
    }
    latest.set(`${key} ${lane}`, { id, position });
  }
  return [];
}
