/** The study guide's short answer to a question. A report quotes it, because its reader may not have mqlab. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { QUESTIONS_DIRECTORY } from '@mqlab/reports/content.ts';
import { plain } from '@mqlab/reports/page/inline-markdown.ts';
import { type PartName, parseQuestionText } from '@mqlab/reports/template.ts';
import { type Block, folded } from './blocks.ts';

export function backgroundOf(question: string): Block[] {
  const name = readdirSync(QUESTIONS_DIRECTORY).find((each) => /^\d+-(.+)/.exec(each)?.[1] === question);
  if (name === undefined) return [];
  const { title, parts } = parseQuestionText(readFileSync(join(QUESTIONS_DIRECTORY, name, 'text.en.md'), 'utf8'), []);
  const part = (key: PartName): string =>
    (parts.get(key)?.lines ?? [])
      .map(({ text }) => text)
      .join(' ')
      .trim();
  const markdown = [
    'The study guide (`mqlab report serve`) gives this model answer:',
    `> ${part('answer')}`,
    `**Common mistake.** ${part('trap')}`,
  ].join('\n\n');
  return [folded(`Background: ${plain(title)}`, { type: 'prose', markdown })];
}
