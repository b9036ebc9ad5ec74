/** Reads the text of a stage of the course. `mqlab course` and the study guide both use it. */
import { join } from 'node:path';
import { STAGES_DIRECTORY } from '../content.ts';
import type { Language } from '../language/languages.ts';
import { readSections } from './sections.ts';

export const STAGE_COUNT = 9;

/** Every string is one line of Markdown. */
export interface StageText {
  readonly title: string;
  /** Paragraphs. */
  readonly story: readonly string[];
  readonly requirements: readonly string[];
  readonly hints: readonly string[];
  /** Paragraphs. */
  readonly solution: readonly string[];
  /** The interview question that the learner can answer after the stage. */
  readonly question: string;
  /** Paragraphs. */
  readonly answer: readonly string[];
}

/** @param stage From 1 to `STAGE_COUNT`. */
export function loadStageText(stage: number, language: Language): StageText {
  const { title, blocks } = readSections(join(STAGES_DIRECTORY, String(stage)), language);
  return {
    title,
    story: blocks('story'),
    requirements: blocks('requirements'),
    hints: blocks('hints'),
    solution: blocks('solution'),
    question: blocks('question')[0]!,
    answer: blocks('answer'),
  };
}
