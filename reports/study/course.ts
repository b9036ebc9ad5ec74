/**
 * Reads the text of a stage of the course. `mqlab course` and the study guide both use it.
 *
 * Invariant: the guide gets only a `StageBrief`, so it cannot show a hint or a solution.
 */
import { join } from 'node:path';
import { STAGES_DIRECTORY } from '../content.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { readSections } from './sections.ts';

export const STAGE_COUNT = 9;

/** Every string is one line of Markdown. */
interface StageText {
  readonly title: string;
  /** Paragraphs. */
  readonly story: readonly string[];
  readonly requirements: readonly string[];
  /** A suggested order of work. Only a large stage has one. */
  readonly steps: readonly string[];
  readonly hints: readonly string[];
  /** One per hint, unique in the course. The text has it in brackets before the hint. */
  readonly hintNames: readonly string[];
  /** Paragraphs. */
  readonly solution: readonly string[];
  /** The interview question that the learner can answer after the stage. */
  readonly question: string;
  /** Paragraphs. */
  readonly answer: readonly string[];
}

/** @param stage From 1 to `STAGE_COUNT`. */
export function loadStageText(stage: number, language: Language): StageText {
  const { title, has, blocks } = readSections(join(STAGES_DIRECTORY, String(stage)), language);
  const hints = blocks('hints').map((hint) => {
    const [, name, text] = /^\[([a-z-]+)\] ?(.+)$/.exec(hint) ?? [];
    if (text === undefined) throw new Error(`A hint of stage ${stage} does not start with [its-name]: ${hint}`);
    return { name: name!, text };
  });
  return {
    title,
    story: blocks('story'),
    requirements: blocks('requirements'),
    steps: has('steps') ? blocks('steps') : [],
    hints: hints.map(({ text }) => text),
    hintNames: hints.map(({ name }) => name),
    solution: blocks('solution'),
    question: blocks('question')[0]!,
    answer: blocks('answer'),
  };
}

/** The anchor of the course in the page, the name of its Markdown file, and its name in a study path. */
export const COURSE = 'course';

/** What a learner may read before solving a stage. */
type StageBrief = Pick<StageText, 'story' | 'question'> & { readonly heading: string };

export function stageBriefs(language: Language): StageBrief[] {
  const words = wordsOf(language);
  return Array.from({ length: STAGE_COUNT }, (_, at) => {
    const { title, story, question } = loadStageText(at + 1, language);
    return { heading: words.labeled(words.courseStage(at + 1), title), story, question };
  });
}

/** The commands that start, grade and serve a queue. */
export function courseCommands(language: Language): string {
  const lang = language === 'en' ? '' : ` --lang ${language}`;
  return [`start my-queue --language java${lang}`, 'check my-queue', 'serve my-queue']
    .map((command) => `npx mqlab course ${command}`)
    .join('\n');
}
