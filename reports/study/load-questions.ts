/**
 * The questions as they are written: a folder each below `questions/`, with a text in every language and the Java that it quotes.
 * `contents.json` lists them in the order in which they are asked; one whose texts are not there yet is a gap and not an error.
 *
 * Invariant: reads files and nothing else; what is wrong inside a text is kept with it, for `check-question.ts` to say.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { extractCode } from '../code-excerpt.ts';
import { QUESTIONS_DIRECTORY } from '../content-paths.ts';
import { type Language, languages } from '../language/languages.ts';
import { type PartName, parseQuestionText, type QuestionText } from '../question-text.ts';
import type { CodeExcerpt, LabRunData } from '../run-data.ts';
import { loadRecorded } from './recorded.ts';

export type WrittenText = QuestionText & {
  readonly origin: string;
  readonly source: string;
  readonly problems: readonly string[];
};

export type Question = {
  /** Its folder: `04-consume-once`. */
  readonly name: string;
  /** Its anchor on the page, and how other texts name it: `consume-once`. */
  readonly id: string;
  /** `first`: the questions that are asked first; `depth`: Kafka in depth. */
  readonly group: 'first' | 'depth';
  /** Parts that make no sense for this question. */
  readonly without: readonly PartName[];
  readonly texts: Readonly<Record<Language, WrittenText>>;
  /** Java excerpts by name. */
  readonly java: Readonly<Record<string, CodeExcerpt>>;
};

export type Questions = {
  readonly written: readonly Question[];
  /** What the questions quote of labs, for those that have not run here. */
  readonly recorded: readonly LabRunData[];
  /** What is listed and has no text yet: `05-lost: text.zh.md`. */
  readonly gaps: readonly string[];
};

type Entry = { readonly name: string; readonly group: Question['group']; readonly without?: readonly PartName[] };

/** @deprecated Use `QUESTIONS_DIRECTORY`. */
export const questionsFolder = QUESTIONS_DIRECTORY;

export function loadQuestions(folder: string = QUESTIONS_DIRECTORY): Questions {
  const entries = JSON.parse(readFileSync(join(folder, 'contents.json'), 'utf8')) as readonly Entry[];
  const unlisted = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && existsSync(join(folder, entry.name, 'text.en.md')))
    .filter(({ name }) => !entries.some((entry) => entry.name === name));
  if (unlisted.length > 0)
    throw new Error(`contents.json does not list ${unlisted.map(({ name }) => name).join(', ')}`);
  const written: Question[] = [];
  const gaps: string[] = [];
  for (const { name, group, without = [] } of entries) {
    const missing = languages.filter((language) => !existsSync(join(folder, name, `text.${language}.md`)));
    if (missing.length > 0) {
      gaps.push(`${name}: ${missing.map((language) => `text.${language}.md`).join(', ')}`);
      continue;
    }
    const texts = Object.fromEntries(languages.map((language) => [language, readText(folder, name, language)]));
    written.push({
      name,
      id: name.replace(/^\d+-/, ''),
      group,
      without,
      texts: texts as Record<Language, WrittenText>,
      java: readJava(join(folder, name)),
    });
  }
  return { written, gaps, recorded: loadRecorded(folder) };
}

function readText(folder: string, name: string, language: Language): WrittenText {
  const problems: string[] = [];
  const source = readFileSync(join(folder, name, `text.${language}.md`), 'utf8');
  const text = parseQuestionText(source, problems);
  return { ...text, origin: `${name}/text.${language}.md`, source, problems };
}

function readJava(folder: string): Record<string, CodeExcerpt> {
  const found: Record<string, CodeExcerpt> = {};
  for (const file of readdirSync(folder).filter((name) => name.endsWith('.java'))) {
    const source = readFileSync(join(folder, file), 'utf8');
    for (const [, anchor] of source.matchAll(/#excerpt\s+([\w-]+)/g)) {
      if (found[anchor!] !== undefined) throw new Error(`${folder}: two Java excerpts are called "${anchor}"`);
      found[anchor!] = extractCode(source, file, anchor!, 'java');
    }
  }
  return found;
}
