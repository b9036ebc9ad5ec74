/** Loads what each lab's lesson has: its finding in one or two sentences, its story and its chart. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { QUESTIONS_DIRECTORY, tableRows } from '../content.ts';
import type { Bilingual } from '../language/languages.ts';
import type { LabRunData } from '../run-data.ts';
import { parseStory, type WrittenStory } from '../story/written-story.ts';
import type { Question } from './load-questions.ts';

type ReportOutline = {
  /** Markdown. It describes a run whose verdicts are all as expected. */
  readonly finding: Bilingual;
  /** The id of the question whose story is told, a file in `stories/`, or the name of a counterexample. */
  readonly story?: string;
  /** The name of a chart or a table. */
  readonly chart?: string;
};

const FILE = 'text.reports.md';
let outlines: ReadonlyMap<string, ReportOutline> | undefined;

/** The outlines by lab. */
export function reportOutlines(): ReadonlyMap<string, ReportOutline> {
  const named = (cell?: string): string | undefined => (cell === '-' ? undefined : cell);
  outlines ??= new Map(
    tableRows(readFileSync(join(QUESTIONS_DIRECTORY, FILE), 'utf8'), FILE, 5).map(([lab, story, chart, en, zh]) => [
      lab!,
      { finding: { en: en!, zh: zh! }, story: named(story), chart: named(chart) },
    ]),
  );
  return outlines;
}

/** The name of the chart or table that the lesson shows. */
export function leadingResult({ lab, charts, tables }: LabRunData): string | undefined {
  const names = Object.keys({ ...charts, ...tables });
  return names.find((name) => name === reportOutlines().get(lab)?.chart) ?? names[0];
}

/** The question whose story a lab's lesson tells. */
export function storyQuestion(lab: string, questions: readonly Question[]): Question | undefined {
  return questions.find(({ id, story }) => id === reportOutlines().get(lab)?.story && story?.lab === lab);
}

/** The story that was written for a lab's lesson alone. */
export function ownStory(lab: string): WrittenStory | undefined {
  const name = reportOutlines().get(lab)?.story;
  return name?.endsWith('.md') ? parseStory(readFileSync(join(QUESTIONS_DIRECTORY, name), 'utf8'), name) : undefined;
}
