/**
 * The syntax of templates, which is the same for lab texts and for questions. A template is Markdown with one `##`
 * heading per section and `{{kind:name}}` placeholders. `placeholders.ts` fills them in.
 *
 * Parsers append to a list of problems instead of throwing, so an author sees all problems at once, with line numbers.
 */

/** The sections of a lab's text in report order. A required section must be present and must not be empty. */
const templateSections = {
  'short-answer': { required: true },
  'long-answer': { required: true },
  verdicts: { required: false },
  counterexample: { required: false },
  why: { required: true },
  fix: { required: true },
  'not-fixed': { required: true },
  price: { required: true },
  'follow-ups': { required: true },
  appendix: { required: false },
};

/** The sections of a question in page order. The names are English in every language. */
export const questionParts = {
  answer: { required: true },
  terms: { required: true },
  trap: { required: true },
  diagram: { required: false },
  claims: { required: true },
  break: { required: true },
  fix: { required: true },
  code: { required: true },
  next: { required: true },
  depth: { required: true },
  cost: { required: true },
  evidence: { required: false },
  sources: { required: false },
  search: { required: false },
  try: { required: false },
  labels: { required: false },
};

export type SectionName = keyof typeof templateSections;
export type PartName = keyof typeof questionParts;
type SectionRules<Name extends string> = Readonly<Record<Name, { readonly required: boolean }>>;

export type Line = { readonly number: number; readonly text: string };
type Section<Name> = { readonly name: Name; readonly line: number; readonly lines: readonly Line[] };
export type QuestionText = {
  readonly title: string;
  readonly parts: ReadonlyMap<PartName, Section<PartName>>;
  /** The names in the question's story. */
  readonly cast?: readonly (readonly [id: string, name: string])[];
  /** In a translation: the dictionaries of the labs that the question quotes. */
  readonly labLabels?: ReadonlyMap<string, string>;
};

/** The name of the `fix` section in the lab texts that the run data of earlier releases contains. */
const OLD_FIX_NAME = 'cure';

export class TemplateError extends Error {
  readonly problems: readonly string[];

  constructor(origin: string, problems: readonly string[]) {
    super(`${origin}:\n${problems.map((problem) => `  - ${problem}`).join('\n')}`);
    this.name = 'TemplateError';
    this.problems = problems;
  }
}

/** Splits a text into lines and marks those that belong to a fenced code block. */
function linesOf(text: string): (Line & { readonly isCode: boolean })[] {
  let fence: string | undefined;
  return text.split(/\r?\n/).map((line, index) => {
    const marks = /^\s*(`{3,}|~{3,})/.exec(line)?.[1];
    const isCode = marks !== undefined || fence !== undefined;
    if (fence === undefined) fence = marks;
    else if (marks?.startsWith(fence)) fence = undefined;
    return { number: index + 1, text: line, isCode };
  });
}

/** Splits a text at its `## NAME` or `## {{section:NAME}}` headings. `titles` are the `#` headings. */
function parseSections<Name extends string>(source: string, rules: SectionRules<Name>, problems: string[]) {
  const titles: Line[] = [];
  const sections = new Map<Name, Section<Name>>();
  let lines: Line[] | undefined;
  for (const { number, text, isCode } of linesOf(source)) {
    const [, level, heading = ''] = (isCode ? null : /^(#{1,2})\s+(.+?)\s*$/.exec(text)) ?? [];
    if (level === '#') titles.push({ number, text: heading });
    else if (level === '##') {
      const written = /^\{\{section:\s*(.*?)\s*\}\}$/.exec(heading)?.[1] ?? heading.toLowerCase();
      const name = (written === OLD_FIX_NAME ? 'fix' : written) as Name;
      lines = [];
      if (sections.has(name)) problems.push(`line ${number}: duplicate section "${name}"`);
      if (Object.hasOwn(rules, name)) sections.set(name, { name, line: number, lines });
      else problems.push(`line ${number}: unknown section "${name}"; allowed: ${Object.keys(rules).join(', ')}`);
    } else if (lines !== undefined) lines.push({ number, text });
    else if (text.trim() !== '') problems.push(`line ${number}: text before the first section`);
  }
  return { titles, sections };
}

/** Reports required sections that are missing or empty, except those in `omitted`. Returns the other required ones. */
export function checkRequired<Name extends string>(
  sections: ReadonlyMap<Name, Section<Name>>,
  rules: SectionRules<Name>,
  problems: string[],
  omitted: readonly Name[] = [],
): Section<Name>[] {
  return (Object.keys(rules) as Name[]).flatMap((name) => {
    if (!rules[name].required || omitted.includes(name)) return [];
    const section = sections.get(name);
    if (section === undefined) problems.push(`section "${name}" is missing`);
    else if (isBlank(section.lines)) problems.push(`line ${section.line}: section "${name}" is empty`);
    else return [section];
    return [];
  });
}

/** Parses a lab's text. */
export function parseTemplate(text: string, problems: string[]): ReadonlyMap<SectionName, Section<SectionName>> {
  const { titles, sections } = parseSections(text, templateSections, problems);
  for (const { number } of titles) problems.push(`line ${number}: headings inside a section must start with ###`);
  checkRequired(sections, templateSections, problems);
  return sections;
}

/** Parses a question's text. `study/check-question.ts` checks the contents of its sections. */
export function parseQuestionText(text: string, problems: string[]): QuestionText {
  const { titles, sections } = parseSections(text, questionParts, problems);
  if (titles.length === 0) problems.push('line 1: the title is missing; expected "# QUESTION"');
  for (const { number } of titles.slice(1)) problems.push(`line ${number}: a question can have only one title`);
  return { title: titles[0]?.text ?? '', parts: sections };
}

export function isBlank(lines: readonly Line[]): boolean {
  return lines.every(({ text }) => text.trim() === '');
}

/** Groups lines by their `###` heading. Lines before the first heading form a group without one. */
export function splitAtHeadings(lines: readonly Line[]): { heading?: Line; lines: Line[] }[] {
  const groups: { heading?: Line; lines: Line[] }[] = [{ lines: [] }];
  for (const line of lines) {
    const text = /^###\s+(.+?)\s*$/.exec(line.text)?.[1];
    if (text === undefined) groups.at(-1)!.lines.push(line);
    else groups.push({ heading: { number: line.number, text }, lines: [] });
  }
  return groups.filter((group) => group.heading !== undefined || !isBlank(group.lines));
}

/** Parses a section that consists of `- KEY = VALUE` lines. */
export function pairsOf(text: QuestionText, name: PartName, problems: string[]): [key: string, value: string][] {
  return (text.parts.get(name)?.lines ?? []).flatMap(({ number, text: line }): [string, string][] => {
    const [, key, value] = /^\s*[-*]\s+(.+?)\s+=\s+(.+?)\s*$/.exec(line) ?? [];
    if (key !== undefined && value !== undefined) return [[key, value]];
    if (line.trim() !== '') problems.push(`line ${number}: expected "- KEY = VALUE" in section "${name}"`);
    return [];
  });
}

const placeholder = /\{\{\s*([a-z-]+):([^}|]*)(?:\|([a-z]+))?\s*\}\}/g;

/** Returns the placeholders of a text as `kind:name` or `kind:name|form`, except `given`. */
export function namesIn(source: string): string[] {
  return [...source.matchAll(placeholder)]
    .filter(([, kind]) => kind !== 'given')
    .map(([whole]) => whole.slice(2, -2).trim());
}

/** Replaces the placeholders in a line. Anything else in double braces is reported as a problem. */
export function replacePlaceholders(
  line: string,
  number: number,
  fill: (kind: string, name: string, form: string | undefined) => string | { readonly problem: string },
  problems: string[],
): string {
  const filled = line.replace(placeholder, (whole: string, kind: string, name: string, form: string | undefined) => {
    const result = fill(kind, name.trim(), form);
    if (typeof result === 'string') return result;
    problems.push(`line ${number}: ${whole}: ${result.problem}`);
    return '';
  });
  for (const stray of line.replace(placeholder, '').matchAll(/\{\{[^}]*(?:\}\})?/g))
    problems.push(`line ${number}: "${stray[0]}" is not a placeholder; expected {{kind:name}}`);
  return filled;
}

const bareNumberSpan = /^[\s~≈<>=+−-]*\p{Nd}[\p{Nd}., _]*\s*[\p{L}%µ/×]*$/u;
const DIGIT_ADVICE = 'use {{figure:…}} for a result or {{given:…}} for a constant';

/**
 * Reports hard-coded numbers, so that every result in a text comes from a run. Digits are allowed in code,
 * placeholders, claim ids, heading and list numbers, and link targets. A code span that is only a number is reported.
 */
export function lintDigits(text: string, problems: string[]): void {
  lintDigitsIn(
    linesOf(text).filter(({ isCode }) => !isCode),
    problems,
  );
}

/** Like `lintDigits`, for lines outside code blocks. */
export function lintDigitsIn(lines: readonly Line[], problems: string[]): void {
  for (const { number, text: line } of lines) {
    const rest = line
      .replace(placeholder, ' ')
      .replace(/(`+)(.+?)\1(?!`)/g, (span, _ticks: string, content: string) => {
        if (bareNumberSpan.test(content)) problems.push(`line ${number}: hard-coded number ${span}; ${DIGIT_ADVICE}`);
        return ' ';
      })
      .replace(/\]\([^)]*\)/g, ']')
      .replace(/^#+\s+\d+(?:\.\d+)*\.?\s/, '# ')
      .replace(/^\s*\d+[.)]\s/, '')
      .replace(/\bC\d{2,3}\b/g, ' ');
    const digit = /\p{Nd}/u.exec(rest);
    if (digit === null) continue;
    const context = rest.slice(Math.max(0, digit.index - 20), digit.index + 20).trim();
    problems.push(`line ${number}: hard-coded number in "${context}"; ${DIGIT_ADVICE}`);
  }
}
