/** Loads the study paths, which say what to read in an hour, an evening, three days or a week. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { QUESTIONS_DIRECTORY, tableRows } from '../content.ts';
import type { Bilingual, Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { COURSE } from './course.ts';
import { lessonOf } from './lesson-file.ts';

/** `text` is Markdown, `questions` are question ids, `exercises` are exercise names, and `tasks` are labs. */
type PathStep = {
  readonly text: Bilingual;
  readonly questions: readonly string[];
  readonly exercises?: readonly string[];
  readonly tasks?: readonly string[];
  readonly hasCourse?: boolean;
};
export type StudyPath = { readonly title: Bilingual; readonly steps: readonly PathStep[] };

const FILE = 'text.paths.md';

/**
 * Each path is a heading `## English / 中文` and a table of steps. The last column lists question ids,
 * `practice:LAB`, `exercise:NAME` and `course`, or is `-`.
 */
export function loadPaths(directory: string = QUESTIONS_DIRECTORY): StudyPath[] {
  const [, ...sections] = readFileSync(join(directory, FILE), 'utf8').split(/^## /m);
  return sections.map((section) => {
    const [, en, zh] = /^(.+) \/ (.+)/.exec(section) ?? [];
    if (zh === undefined) throw new Error(`${FILE}: expected a heading "## English / 中文"`);
    const steps = tableRows(section, FILE, 3).map(([en, zh, ids]) => {
      const links = ids === '-' ? [] : ids!.split(/,\s*/);
      const after = (prefix: string): string[] =>
        links.flatMap((id) => (id.startsWith(prefix) ? id.slice(prefix.length) : []));
      return {
        text: { en: en!, zh: zh! },
        questions: links.filter((id) => !id.includes(':') && id !== COURSE),
        exercises: after('exercise:'),
        tasks: after('practice:'),
        hasCourse: links.includes(COURSE),
      };
    });
    return { title: { en: en!, zh }, steps };
  });
}

/** The anchor of a path, such as `path-one-hour`. */
export function pathId({ title }: StudyPath): string {
  return `path-${title.en.toLowerCase().replace(/\W+/g, '-')}`;
}

/** The anchor and the title of a lab's practice task. */
export function taskStop(lab: string, language: Language): { readonly id: string; readonly title: string } {
  const words = wordsOf(language);
  return { id: `practice.${lab}`, title: words.labeled(words.taskLabel, lessonOf(lab)![language].title) };
}

/** How many questions and how many exercises a path has, in words. A practice task counts as an exercise. */
export function pathSize({ steps }: StudyPath, language: Language): string[] {
  const words = wordsOf(language);
  return [
    words.questionCount(steps.flatMap(({ questions }) => questions).length),
    words.exerciseCount(steps.flatMap(({ tasks = [], exercises = [] }) => [...tasks, ...exercises]).length),
  ];
}
