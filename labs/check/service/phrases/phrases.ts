/** The phrase table of each language, and the sentence of a fault in one of them. */

import type { Language } from '@mqlab/reports/language/languages.ts';
import { EN, type Phrases } from './en.ts';
import { type Fact, partsEn } from './faults.en.ts';
import { partsZh } from './faults.zh.ts';
import type { BrokerCast, Cast, Phrase } from './parts.ts';
import type { Deed, Wording } from './sentence.ts';
import { ZH } from './zh.ts';

export const PHRASES: Readonly<Record<Language, Phrases>> = { en: EN, zh: ZH };

/** Returns undefined for a fact that a later release has saved. */
export function phraseOf(fact: Fact, cast: Cast, lang: Language, own: readonly Wording[]): Phrase | undefined {
  const wording = own.find(({ type }) => type === fact.type);
  if (wording)
    return lang === 'zh' ? wording.zh(fact as never, partsZh(cast)) : wording.en(fact as never, partsEn(cast));
  const { faults } = PHRASES[lang];
  return Object.hasOwn(faults, fact.type) ? faults[fact.type](fact as never, cast) : undefined;
}

/** What a fault event keeps. */
export function recordOf(deed: Deed, who: string, broker: BrokerCast): { text: string; fact?: Fact } {
  if (typeof deed === 'string') return { text: deed };
  const [fact, own] = 'wording' in deed ? [deed.fact, [deed.wording]] : [deed, []];
  const [text] = phraseOf(fact, { who, name: String, ...broker }, 'en', own)!;
  return { text: EN.grammar.sentence(text), fact };
}
