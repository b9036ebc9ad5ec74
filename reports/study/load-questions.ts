/**
 * Loads the questions. Each is a directory with one text per language and an optional story and Java examples. `contents.json` lists
 * them in order. A listed question without texts is a gap and not an error.
 *
 * Problems in a text are stored with it, and `check-question.ts` reports them.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Diagram, parseDiagram } from '../charts/diagram.ts';
import { extractCode } from '../code-excerpt.ts';
import { QUESTIONS_DIRECTORY } from '../content.ts';
import { type Language, languages, perLanguage } from '../language/languages.ts';
import type { CodeExcerpt, LabRunData } from '../run-data.ts';
import { castIn, parseStory, STORY_FILE, type WrittenStory } from '../story/written-story.ts';
import { namesIn, type PartName, parseQuestionText, type QuestionText } from '../template.ts';
import { labLabels } from './labels.ts';
import { loadRecorded } from './recorded.ts';

export type WrittenText = QuestionText & {
  readonly origin: string;
  readonly source: string;
  readonly problems: readonly string[];
};

/** The groups of the front page, in order. */
export const questionGroups = ['first', 'depth', 'practice'] as const;

export type Question = {
  /** The directory name, such as `04-consume-once`. */
  readonly name: string;
  /** The anchor on the page and the name in `{{question:…}}`, such as `consume-once`. */
  readonly id: string;
  readonly group: (typeof questionGroups)[number];
  /** Required sections that this question omits. */
  readonly without: readonly PartName[];
  readonly texts: Readonly<Record<Language, WrittenText>>;
  readonly story?: WrittenStory;
  /** The first of `exercises`. */
  readonly exercise?: string;
  /** The names that `mqlab exercise start` takes. */
  readonly exercises?: readonly string[];
  /** Whether the answer invites the reader to take the course. */
  readonly hasCourse?: boolean;
  /** Java excerpts by name. */
  readonly java: Readonly<Record<string, CodeExcerpt>>;
  /** SVG drawings by file name, without the extension. */
  readonly diagrams?: Readonly<Record<string, Diagram>>;
};

export type Questions = {
  readonly written: readonly Question[];
  /** Recorded results for labs that have not been run on this machine. */
  readonly recorded: readonly LabRunData[];
  /** Listed questions with missing texts, such as `05-lost: text.zh.md`. */
  readonly gaps: readonly string[];
};

/** The title, answer and trap of a question as Markdown, for cards, the index and the cheat sheet. */
export type Summary = {
  readonly question: Question;
  readonly title: string;
  readonly answer: string;
  /** One sentence, without its label. */
  readonly trap: string;
};

type Entry = Pick<Question, 'name' | 'group' | 'hasCourse'> & {
  readonly exercise?: string | readonly string[];
  readonly without?: readonly PartName[];
};

export function loadQuestions(directory: string = QUESTIONS_DIRECTORY): Questions {
  const entries = JSON.parse(readFileSync(join(directory, 'contents.json'), 'utf8')) as readonly Entry[];
  const unlisted = readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && existsSync(join(directory, entry.name, 'text.en.md')))
    .filter(({ name }) => !entries.some((entry) => entry.name === name));
  if (unlisted.length > 0)
    throw new Error(`contents.json does not list ${unlisted.map(({ name }) => name).join(', ')}`);
  const written: Question[] = [];
  const gaps: string[] = [];
  for (const { name, group, hasCourse, exercise = [], without = [] } of entries) {
    const missing = languages.filter((language) => !existsSync(join(directory, name, `text.${language}.md`)));
    if (missing.length > 0) {
      gaps.push(`${name}: ${missing.map((language) => `text.${language}.md`).join(', ')}`);
      continue;
    }
    const story = readStory(directory, name);
    const exercises = [exercise].flat();
    written.push({
      name,
      id: name.replace(/^\d+-/, ''),
      group,
      without,
      texts: perLanguage((language) => ({
        ...readText(directory, name, language),
        cast: story && castIn(story, language),
      })),
      story,
      exercise: exercises[0],
      exercises,
      hasCourse,
      java: readJava(join(directory, name)),
      diagrams: readDiagrams(join(directory, name)),
    });
  }
  return { written, gaps, recorded: loadRecorded(directory) };
}

function readText(directory: string, name: string, language: Language): WrittenText {
  const problems: string[] = [];
  const source = readFileSync(join(directory, name, `text.${language}.md`), 'utf8');
  const text = parseQuestionText(source, problems);
  const labs = namesIn(source).flatMap((each) => /^(?:chart|table):([a-z0-9-]+)\//.exec(each)?.[1] ?? []);
  const labels = new Map(labs.flatMap((lab) => [...labLabels(lab, language)]));
  return { ...text, labLabels: labels, origin: `${name}/text.${language}.md`, source, problems };
}

function readStory(directory: string, name: string): WrittenStory | undefined {
  const file = join(directory, name, STORY_FILE);
  return existsSync(file) ? parseStory(readFileSync(file, 'utf8'), `${name}/${STORY_FILE}`) : undefined;
}

/** The entries of a section that is a comma-separated list. */
export function listIn(text: QuestionText, name: 'terms' | 'search'): string[] {
  const list = (text.parts.get(name)?.lines ?? []).map((line) => line.text).join(' ');
  return list.split(/[,，、]/).flatMap((entry) => entry.replaceAll('`', '').replace(/\s+/g, ' ').trim() || []);
}

/** The labs that a question quotes: that of its story, those of its claims, and those of its placeholders. */
export function labsOf(question: Question): readonly string[] {
  if (!labsByQuestion.has(question)) labsByQuestion.set(question, findLabs(question));
  return labsByQuestion.get(question)!;
}

/** Every lesson and its evidence look through all questions. */
const labsByQuestion = new WeakMap<Question, readonly string[]>();

function findLabs({ story, texts: { en } }: Question): string[] {
  const claims = (en.parts.get('claims')?.lines ?? []).map(({ text }) => /^### ([a-z0-9-]+)\//.exec(text)?.[1]);
  const quoted = namesIn(en.source).map((name) => /^[a-z]+:([a-z0-9-]+)\//.exec(name)?.[1]);
  return [...new Set([story?.lab, ...claims, ...quoted])].filter((lab) => lab !== undefined);
}

function readDiagrams(directory: string): Record<string, Diagram> {
  const paths = readdirSync(directory).flatMap((file) => (file.endsWith('.svg') ? join(directory, file) : []));
  return Object.fromEntries(
    paths.map((path) => [basename(path, '.svg'), parseDiagram(readFileSync(path, 'utf8'), path)]),
  );
}

function readJava(directory: string): Record<string, CodeExcerpt> {
  const found: Record<string, CodeExcerpt> = {};
  for (const file of readdirSync(directory).filter((name) => name.endsWith('.java'))) {
    const source = readFileSync(join(directory, file), 'utf8');
    for (const [, anchor] of source.matchAll(/#excerpt\s+([\w-]+)/g)) {
      if (found[anchor!] !== undefined) throw new Error(`${directory}: duplicate Java excerpt "${anchor}"`);
      found[anchor!] = extractCode(source, file, anchor!, 'java');
    }
  }
  return found;
}
