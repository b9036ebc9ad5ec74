/**
 * Renders a lab's report. It starts with the finding, the fix, one story, one chart, the limits and what to try next.
 * The appendix has every run with its replay command, the other results and the method. A recorded run has none.
 */
import { markdownCode, markdownProse, markdownText } from './escape.ts';
import type { Language } from './language/languages.ts';
import { reportWords } from './language/report-words.ts';
import { wordsOf } from './language/words.ts';
import {
  chartBlock,
  chartPath,
  repeatedWitnesses,
  replayBlock,
  reportFile,
  setupLine,
  tableBlock,
  verdictBox,
  witnessBlock,
} from './markdown-blocks.ts';
import { appendix, judgedClaims, priceTable } from './render-lab.ts';
import { diffBlocks, findingBlocks, nextBlocks, storyBlocks, workloadOf } from './render-summary.ts';
import type { LabRunData } from './run-data.ts';
import { translatedRun } from './study/labels.ts';
import { labsOf, type Question } from './study/load-questions.ts';
import { isRecorded } from './study/recorded.ts';
import { leadingResult } from './study/report-outlines.ts';
import { chartWithSystems, tableWithSystems, testedOn } from './systems.ts';

/** The number of stories and claims that a question takes from a lab. */
function relevance({ story, texts }: Question, lab: string): number {
  return Number(story?.lab === lab) + texts.en.source.split(`\n### ${lab}/`).length - 1;
}

/** Links to the questions that use the lab, and the trap of a question that is mainly about it. */
function questionLinks(
  { lab, parameters }: LabRunData,
  all: readonly Question[],
  language: Language,
  fileOf: QuestionFile,
): string[] {
  const questions = all
    .filter((question) => labsOf(question).includes(lab) || question.texts.en.source.includes(`{{lab:${lab}}}`))
    .sort((a, b) => relevance(b, lab) - relevance(a, lab));
  const [main] = questions;
  if (main === undefined) return [];
  const hasDefaults = parameters === undefined;
  const trap = main.texts[language].parts.get('trap')?.lines.map(({ text }) => text) ?? [];
  return [
    reportWords[language][hasDefaults ? 'explainedIn' : 'explainedForDefaults'],
    questions.map((question) => `- [${question.texts[language].title}](${fileOf(question, language)})`).join('\n'),
    !hasDefaults || relevance(main, lab) < 2 ? '' : `**${wordsOf(language).trap}** ${trap.join(' ').trim()}`,
  ];
}

export function pipelinePath(lab: string, language: Language): string {
  return chartPath(lab, chartName('whiteboard', language));
}

/** The alternative text lists the stages. */
function pipelineBlocks({ lab, pipeline }: LabRunData, language: Language): string[] {
  if (pipeline === undefined) return [];
  const { before, lanes, workers, after } = pipeline;
  const stages = [...before, lanes, workers, ...after].map(({ name }) => name[language]).join(' → ');
  return [`![${markdownText(stages)}](${pipelinePath(lab, language)})`, `*${reportWords[language].pipelineCaption}*`];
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
    blocks.some((block) => block !== '') ? [heading, ...blocks] : [];
  const leading = leadingResult(run);
  const resultBlock = (name: string): string =>
    Object.hasOwn(run.charts, name)
      ? chartBlock(run.lab, chartName(name, language), chartWithSystems(run.charts[name]!, language))
      : tableBlock(tableWithSystems(run.tables[name]!, language), run.figures);
  const lead = isRecorded(run) ? words.recordedLead(run.lab, run.startedAt.slice(0, 10)) : words.lead;
  const summary = [
    `# ${markdownText(run.title)}`,
    `${lead} [${words.otherLanguage}](${reportFile(run.lab, language === 'en' ? 'zh' : 'en')})`,
    ...workloadOf(run, language, markdownCode),
    run.wasMachineBusy === true ? words.busyMachine : '',
    ...section(`## ${words.finding}`, findingBlocks(run, language)),
    ...section(`## ${words.pipeline}`, pipelineBlocks(run, language)),
    ...section(`## ${words.diff}`, diffBlocks(run, language)),
    ...section(`## ${words.story}`, storyBlocks(run, language, questions)),
    ...section(`## ${words.result}`, leading === undefined ? [] : [resultBlock(leading)]),
    ...section(`## ${words.limits}`, [run.limits.map((limit) => `- ${markdownProse(limit)}`).join('\n')]),
    ...questionLinks(run, questions, language, fileOf),
    ...section(`## ${words.next}`, nextBlocks(run, language)),
  ];
  const cost = priceTable(run, words);
  const costSystems = new Set(run.price?.flatMap(({ after }) => run.figures[after]?.systems ?? []));
  const repeated = repeatedWitnesses(run.witnesses);
  const counterexamples = Object.entries(run.witnesses).flatMap(([name, witness]) =>
    repeated.has(name) ? [] : witnessBlock(run.lab, name, witness, words, false),
  );
  const hasVerdicts = run.verdicts.length > 0;
  const details = [
    `## ${words.appendix}`,
    ...section(`### ${words.verdicts}`, [
      run.verdicts.some(({ measurement }) => measurement === undefined) ? words.methodText : '',
      hasVerdicts ? setupLine(run, words) : '',
      ...judgedClaims(run).map((claim) => verdictBox(run, claim, words, false)),
    ]),
    ...section(
      `### ${words.counterexamples}`,
      counterexamples.length === 0 ? [] : [words.counterexamplesLead, ...counterexamples],
    ),
    ...section(`### ${words.measurements}`, [
      ...Object.keys(run.charts).flatMap((name) => (name === leading ? [] : resultBlock(name))),
      ...Object.entries(run.tables).flatMap(([name, table]) =>
        name === leading && !Object.hasOwn(run.charts, name)
          ? []
          : tableBlock(tableWithSystems(table, language), run.figures),
      ),
      ...(cost === '' ? [] : [`**${words.cost}**`, cost, markdownText(testedOn([...costSystems], language))]),
    ]),
    ...(language === 'en' ? appendix(run) : []),
    `### ${words.replays}`,
    words.replaysLead(run.lab),
    hasVerdicts ? replayBlock(run, run.verdicts, words, Object.values(run.witnesses)) : '',
  ];
  const parts = isRecorded(run) ? summary : [...summary, ...details];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** English charts have no language suffix. */
export function chartName(name: string, language: Language): string {
  return language === 'en' ? name : `${name}.${language}`;
}
