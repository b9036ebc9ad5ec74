/** The words for a fact that only one kind of fault records. `faults.en.ts` has the facts that several share. */
import type { Fact, PartsEn } from './faults.en.ts';
import type { PartsZh } from './faults.zh.ts';
import type { Phrase } from './parts.ts';

export interface Wording<Fields = never> {
  /** Saved histories have it, so it never changes, and a released field keeps its meaning. */
  readonly type: string;
  readonly en: (fields: Fields, parts: PartsEn) => Phrase;
  readonly zh: (fields: Fields, parts: PartsZh) => Phrase;
}

/** What a fault did. A string is shown as it is in every language. */
export type Deed = Fact | { readonly fact: Fact; readonly wording: Wording } | string;

/** Returns a function from the fields of a fact to what `noteFault` takes. The history keeps the fields. */
export function sentence<Fields extends object>(
  type: string,
  languages: Omit<Wording<Fields>, 'type'>,
): Wording<Fields> & ((fields: Fields) => Deed) {
  const wording = { type, ...languages };
  return Object.assign((fields: Fields) => ({ fact: { type, ...fields } as Fact, wording }), wording);
}
