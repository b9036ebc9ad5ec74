/** The phrase table of each language, and the sentence of a fault in one of them. */

import type { Language } from '@mqlab/reports/language/languages.ts';
import { type BrokerName, KAFKA } from '../broker-terms.ts';
import { EN, type Phrases } from './en.ts';
import type { Fact } from './faults.en.ts';
import type { Cast, Phrase } from './parts.ts';
import { ZH } from './zh.ts';

export const PHRASES: Readonly<Record<Language, Phrases>> = { en: EN, zh: ZH };

/** Returns undefined for a fact that a later release has saved. */
export function phraseOf(fact: Fact, cast: Cast, { faults }: Phrases): Phrase | undefined {
  if (!Object.hasOwn(faults, fact.type)) return undefined;
  return (faults[fact.type] as (fact: Fact, cast: Cast) => Phrase)(fact, cast);
}

/** The `text` of a fault event. */
export function englishOf(fact: Fact, who: string, broker: BrokerName = KAFKA): string {
  return EN.grammar.sentence(phraseOf(fact, { who, name: String, hasQueues: broker !== KAFKA }, EN)![0]);
}
