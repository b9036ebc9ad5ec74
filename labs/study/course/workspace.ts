/**
 * The learner's directory. `course.json` in it holds the progress.
 *
 * Invariant: that is the only file that is ever written twice. A solution gets a directory of its own.
 */

import { randomUUID } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasText } from '@mqlab/core/ports/real/user-files.ts';
import { loadStageText, STAGE_COUNT } from '@mqlab/reports/study/course.ts';
import { LANGUAGES, type Language } from '../exercises/catalog.ts';
import { createFiles, isTaken, readState } from '../exercises/learner-files.ts';
import { LANGS, type Lang } from '../exercises/text.ts';
import { WORDS } from '../exercises/words.ts';
import { README } from '../exercises/workspace.ts';
import { COURSE_WORDS } from './feedback/words.ts';
import { sourcesOf } from './sources.ts';
import { MAIN_FILES } from './toolchains.ts';

export const COURSE_LANGUAGES = [...LANGUAGES, 'other'] as const;
export const STAGES: readonly number[] = Array.from({ length: STAGE_COUNT }, (_, at) => at + 1);
export const MANUAL = 'MANUAL.md';
export const NO_HINTS = { hints: 0, shown: undefined, failure: undefined } as const;
const STATE = 'course.json';

export interface Course {
  /** As the learner typed it. */
  readonly directory: string;
  readonly language: (typeof COURSE_LANGUAGES)[number];
  readonly lang: Lang;
  /** The last stage that a check grades. */
  readonly stage: number;
  /** The highest stage that the program has passed, or 0. */
  readonly passed: number;
  /** How many hints of the current stage have been shown. */
  readonly hints: number;
  /** The names of the hints that have been shown. Without it, they are the first `hints` of the current stage. */
  readonly shown?: readonly string[];
  /** The stage of the last failure, and the name of the hint that fits it. */
  readonly failure?: { readonly stage: number; readonly hint: string };
}

/** @throws UsageError if one of the files exists. Nothing is written then. */
export function createCourse(course: Course): void {
  const { directory, language, lang, passed } = course;
  const files = new Map([
    ...(language === 'other' ? [] : sourcesOf(passed, language)),
    ...LANGS.map((each) => [README[each], readmeOf(course, each)] as const),
    ...LANGS.flatMap((each) => STAGES.map((stage) => [stageFile(stage, each), stageMarkdown(stage, each)] as const)),
    [MANUAL, readFileSync(new URL('../../docs/course.md', import.meta.url), 'utf8')],
    ['.gitignore', '/data/\n/solutions/\n'],
    [STATE, stateOf(course)],
  ]);
  createFiles(directory, files, lang);
}

/** @throws UsageError if the directory holds no course. */
export function openCourse(directory: string): Course {
  const { field, hints, values } = readState(directory, STATE, 'mqlab course start');
  const [language, lang] = [field('language', COURSE_LANGUAGES), field('lang', LANGS)];
  const progress = { stage: field('stage', STAGES), passed: field('passed', [0, ...STAGES]) };
  const { stage, hint } = Object(values.failure);
  const failure = STAGES.includes(stage) ? { stage, hint: String(hint) } : undefined;
  const shown = Array.isArray(values.shown) ? values.shown.map(String) : undefined;
  return { directory, language, lang, ...progress, hints, shown, failure };
}

/** Atomic, because checks of several stages can share a directory. */
export function saveCourse(course: Course): void {
  const draft = join(course.directory, `.${STATE}.${randomUUID()}`);
  writeFileSync(draft, stateOf(course), { flag: 'wx' });
  renameSync(draft, join(course.directory, STATE));
}

/** Returns the solution's directory. An earlier copy serves if it is unchanged. */
export function writeSolution(course: Course, stage: number, language: Language): string {
  for (let copy = 1; ; copy++) {
    const directory = join(course.directory, 'solutions', `stage-${stage}${copy === 1 ? '' : `.${copy}`}`);
    const solution: Course = { ...course, directory, language, stage, passed: stage, ...NO_HINTS };
    if (!isTaken(directory)) createCourse(solution);
    const has = (name: string, text: string): boolean => hasText(join(directory, name), text);
    if (has(STATE, stateOf(solution)) && [...sourcesOf(stage, language)].every((file) => has(...file)))
      return directory;
  }
}

export function stageFile(stage: number, lang: Lang): string {
  return `stages/${stage}${lang === 'en' ? '' : `.${lang}`}.md`;
}

function stateOf({ language, lang, stage, passed, hints, shown, failure }: Course): string {
  return `${JSON.stringify({ language, lang, stage, passed, hints, shown, failure }, null, 2)}\n`;
}

function readmeOf({ language }: Course, lang: Lang): string {
  const list = STAGES.map((stage) => `${stage}. [${loadStageText(stage, lang).title}](${stageFile(stage, lang)})`);
  return `${COURSE_WORDS[lang].readme(language === 'other' ? undefined : MAIN_FILES[language])}\n\n${list.join('\n')}\n`;
}

function stageMarkdown(stage: number, lang: Lang): string {
  const { title, story, requirements, steps } = loadStageText(stage, lang);
  const list = requirements.map((each) => `- ${each}`).join('\n');
  const order =
    steps.length === 0
      ? []
      : [`## ${COURSE_WORDS[lang].steps}`, steps.map((each, at) => `${at + 1}. ${each}`).join('\n')];
  return `${[`# ${COURSE_WORDS[lang].stage(stage, title)}`, ...story, `## ${WORDS[lang].requirements}`, list, ...order].join('\n\n')}\n`;
}
