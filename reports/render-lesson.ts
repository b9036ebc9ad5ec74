/**
 * Renders a lab's lesson, which follows one bug through its headline, story, fix and chart. One table then compares the
 * approaches. `render-evidence.ts` has everything else.
 *
 * The prose is in the run's summary, which comes from the lab's `lesson.md`. Without it, as after an unexpected verdict,
 * the lesson lists all scenarios and keeps all limits.
 */
import { basename } from 'node:path';
import { markdownCode, markdownFence, markdownProse, markdownText } from './escape.ts';
import { withMark } from './generated-files.ts';
import type { Language } from './language/languages.ts';
import { reportWords } from './language/report-words.ts';
import { chartPath, evidenceFile, markdownTable, reportFile, tableBlock } from './markdown-blocks.ts';
import { storyBlocks } from './render-lesson-story.ts';
import {
  chartName,
  headBlocks,
  headlineOf,
  joinBlocks,
  listBlock,
  type QuestionFile,
  questionLinks,
  questionsOf,
  resultBlock,
  section,
} from './render-summary.ts';
import type { LabRunData, RunLesson } from './run-data.ts';
import { scenarioResult } from './scenario-results.ts';
import { translatedRun } from './study/labels.ts';
import type { Question } from './study/load-questions.ts';
import { isRecorded, lessonName, standInOf } from './study/recorded.ts';
import { leadingResult } from './study/report-outlines.ts';

/** As `wc -w` counts them. */
export const LESSON_WORDS_MAX = 800;

type LessonLinks = {
  readonly fileOf: QuestionFile;
  /** The checkout, relative to the report. Without it, the links to source files lead to their text in the evidence. */
  readonly checkout?: string | undefined;
};

export function renderLesson(
  original: LabRunData,
  language: Language,
  questions: readonly Question[],
  links: LessonLinks,
): string {
  const words = reportWords[language];
  const run = translatedRun(original, language);
  const { paragraphs = [], table, lesson } = run.summary?.[language] ?? {};
  const prose = (part: 'cause' | 'fix' | 'result'): string[] => lesson?.[part].map(markdownProse) ?? [];
  // A measurement has no story, but may have a diff.
  const isMeasurement = run.verdicts.every(({ scenario }) => scenario === undefined);
  const isTold = isMeasurement || lesson?.cause.length !== 0 || Object.keys(run.witnesses).length > 0;
  const story = isTold ? storyBlocks(run, language, questions) : { failure: [], fix: [] };
  const leading = leadingResult(run);
  const evidence = evidenceFile(run.lab, language);
  const lead = isRecorded(run)
    ? words.recordedLead(run.lab, run.startedAt.slice(0, 10), evidence)
    : words.lead(evidence);
  const fix = section(words.fix, [...prose('fix'), ...story.fix, ...pipelineBlocks(run, language)]);
  const result = section(words.result, [
    leading === undefined ? '' : resultBlock(run, leading, language),
    ...prose('result'),
  ]);
  const body = [
    ...headBlocks(run, language, run.title, lead, reportFile(lessonName(run), language === 'en' ? 'zh' : 'en')),
    standInOf(run) === undefined ? '' : words.ownRun(reportFile(run.lab, language)),
    headlineOf(run, language),
    ...paragraphs.map(markdownProse),
    ...section(words.whiteboard, stepBlocks(lesson?.steps ?? [])),
    ...section(words.story, [...story.failure, ...prose('cause')]),
    // Without a story, the result shows what there is to fix.
    ...(story.failure.length === 0 ? [...result, ...fix] : [...fix, ...result]),
    ...(table === undefined
      ? section(words.approaches, [scenarioTable(run, language)])
      : section(markdownText(table.title), [tableBlock(table, run.figures, false)])),
    ...section(words.limits, [listBlock(lesson?.limits ?? run.limits)]),
  ];
  const files = fileBlocks(run, language, links);
  const guide = questionLinks(run, questionsOf(run.lab, questions).slice(0, 1), language, links.fileOf).join('\n\n');
  const optional = [guide, ...nextBlocks(run, language)];
  const whole = (): string =>
    joinBlocks([...body, ...section(words.next, [...optional.slice(1), ...files, ...optional.slice(0, 1)])]);
  // Warnings about the user's numbers matter more than what to try or read next.
  while (optional.length > 0 && withMark(whole()).trim().split(/\s+/).length > LESSON_WORDS_MAX) optional.pop();
  return whole();
}

function stepBlocks(steps: RunLesson['steps']): string[] {
  const item = ({ title, lines }: (typeof steps)[number], at: number): string =>
    [`${at + 1}. **${markdownText(title)}**`, ...lines.map((line) => `   - ${markdownProse(line)}`)].join('\n');
  return [steps.map(item).join('\n')];
}

export function pipelinePath(lab: string, language: Language): string {
  return chartPath(lab, chartName('whiteboard', language));
}

function pipelineBlocks({ lab, pipeline }: LabRunData, language: Language): string[] {
  if (pipeline === undefined) return [];
  const image = `![${markdownText(pipeline.title[language])}](${pipelinePath(lab, language)})`;
  return [image, `*${reportWords[language].pipelineCaption}*`];
}

/** The scenarios of the first target that has any. The others repeat them. */
function scenarioTable(run: LabRunData, language: Language): string {
  const { approach, columns } = reportWords[language];
  const rows = run.verdicts.filter(({ scenario, measurement }) => scenario !== undefined && measurement === undefined);
  const shown = rows.filter(({ target, verdict, expected }) => target === rows[0]!.target || verdict !== expected);
  const cells = [...new Set(shown.map(({ scenario }) => scenario!))].map((title) =>
    [title, scenarioResult(run, title, language) ?? `? ${reportWords[language].term('inconclusive')}`].map(
      markdownProse,
    ),
  );
  // A recording has only one row for each claim.
  return cells.length === 0 || isRecorded(run)
    ? ''
    : markdownTable([{ name: approach }, { name: columns.result }], cells);
}

function nextBlocks({ lab, next, witnesses }: LabRunData, language: Language): string[] {
  const words = reportWords[language];
  const asked = next?.map(({ question, command }) => [question[language], command] as const) ?? [
    [words.longerRun, `npx mqlab lab run ${lab} --profile full`],
    // Only a search depends on the seed.
    ...(Object.keys(witnesses).length === 0 ? [] : [[words.otherSeed, `npx mqlab lab run ${lab} --seed 7`] as const]),
  ];
  return asked.map(([question, command]) => `${markdownProse(question)}\n\n${markdownFence(command, 'sh')}`);
}

function fileBlocks(run: LabRunData, language: Language, { checkout }: LessonLinks): string[] {
  const { files } = run;
  if (files === undefined) return [];
  const words = reportWords[language];
  const kind = files.starter === undefined ? 'source' : 'starter';
  const { path } = files[kind]!;
  const listed = `${evidenceFile(run.lab, language)}#${words[kind].toLowerCase()}`;
  const target = checkout === undefined ? listed : checkout + encodeURI(path).replace(/[()]/g, '\\$&');
  // A recording does not have the file's text.
  const link = isRecorded(run) ? markdownCode(path) : `[${markdownCode(basename(path))}](${target})`;
  const ofOthers = kind === 'starter' ? words.starterLead : words.measurementLead;
  const lead = files.commands[0]!.includes(' lab new ') ? words.filesLead : ofOthers;
  return [lead(link), markdownFence(files.commands.join('\n'), 'sh')];
}
