/**
 * Renders a lab's report from its run data alone: verdicts, counterexamples, measurements and method. The prose about
 * the subject is in the questions, to which the report links.
 */
import { markdownText } from './escape.ts';
import type { Language } from './language/languages.ts';
import { reportWords } from './language/report-words.ts';
import { wordsOf } from './language/words.ts';
import { chartBlock, reportFile, tableBlock, verdictBox } from './markdown-blocks.ts';
import { appendix, counterexamples, judgedClaims, limits, priceTable } from './render-lab.ts';
import type { LabRunData } from './run-data.ts';
import { translatedRun } from './study/labels.ts';
import { labsOf, type Question } from './study/load-questions.ts';

/** The number of stories and claims that a question takes from a lab. */
function relevance({ story, texts }: Question, lab: string): number {
  return Number(story?.lab === lab) + texts.en.source.split(`\n### ${lab}/`).length - 1;
}

/** Links to the questions that use the lab, and the trap of a question that is mainly about it. */
function questionLinks(lab: string, all: readonly Question[], language: Language, fileOf: QuestionFile): string[] {
  const questions = all
    .filter((question) => labsOf(question).includes(lab) || question.texts.en.source.includes(`{{lab:${lab}}}`))
    .sort((a, b) => relevance(b, lab) - relevance(a, lab));
  const [main] = questions;
  if (main === undefined) return [];
  const trap = main.texts[language].parts.get('trap')?.lines.map(({ text }) => text) ?? [];
  return [
    reportWords[language].explainedIn,
    questions.map((question) => `- [${question.texts[language].title}](${fileOf(question, language)})`).join('\n'),
    relevance(main, lab) < 2 ? '' : `**${wordsOf(language).trap}** ${trap.join(' ').trim()}`,
  ];
}

/** The Markdown file of a question in a language. */
export type QuestionFile = (question: Question, language: Language) => string;

export function renderEvidence(
  original: LabRunData,
  language: Language,
  questions: readonly Question[],
  fileOf: QuestionFile,
): string {
  const words = reportWords[language];
  const run = translatedRun(original, language);
  const section = (heading: string, blocks: readonly string[]): string[] =>
    blocks.some((block) => block !== '') ? [`## ${heading}`, ...blocks] : [];
  const cost = priceTable(run, words);
  const parts = [
    `# ${markdownText(run.title)}`,
    `${words.lead} [${words.otherLanguage}](${reportFile(run.lab, language === 'en' ? 'zh' : 'en')})`,
    ...questionLinks(run.lab, questions, language, fileOf),
    ...section(
      words.verdicts,
      judgedClaims(run).map((claim) => verdictBox(run, claim, words)),
    ),
    ...section(
      words.counterexamples,
      Object.keys(run.witnesses).length === 0 ? [] : [words.counterexamplesLead, ...counterexamples(run, words)],
    ),
    ...section(words.measurements, [
      ...Object.entries(run.charts).map(([name, chart]) => chartBlock(run.lab, chartName(name, language), chart)),
      ...Object.values(run.tables).map((table) => tableBlock(table, run.figures)),
      cost === '' ? '' : `**${words.cost}**\n\n${cost}`,
    ]),
    ...section(words.method, [
      run.verdicts.some(({ measurement }) => measurement === undefined) ? words.methodText : '',
      limits(run.limits, words),
      ...(language === 'en' ? appendix(run) : []),
    ]),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** English charts have no language suffix. */
export function chartName(name: string, language: Language): string {
  return language === 'en' ? name : `${name}.${language}`;
}
