/** Renders the study guide's files: one Markdown file per question, the index, the glossary and the Anki decks. */
import { drawChart } from './charts/draw.ts';
import { markdownText } from './escape.ts';
import type { Language } from './language/languages.ts';
import { wordsOf } from './language/words.ts';
import { chartPath, markdownTable } from './markdown-blocks.ts';
import { blocksHtml, firstSentence, plain } from './page/inline-markdown.ts';
import { followUpsOf } from './page/question-html.ts';
import type { LabRunData } from './run-data.ts';
import { ankiText, type Card } from './study/anki.ts';
import { fillPart, proseOf, type Sources } from './study/fill.ts';
import { labelled, labelsOf } from './study/labels.ts';
import type { Question, Summary } from './study/load-questions.ts';
import { questionMarkdown } from './study/question-markdown.ts';
import { isRecorded } from './study/recorded.ts';
import type { Reference } from './study/reference.ts';
import type { PartName } from './template.ts';

type Runs = ReadonlyMap<string, LabRunData>;

function sourcesOf(question: Question, questions: readonly Question[], runs: Runs, language: Language): Sources {
  return { language, question, runs, questions };
}

/** The summary of each question. */
export function summariesOf(questions: readonly Question[], runs: Runs, language: Language): Summary[] {
  return questions.map((question) => {
    const sources = sourcesOf(question, questions, runs, language);
    const part = (name: PartName): string => proseOf(fillPart(sources, name));
    return { question, title: question.texts[language].title, answer: part('answer'), trap: part('trap') };
  });
}

/** The Anki deck, with one card per question and per follow-up. */
export function cardsOf(questions: readonly Question[], runs: Runs, language: Language): string {
  const cards = summariesOf(questions, runs, language).flatMap(({ question, title, answer }): Card[] => [
    { id: question.id, front: plain(title), back: blocksHtml(answer, language), tag: question.id },
    ...followUpsOf(question, sourcesOf(question, questions, runs, language)).map((follow, at) => ({
      id: `${question.id}.${at + 1}`,
      front: plain(follow.question),
      back: blocksHtml(follow.answer, language),
      tag: question.id,
    })),
  ]);
  // Remove links, because they point into the page.
  return ankiText(
    cards.map((card) => ({ ...card, back: card.back.replace(/<a [^>]*>|<\/a>/g, '') })),
    language,
  );
}

/** The study guide's files by path: the questions, `index.md`, `terms.md`, and translated charts. */
export function studyFiles(
  questions: readonly Question[],
  reference: Reference,
  runs: Runs,
  language: Language,
): Map<string, string> {
  const files = new Map<string, string>();
  for (const question of questions) {
    const sources = sourcesOf(question, questions, runs, language);
    files.set(`${question.name}.md`, questionMarkdown(question, sources));
    if (language === 'en') continue;
    const labels = labelsOf(question.texts[language]);
    for (const part of question.texts[language].parts.keys()) {
      for (const piece of fillPart(sources, part)) {
        if (piece.kind !== 'chart') continue;
        const name = `${piece.name}.${language}`;
        files.set(
          chartPath(piece.lab, name),
          drawChart(`${piece.lab}-${name}`.replace(/[^\w-]/g, '-'), labelled(piece.chart, labels)),
        );
      }
    }
  }
  files.set(
    'index.md',
    indexMarkdown(summariesOf(questions, runs, language), reference, labsWithReport(runs), language),
  );
  files.set('terms.md', termsMarkdown(reference, language));
  return files;
}

function labsWithReport(runs: Runs): string[] {
  return [...runs.values()].filter((run) => !isRecorded(run)).map(({ lab }) => lab);
}

function indexMarkdown(
  summaries: readonly Summary[],
  reference: Reference,
  labs: readonly string[],
  language: Language,
): string {
  const words = wordsOf(language);
  const list = (group: Question['group']): string =>
    summaries
      .filter(({ question }) => question.group === group)
      .map(
        ({ question, title, answer, trap }, at) =>
          `${at + 1}. **[${title}](${question.name}.md)**  \n   ${firstSentence(answer)}  \n   **${words.trap}** ${trap.replace(/\s*\n\s*/g, ' ')}`,
      )
      .join('\n');
  const { title, lead, dangers } = reference.maps[language];
  const rows = dangers.map(({ place, anomaly, what, fix, question }) => {
    const found = summaries.find((each) => each.question.id === question);
    const word = words.anomalies[anomaly];
    return [place, found === undefined ? word : `[${word}](${found.question.name}.md)`, what, fix];
  });
  const depth = list('depth');
  const parts = [
    `# ${words.title}`,
    words.lead,
    list('first'),
    ...(depth === '' ? [] : [`## ${words.depth}`, depth]),
    `## ${title}`,
    lead,
    markdownTable(
      words.mapColumns.map((name) => ({ name })),
      rows,
    ),
    `[${words.terms}](terms.md) · [${words.claims}](claims.md) · [${words.anki}](anki.${language}.txt)`,
    `${words.reports}: ${labs.map((lab) => `[${lab}](${lab}.md)`).join(', ')}`,
  ];
  return `${parts.join('\n\n')}\n`;
}

function termsMarkdown({ terms }: Reference, language: Language): string {
  const other = language === 'en' ? 'zh' : 'en';
  const rows = terms.map(({ name, meaning }) => [
    markdownText(name[language]),
    markdownText(name[other]),
    meaning[language],
  ]);
  const columns = language === 'en' ? ['English', '中文', ''] : ['中文', 'English', ''];
  return `# ${wordsOf(language).terms}\n\n${markdownTable(
    columns.map((name) => ({ name })),
    rows,
  )}\n`;
}

/** @deprecated Use `summariesOf`. */
export const spokenOf = summariesOf;
