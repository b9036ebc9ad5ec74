/** The terms that the quiz and the flash cards show with an answer. */

import { BoundedMap } from '@mqlab/core/support/bounded-map.ts';
import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import type { Language } from '../language/languages.ts';
import type { QuestionText } from '../template.ts';
import { listIn, type Question } from './load-questions.ts';

const FOLLOW_UP_TERMS_MAX = 6;

const patterns = new BoundedMap<string, RegExp>(5000);

/** Whether a text contains a term. An English term must start a word, and may end in a plural. */
function contains(text: string, term: string): boolean {
  if (!text.toLowerCase().includes(term.toLowerCase())) return false;
  const compile = (): RegExp => new RegExp(`(?<![a-z0-9._-])${escapeRegExp(term)}s?(?![a-z0-9_-]|\\.[a-z])`, 'i');
  return patterns.cached(term, compile).test(text);
}

/** Each follow-up needs the terms of every question, so they are parsed once. */
const termsByText = new WeakMap<QuestionText, readonly Term[]>();

type Term = { readonly term: string; readonly lower: string };

function requiredTerms(text: QuestionText): readonly Term[] {
  const termOf = (term: string): Term => ({ term, lower: term.toLowerCase() });
  if (!termsByText.has(text)) termsByText.set(text, listIn(text, 'terms').map(termOf));
  return termsByText.get(text)!;
}

/**
 * A follow-up lists no terms, so they are derived: the settings and commands in its answer, and the required terms of
 * any question that the answer uses. A term that the follow-up itself gives away does not count.
 */
export function followUpTerms(
  followUp: { readonly question: string; readonly answer: string },
  questions: readonly Question[],
  language: Language,
): string[] {
  const answer = followUp.answer.replace(/\[[^\]]*\]\([^)]*\)/g, '').replace(/\s+/g, ' ');
  const names = [...answer.matchAll(/`([^` ]+)`/g)].map(([, name]) => name!);
  const lowerAnswer = answer.toLowerCase();
  const found = [...names];
  // Most terms do not occur, and compiling a pattern for each would be slow.
  for (const { texts } of questions)
    for (const { term, lower } of requiredTerms(texts[language]))
      if (lowerAnswer.includes(lower) && contains(answer, term)) found.push(term);
  const terms = [...new Map(found.map((term) => [term.toLowerCase(), term])).values()];
  return terms
    .filter((term) => !contains(followUp.question, term))
    .filter((term) => !terms.some((other) => other.length > term.length && contains(other, term)))
    .slice(0, FOLLOW_UP_TERMS_MAX);
}
