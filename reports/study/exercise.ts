/**
 * Reads the text of an exercise, from `text.en.md` or `text.zh.md` in its directory. `mqlab exercise` and the study
 * guide both use this parser.
 *
 * Invariant: the guide gets only an `ExerciseBrief`, so it cannot show a hint or a solution.
 */
import { join } from 'node:path';
import { EXERCISES_DIRECTORY } from '../content.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import type { Question } from './load-questions.ts';
import { readSections } from './sections.ts';

/** Every string is one line of Markdown. */
export interface ExerciseText {
  readonly title: string;
  /** One paragraph. */
  readonly ticket: string;
  readonly requirements: readonly string[];
  readonly hints: readonly string[];
  /** Paragraphs. */
  readonly solution: readonly string[];
  /** What a pass does not show. */
  readonly untested: readonly string[];
  /** Three sentences. */
  readonly interview: readonly string[];
}

/** What a learner may read before solving an exercise. */
export type ExerciseBrief = Pick<ExerciseText, 'title' | 'ticket' | 'requirements'> & {
  /** The name that `mqlab exercise start` takes. */
  readonly name: string;
  readonly question: Question;
};

export function loadExerciseText(name: string, language: Language): ExerciseText {
  const { title, has, blocks } = readSections(join(EXERCISES_DIRECTORY, name), language);
  return {
    title,
    ticket: blocks('ticket')[0]!,
    requirements: blocks('requirements'),
    hints: blocks('hints'),
    solution: blocks('solution'),
    untested: has('untested') ? blocks('untested') : [],
    interview: blocks('interview'),
  };
}

/** The exercises of these questions, in their order. */
export function exercisesOf(questions: readonly Question[], language: Language): ExerciseBrief[] {
  return questions.flatMap((question) =>
    (question.exercises ?? [question.exercise ?? []].flat()).map((name) => {
      const { title, ticket, requirements } = loadExerciseText(name, language);
      return { name, question, title, ticket, requirements };
    }),
  );
}

/** The links from a question to its exercises. Several are told apart by their titles. */
export function exerciseLinksOf(question: Question, language: Language): { name: string; label: string }[] {
  const words = wordsOf(language);
  return exercisesOf([question], language).map(({ name, title }, _, all) => ({
    name,
    label: all.length === 1 ? words.exercise : words.labeled(words.exerciseLabel, title),
  }));
}

/** The anchor of an exercise, in the page and in the Markdown. An exercise can have the name of a question or a lab. */
export function exerciseId(name: string): string {
  return `exercise-${name}`;
}

/** The commands that start and grade an exercise. */
export function exerciseCommands(name: string, language: Language): string {
  const lang = language === 'en' ? '' : ` --lang ${language}`;
  return `npx mqlab exercise start ${name} --language java${lang}\nnpx mqlab exercise check ${name}`;
}
