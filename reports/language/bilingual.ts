/**
 * Builds `{ en, zh }` texts from values, for sentences that are put together from many conditional parts.
 * A text without its Chinese half is not a `Bilingual`, so it does not compile.
 */
import type { Bilingual, Language } from './languages.ts';

/** A string is the same in both languages, as a name, a flag or a number is. `false` and `null` are left out. */
export type Part = Bilingual | string | number | false | null;

type Tag<Result> = (literals: TemplateStringsArray, ...values: readonly Part[]) => Result;

const NEEDS_SPACE = /^(\p{Script=Han}[!-~]|[!-~]\p{Script=Han})$/u;

/** Puts a space where Chinese and Latin characters meet. */
function concatenated(language: Language, parts: readonly Part[]): string {
  let text = '';
  for (const part of parts) {
    if (part === false || part === null) continue;
    const next = typeof part === 'object' ? part[language] : String(part);
    text += language === 'zh' && NEEDS_SPACE.test(text.slice(-1) + next.charAt(0)) ? ` ${next}` : next;
  }
  return text;
}

const filled = (language: Language, literals: readonly string[], values: readonly Part[]): string =>
  concatenated(
    language,
    literals.flatMap((literal, at) => [literal, values[at] ?? null]),
  );

/** @example en`You need ${brokers}.`.zh`需要${brokers}。` */
export const en: Tag<{ readonly zh: Tag<Bilingual> }> = (english, ...ofEnglish) => ({
  zh: (chinese, ...ofChinese) => ({ en: filled('en', english, ofEnglish), zh: filled('zh', chinese, ofChinese) }),
});

export const concat = (...parts: readonly Part[]): Bilingual => ({
  en: concatenated('en', parts),
  zh: concatenated('zh', parts),
});

const SEPARATORS = {
  ' ': '',
  ', ': '，',
  ': ': '：',
  '. ': '。',
  ' and ': '和',
  ' or ': '或',
  ', and ': '，',
  ', or ': '，或者',
  ', then ': '，其次是',
} as const;

/** @param separator In English. The default joins whole sentences. */
export function joined(parts: readonly Part[], separator: keyof typeof SEPARATORS = ' '): Bilingual {
  const between = { en: separator, zh: SEPARATORS[separator] };
  const present = parts.filter((part) => part !== false && part !== null);
  return concat(...present.flatMap((part, at) => (at === 0 ? [part] : [between, part])));
}

export const inEnglish = (text: Bilingual): string => text.en;
