/** Renders the course as Markdown in one language. */
import { markdownFence } from '../escape.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { COURSE, courseCommands, stageBriefs } from './course.ts';
import type { Question } from './load-questions.ts';

export function courseMarkdownLink(language: Language): string {
  return `[${wordsOf(language).course}](${COURSE}.md)`;
}

export function courseInvitationMarkdown(language: Language): string {
  return `**${courseMarkdownLink(language)}**  \n${wordsOf(language).courseInvitation}`;
}

/** The blocks of the course. `level` is the marker of its title, such as `#`. */
export function courseMarkdown(questions: readonly Question[], language: Language, level: string): string[] {
  const words = wordsOf(language);
  return [
    `${level} ${words.course}`,
    words.courseLead,
    markdownFence(courseCommands(language), 'sh'),
    words.courseIntro,
    ...stageBriefs(language).flatMap(({ heading, story, question }) => [
      `${level}# ${heading}`,
      ...story,
      words.labeled(`**${words.courseQuestion}**`, question),
    ]),
    ...questions
      .filter(({ hasCourse }) => hasCourse)
      .map(({ name, texts }) => words.labeled(words.courseLastQuestion, `[${texts[language].title}](${name}.md)`)),
  ];
}
