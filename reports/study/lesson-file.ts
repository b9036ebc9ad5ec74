/**
 * Parses `lesson.md` and `lesson.zh.md` of a lab. `labs/catalog/README.md` describes their sections and placeholders.
 *
 * The Chinese file is the only place for a lab's Chinese. It repeats the sections of the English one, and its `labels`
 * translate the text that a run produces.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CATALOG_DIRECTORY, tableRows } from '../content.ts';
import { type Language, perLanguage } from '../language/languages.ts';

const SECTIONS = [
  ...(['question', 'finding', 'terminal', 'opening', 'whiteboard', 'story', 'fix', 'result', 'approaches'] as const),
  ...(['limits', 'next', 'practice', 'details', 'claims', 'evidence', 'labels'] as const),
];
export type SectionName = (typeof SECTIONS)[number];

/** A `###` heading with what follows it. The text before the first heading of a section has an empty heading. */
interface Part {
  readonly heading: string;
  /** Paragraphs and list items, each on one line. */
  readonly texts: readonly string[];
  /** The rows of its table, from the head. */
  readonly rows: readonly (readonly string[])[];
}

export interface LessonText {
  readonly title: string;
  readonly sections: Readonly<Partial<Record<SectionName, readonly Part[]>>>;
  /** The arguments of `{{story:…}}`, `{{diff:…}}` and `{{chart:…}}`. */
  readonly shows: Readonly<Partial<Record<'story' | 'diff' | 'chart', string>>>;
}

export type Lesson = Readonly<Record<Language, LessonText>>;

const SHOWN = /^\{\{(story|diff|chart):([^}]+)\}\}$/gm;
/** Chinese has no space at a line break, unless a Latin word or a number is next to it. */
const BREAK_WITHOUT_SPACE =
  /(?<=\p{Script=Han})\n *(?=\p{Script=Han})|(?<=[，。：；？、）”])\n *|\n *(?=[（“])(?<=[^ -~]\n *)/gu;

const lessonFile = (language: Language): string => (language === 'en' ? 'lesson.md' : `lesson.${language}.md`);

/** @throws Error that starts with `origin`. */
function parseLesson(source: string, origin: string): LessonText {
  const text = source.replaceAll('\r\n', '\n');
  const [head, ...rest] = text.replace(SHOWN, '').split(/^## /m);
  const title = /^# (.+)/.exec(head!)?.[1];
  if (title === undefined) throw new Error(`${origin}: expected "# Title" on the first line`);
  const sections = rest.map((section) => {
    const [name, body] = firstLineOf(section);
    if (!SECTIONS.includes(name as SectionName))
      throw new Error(`${origin}: unknown section "${name}". Allowed: ${SECTIONS.join(', ')}`);
    const parts = `\n${body}`.split(/^### /m).map((part) => partOf(part, origin));
    return [name, parts.filter(({ heading, texts, rows }) => heading !== '' || texts.length + rows.length > 0)];
  });
  const shows = Object.fromEntries([...text.matchAll(SHOWN)].map(([, kind, name]) => [kind, name]));
  return { title, sections: Object.fromEntries(sections), shows };
}

function firstLineOf(text: string): [line: string, rest: string] {
  const [line, ...rest] = text.split('\n');
  return [line!.trim(), rest.join('\n')];
}

function partOf(part: string, origin: string): Part {
  const [heading, body] = firstLineOf(part);
  const head = /^\|(.*)\|$/m.exec(body)?.[1]?.split('|');
  const texts = body
    .replace(/^\|.*$/gm, '')
    .split(/\n\s*\n|^- /m)
    .map((each) => each.trim().replace(BREAK_WITHOUT_SPACE, '').replace(/\n */g, ' '));
  const rows = head === undefined ? [] : [head.map((cell) => cell.trim()), ...tableRows(body, origin, head.length)];
  return { heading, texts: texts.filter((each) => each !== ''), rows };
}

/** The paragraphs and list items of a section. */
export function textsOf({ sections }: LessonText, name: SectionName): string[] {
  return sections[name]?.flatMap(({ texts }) => texts) ?? [];
}

const lessons = new Map<string, Lesson | undefined>();

/** @returns Undefined if the catalog has no such lab, as for the run data of a lab that was removed. */
export function lessonOf(lab: string): Lesson | undefined {
  const pathOf = (language: Language): string => join(CATALOG_DIRECTORY, lab, lessonFile(language));
  const read = (language: Language): LessonText =>
    parseLesson(readFileSync(pathOf(language), 'utf8'), `${lab}/${lessonFile(language)}`);
  if (!lessons.has(lab)) lessons.set(lab, existsSync(pathOf('en')) ? perLanguage(read) : undefined);
  return lessons.get(lab);
}

/** The English texts of a lab's run data, each with its translation. */
export function translationsOf(lab: string, language: Language): (readonly [string, string])[] {
  const lesson = lessonOf(lab);
  if (lesson === undefined) return [];
  const [english, translated] = [lesson.en, lesson[language]].map((text) => [
    text.title,
    ...textsOf(text, 'claims'),
    ...textsOf(text, 'evidence'),
  ]);
  if (english!.length !== translated!.length)
    throw new Error(`${lab}/${lessonFile(language)}: "claims" and "evidence" must have the entries of lesson.md`);
  const labels = lesson[language].sections.labels?.flatMap(({ rows }) => rows.slice(1)) ?? [];
  return [
    ...english!.map((text, at) => [text, translated![at]!] as const),
    ...labels.map(([text, words]) => [text!.replaceAll('\\|', '|'), words!.replaceAll('\\|', '|')] as const),
  ];
}
