/** Runs the subcommands of `mqlab course` that start no program. */
import { join } from 'node:path';
import { fields, numbered, paragraph } from '@mqlab/core/cli/kit/layout.ts';
import { wholeNumber } from '@mqlab/core/support/usage-error.ts';
import { loadStageText, STAGE_COUNT } from '@mqlab/reports/study/course.ts';
import { COURSE_WORDS } from '../study/course/feedback/words.ts';
import { nextHints } from '../study/course/hints/progress.ts';
import { MAIN_FILES } from '../study/course/toolchains.ts';
import {
  COURSE_LANGUAGES,
  createCourse,
  MANUAL,
  openCourse,
  saveCourse,
  stageFile,
  writeSolution,
} from '../study/course/workspace.ts';
import { LANGUAGES } from '../study/exercises/catalog.ts';
import type { Lang } from '../study/exercises/text.ts';
import { WORDS } from '../study/exercises/words.ts';
import { courseCommandLine } from './course-program.ts';
import { langOf, languageOf, print, printHints } from './learner-text.ts';

export interface CourseFlags {
  readonly language?: string;
  readonly lang?: string;
  readonly stage?: string;
}

export function start(directory: string, flags: CourseFlags): void {
  const [lang, language] = [langOf(flags, 'en'), languageOf(flags.language, COURSE_LANGUAGES)];
  createCourse({ directory, language, lang, stage: 1, passed: 0, hints: 0 });
  const words = WORDS[lang];
  const { story, requirements } = taskOf(1, lang);
  print(
    titleOf(1, lang),
    ...story,
    requirements,
    fields([
      [COURSE_WORDS[lang].text, join(directory, stageFile(1, lang))],
      language === 'other'
        ? [COURSE_WORDS[lang].protocol, join(directory, MANUAL)]
        : [words.edit, join(directory, MAIN_FILES[language])],
      [words.check, courseCommandLine('check', directory, [], language === 'other' ? ['./broker'] : [])],
      [words.hint, courseCommandLine('hint', directory)],
    ]),
  );
}

export function hint(directory: string, flags: CourseFlags): void {
  const course = openCourse(directory);
  const [lang, chosen] = [langOf(flags, course.lang), stageOf(flags)];
  const stage = chosen ?? course.failure?.stage ?? course.stage;
  const { texts, count, hasMatch, after } = nextHints(course, stage, lang);
  const command = courseCommandLine('solution', directory, stage === course.stage ? [] : ['--stage', String(stage)]);
  if (hasMatch) print(`${COURSE_WORDS[lang].fittingHint(stage)}\n`);
  printHints(texts, chosen === undefined ? count - 1 : texts.length, command, lang);
  if (chosen === undefined) saveCourse(after);
}

export function solution(directory: string, flags: CourseFlags): void {
  const course = openCourse(directory);
  const [lang, stage] = [langOf(flags, course.lang), stageOf(flags) ?? course.stage];
  const language = languageOf(flags.language ?? (course.language === 'other' ? 'node' : course.language), LANGUAGES);
  const written = writeSolution({ ...course, lang }, stage, language);
  print(
    paragraph(COURSE_WORDS[lang].solutionIn(stage, written)),
    ...loadStageText(stage, lang).solution.map((each) => paragraph(each)),
    fields([
      [WORDS[lang].check, courseCommandLine('check', written)],
      [COURSE_WORDS[lang].serve, courseCommandLine('serve', written)],
    ]),
  );
}

export function stageOf({ stage }: CourseFlags): number | undefined {
  return stage === undefined ? undefined : wholeNumber('--stage', stage, 1, STAGE_COUNT);
}

export function titleOf(stage: number, lang: Lang): string {
  return COURSE_WORDS[lang].stage(stage, loadStageText(stage, lang).title);
}

/** The story and the requirements with any suggested steps, as blocks of lines. */
export function taskOf(stage: number, lang: Lang): { story: string[]; requirements: string } {
  const { story, requirements, steps } = loadStageText(stage, lang);
  const list = [WORDS[lang].requirements, ...requirements.map((each) => paragraph(each, '- '))];
  if (steps.length > 0) list.push('', COURSE_WORDS[lang].steps, numbered(steps));
  return { story: story.map((each) => paragraph(each)), requirements: list.join('\n') };
}
