/** Reads from a history which effects would happen twice if a message were processed again. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import { destinationIn } from '../broker-terms.ts';
import { rowOf, withoutColumns } from './columns.ts';
import { isAnonymous } from './failed-calls.ts';
import { type EffectReading, eventsOf, finalReadOf, type History, type RequestEvent, scenarioOf } from './history.ts';
import { isMail } from './mail.ts';
import { deviationsOf } from './verdict.ts';

/** Effects of one kind are made safe in the same way. A `keyed-call` has an idempotency key that may change. */
export type EffectKind = 'write' | 'call' | 'keyed-call' | 'put' | 'publish' | 'mail' | 'unknown';

export interface Exposed {
  readonly name: string;
  readonly kind: EffectKind;
}

const ROUTE = /^(?:(\S+) )?((?:POST|PUT|PATCH|DELETE) \/\S*)/;
/** The effect of `--effects-http`, and the name of its stub. */
const STUB = { effect: 'http', to: 'downstream' };
const LISTS = ['effects', 'stdout'];
const IGNORES_COPY = /\bON CONFLICT\b.*\bDO NOTHING\b|\bINSERT (OR )?IGNORE\b/i;

function isHttp(effect: string): boolean {
  return effect === STUB.effect || ROUTE.test(effect);
}

export function kindOf(effect: string, history: History): EffectKind {
  if (destinationIn(effect) !== undefined) return 'publish';
  if (finalReadOf(history).effects.some((each) => each.name === effect && isMail(each))) return 'mail';
  if (!isHttp(effect)) return LISTS.includes(effect) ? 'unknown' : 'write';
  const calls = callsOf(effect, history);
  if (calls.length > 0 && calls.every(({ idempotencyKey }) => idempotencyKey !== undefined)) return 'keyed-call';
  const labels = calls.length > 0 ? calls.map(({ label }) => label) : [effect];
  return labels.every((label) => /\b(PUT|DELETE) \//.test(label)) ? 'put' : 'call';
}

/**
 * The effects that nothing shows to be idempotent. That includes the HTTP calls that the check does not judge.
 *
 * @param duplicated The effects that another run has duplicated.
 */
export function exposedIn(history: History, duplicated: readonly string[] = []): Exposed[] {
  const { effects } = finalReadOf(history);
  const { routes = [], deduplicated = [], bookkeeping } = scenarioOf(history).setup;
  const judged = effects.map(({ name }) => name);
  const judgedCalls = new Set(judged.flatMap((name) => callsOf(name, history)));
  const unjudged = routes.filter((route) =>
    callsOf(route, history).some((each) => !isAnonymous(each) && !judgedCalls.has(each)),
  );
  const twice = [...duplicated, ...duplicatedIn(history)];
  const isSafe = (name: string): boolean => {
    const kind = kindOf(name, history);
    const reading = effects[judged.indexOf(name)];
    if (twice.includes(name)) return false;
    // Skipping a finished message does not protect what leaves the service before a failure.
    if (kind === 'keyed-call')
      return hasStableKey(callsOf(name, history), Number.parseInt(reading?.perMessage ?? '', 10) || 1);
    if (kind === 'publish') return scenarioOf(history).habits.commitsOffsetsInTransaction;
    if (kind !== 'write' && kind !== 'unknown') return kind === 'put';
    if (deduplicated.includes(name) || bookkeeping.includes(name)) return true;
    return isIdempotentWrite(reading!, rowOf(name, judged), history);
  };
  const names = withoutColumns([...judged, ...unjudged].filter((name) => !isSafe(name)));
  return names.map((name) => ({ name, kind: kindOf(name, history) }));
}

/** Whether one message makes several HTTP calls, which must not share an idempotency key. */
export function hasSeveralCalls(history: History): boolean {
  const calls = finalReadOf(history).effects.filter(({ name }) => isHttp(name));
  const { routes = [] } = scenarioOf(history).setup;
  return routes.length > 1 || calls.length > 1 || calls.some(({ perMessage }) => !perMessage.startsWith('+1 '));
}

/** By effect: whether it has withstood a second copy of a message, and no run has duplicated it. */
export function withstoodAfter(history: History, before: ReadonlyMap<string, boolean>): Map<string, boolean> {
  const copies = eventsOf(history, 'stored').flatMap(({ isCopy, records }) => (isCopy ? records : []));
  const hasFinishedCopy = eventsOf(history, 'acknowledged').some(({ records }) =>
    records.some(({ id, position }) => copies.some((each) => each.id === id && each.position === position)),
  );
  const tested = hasFinishedCopy ? finalReadOf(history).effects : [];
  return new Map([
    ...tested.map(({ name }) => [name, true] as const),
    ...before,
    ...duplicatedIn(history).map((name) => [name, false] as const),
  ]);
}

function duplicatedIn(history: History): string[] {
  return deviationsOf(history).flatMap(({ kind, effect }) => (kind === 'duplicated' ? effect! : []));
}

function callsOf(effect: string, history: History): (History[number] & RequestEvent)[] {
  if (!isHttp(effect)) return [];
  const [, to = STUB.to, route] = ROUTE.exec(effect) ?? [];
  const segments = route?.split('/').map((each) => (/[*{?]/.test(each) ? '[^/]*' : escapeRegExp(each)));
  const pattern = segments === undefined ? ROUTE : new RegExp(`^${segments.join('/')}$`);
  return eventsOf(history, 'request').filter((each) => each.to === to && pattern.test(each.label));
}

/** A random key looks like a good one until the call is repeated. So does one with the id and a timestamp. */
function hasStableKey(calls: readonly RequestEvent[], perMessage: number): boolean {
  const named = calls.filter(({ ids, isFollowing }) => ids.length > 0 && !isFollowing);
  const repeats = [...groupBy(named, ({ ids, label }) => `${ids} ${label}`).values()].filter(
    ({ length }) => length > perMessage,
  );
  if (repeats.length > 0)
    return repeats.every((all) => new Set(all.map(({ idempotencyKey }) => idempotencyKey)).size <= perMessage);
  const rests = new Set(named.map(({ ids, idempotencyKey }) => idempotencyKey!.replace(ids[0]!, '{id}')));
  return rests.size > 0 && [...rests].every((rest) => rest.includes('{id}') && !/\d/.test(rest));
}

function isIdempotentWrite({ kind }: EffectReading, row: string, history: History): boolean {
  if (kind !== 'keyed') return kind === 'value';
  const target = new RegExp(`\\b(INTO|UPDATE) \\W?${escapeRegExp(row)}\\b`, 'i');
  const writes = eventsOf(history, 'request').filter(({ label }) => target.test(label));
  return writes.length > 0 && writes.every(({ label }) => IGNORES_COPY.test(label));
}
