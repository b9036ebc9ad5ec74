/** Renders the study guide's files: the Markdown of `guide-markdown.ts`, and the Anki decks. */
import { escapeXml } from './escape.ts';
import { guideFiles } from './guide-markdown.ts';
import type { Language } from './language/languages.ts';
import { wordsOf } from './language/words.ts';
import { blocksHtml, plain, trapHtml } from './page/inline-markdown.ts';
import { followUpsOf } from './page/question-html.ts';
import type { LabRunData } from './run-data.ts';
import { ankiText, type Card } from './study/anki.ts';
import { fillPart, proseOf } from './study/fill.ts';
import { followUpTerms } from './study/key-terms.ts';
import { listIn, type Question, type Summary } from './study/load-questions.ts';
import type { Reference } from './study/reference.ts';
import type { PartName } from './template.ts';

type Runs = ReadonlyMap<string, LabRunData>;

/** The summary of each question. */
export function summariesOf(questions: readonly Question[], runs: Runs, language: Language): Summary[] {
  return questions.map((question) => {
    const part = (name: PartName): string => proseOf(fillPart({ language, question, runs, questions }, name));
    return { question, title: question.texts[language].title, answer: part('answer'), trap: part('trap') };
  });
}

/** One card per question and per follow-up. Anki shuffles them, so a follow-up also shows its main question. */
export function flashCards(questions: readonly Question[], runs: Runs, language: Language): Card[] {
  const words = wordsOf(language);
  const back = (answer: string, terms: readonly string[], trap = ''): string => {
    const list = terms.length === 0 ? '' : `<p>${escapeXml(words.labeled(words.keyTerms, words.list(terms)))}</p>`;
    // Links point into the page.
    return `${blocksHtml(answer, language)}${trap}${list}`.replace(/<a [^>]*>/g, '<i>').replaceAll('</a>', '</i>');
  };
  return summariesOf(questions, runs, language).flatMap(({ question, title, answer, trap }): Card[] => [
    {
      id: question.id,
      front: plain(title),
      back: back(answer, listIn(question.texts[language], 'terms'), trapHtml(trap, language)),
      tag: question.id,
    },
    ...followUpsOf(question, { language, question, runs, questions }).map((followUp, at) => ({
      id: `${question.id}.${at + 1}`,
      context: words.labeled(words.followUpTo, plain(title)),
      front: plain(followUp.question),
      back: back(followUp.answer, followUpTerms(followUp, questions, language)),
      tag: question.id,
    })),
  ]);
}

/** The Anki deck. */
export function cardsOf(questions: readonly Question[], runs: Runs, language: Language): string {
  return ankiText(flashCards(questions, runs, language), language);
}

/**
 * The Markdown files of one language by path, with their charts.
 *
 * @param primary The language whose files are named `NAME.md`. Those of another are named `NAME.LANGUAGE.md`.
 */
export function studyFiles(
  questions: readonly Question[],
  reference: Reference,
  runs: Runs,
  language: Language,
  primary: Language = language,
  hasPage = true,
): Map<string, string> {
  return guideFiles({ summaries: summariesOf(questions, runs, language), reference, runs, language, primary, hasPage });
}
