/** Renders the exercises as Markdown in one language. They share one file, in which each has an anchor. */
import { markdownFence } from '../escape.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { courseInvitationMarkdown } from './course-markdown.ts';
import { type ExerciseBrief, exerciseCommands, exerciseId } from './exercise.ts';

export const EXERCISES_PAGE = 'exercises';

export function exerciseMarkdownLink(name: string, label: string): string {
  return `[${label}](${EXERCISES_PAGE}.md#${exerciseId(name)})`;
}

/** The blocks of the index's section. The course comes last. */
export function exerciseListMarkdown(exercises: readonly ExerciseBrief[], language: Language): string[] {
  if (exercises.length === 0) return [];
  const words = wordsOf(language);
  const items = exercises.map(({ name, title }) => `- ${exerciseMarkdownLink(name, title)}`);
  return [`## ${words.exercises}`, words.exercisesLead, items.join('\n'), courseInvitationMarkdown(language)];
}

/** The blocks of one exercise, under a second-level heading. */
export function exerciseMarkdown(exercise: ExerciseBrief, language: Language): string[] {
  const { name, question, title, ticket, requirements } = exercise;
  const words = wordsOf(language);
  return [
    `<a id="${exerciseId(name)}"></a>`,
    `## ${words.labeled(words.exerciseLabel, title)}`,
    `### ${words.exerciseTicket}`,
    ticket,
    `### ${words.exerciseRequirements}`,
    requirements.map((each) => `- ${each}`).join('\n'),
    `### ${words.exerciseStart}`,
    words.exerciseIntro,
    markdownFence(exerciseCommands(name, language), 'sh'),
    words.exerciseHelp(name),
    words.labeled(words.exerciseQuestion, `[${question.texts[language].title}](${question.name}.md)`),
  ];
}
