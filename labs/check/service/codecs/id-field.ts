/** Guesses which field identifies a message, from the names of its fields. */
import { wordsOf } from '../text/words.ts';

/** The prefixes of an id that belongs to the message itself. */
const OWN = new Set(['', 'event', 'message', 'msg', 'unique', 'idempotency', 'dedup', 'deduplication']);
/** The prefixes of an id that many messages share, or that services do not store. */
const SHARED = /(tenant|org|organization|project|team|workspace|schema|type|trace|span|parent|correlation|session)$/;
const ID_WORDS = new Set(['id', 'uuid', 'guid', 'uid']);
const WEAK_ID_WORDS = new Set(['key', 'number', 'no', 'ref', 'reference']);
const WRAPPERS = new Set(['payload', 'data', 'after', 'body', 'value', 'event', 'header', 'metadata', 'meta']);

/**
 * A higher score is likelier. A positive score means that the name looks like an id.
 * @param path The names of the enclosing fields, and of the field itself.
 * @param subject The name of the message type or topic, such as `OrderCreated`.
 */
export function idScore(path: readonly string[], subject: string): number {
  const words = wordsOf(path.at(-1) ?? '').split(' ');
  const last = words.pop() ?? '';
  const parents = path.slice(0, -1).map((name) => wordsOf(name).replaceAll(' ', ''));
  const isAbout = (name: string): boolean => name !== '' && wordsOf(subject).replaceAll(' ', '').includes(name);
  // The `id` of a nested customer is a customer id.
  const owner = words.join('') || (parents.findLast((name) => !WRAPPERS.has(name)) ?? '');
  let score = 0;
  if (ID_WORDS.has(last))
    score = OWN.has(owner) ? 90 : isAbout(owner) ? 80 : SHARED.test(owner) ? 20 : isAbout(words.at(-1) ?? '') ? 70 : 50;
  else if (WEAK_ID_WORDS.has(last)) score = OWN.has(owner) || isAbout(owner) ? 60 : 30;
  else if (words.length === 0 && last.endsWith('id')) score = isAbout(last.slice(0, -2)) ? 80 : 15;
  return score - parents.length;
}

/** The first candidate with the highest score. */
export function likeliest<T>(candidates: readonly T[], score: (candidate: T) => number): T | undefined {
  return candidates.reduce<T | undefined>(
    (best, each) => (best === undefined || score(each) > score(best) ? each : best),
    undefined,
  );
}
