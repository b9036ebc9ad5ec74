/**
 * Validates a question: its required sections, their structure, the length limits, and that all languages use the same
 * placeholders. A question without problems renders completely.
 */

import { untranslatedIn } from '../charts/diagram.ts';
import { languages } from '../language/languages.ts';
import type { Piece } from '../placeholders.ts';
import type { LabRunData } from '../run-data.ts';
import { choicesOf } from '../story/story-run.ts';
import {
  checkRequired,
  isBlank,
  type Line,
  lintDigitsIn,
  namesIn,
  type PartName,
  questionParts,
  splitAtHeadings,
} from '../template.ts';
import { unnamedSystems } from './check-systems.ts';
import { commonClaimsOf } from './common-claims.ts';
import { countWords } from './count-words.ts';
import { fillLines, fillPart, partLines, proseOf, type Sources, wordLists } from './fill.ts';
import { labelsOf, missingLabels } from './labels.ts';
import { listIn, type Question, type WrittenText } from './load-questions.ts';
import { visibleWords } from './question-markdown.ts';

export const wordsMax = { answer: 90, trap: 25, page: 600, allPages: 22_000 } as const;
const FOLLOW_UPS = { min: 5, max: 8 } as const;
const COST_ITEMS = 3;

/** Returns one line per problem of a question, such as `04-consume-once/text.zh.md: line 12: …`. */
export function questionProblems(
  question: Question,
  runs: ReadonlyMap<string, LabRunData>,
  questions: readonly Question[] = [question],
): string[] {
  const found = languages.flatMap((language) => {
    const text = question.texts[language];
    const problems = [...text.problems];
    const sources: Sources = { language, question, runs, questions };
    for (const { name, line, lines } of checkRequired(text.parts, questionParts, problems, question.without))
      for (const problem of structureProblems(name, lines)) problems.push(`line ${line}: section "${name}" ${problem}`);
    // These sections quote results, which must come from a run.
    lintDigitsIn([...partLines(sources, 'claims'), ...partLines(sources, 'cost')], problems);
    commonClaimsOf(sources, problems);
    problems.push(...unnamedSystems(sources));
    choicesOf(text, problems);
    const answer = proseOf(fillPart(sources, 'answer')).replace(/\s+/g, ' ').toLowerCase();
    for (const term of listIn(text, 'terms'))
      if (!answer.includes(term.toLowerCase())) problems.push(`section "answer" lacks the required term "${term}"`);
    const pieces = [...new Set(text.parts.values())].flatMap(({ name, lines }) =>
      wordLists.has(name) ? [] : fillLines(lines, sources, problems),
    );
    if (language !== 'en') checkLabels(text, pieces, problems);
    for (const name of ['answer', 'trap'] as const) {
      const words = countWords(proseOf(fillPart(sources, name)));
      if (words > wordsMax[name])
        problems.push(`section "${name}" has ${words} words; expected at most ${wordsMax[name]}`);
    }
    const page = visibleWords(question, sources);
    if (page > wordsMax.page) problems.push(`the collapsed page has ${page} words; expected at most ${wordsMax.page}`);
    return problems.map((problem) => `${text.origin}: ${problem}`);
  });
  return [...found, ...differences(question.texts.en, question.texts.zh)];
}

function checkLabels(text: WrittenText, pieces: readonly Piece[], problems: string[]): void {
  const labels = labelsOf(text, problems);
  for (const piece of pieces) {
    if (piece.kind !== 'chart' && piece.kind !== 'table' && piece.kind !== 'diagram') continue;
    const missing =
      piece.kind === 'diagram'
        ? untranslatedIn(piece.diagram, labels)
        : missingLabels(piece.kind === 'chart' ? piece.chart : piece.table, labels);
    if (missing.length === 0) continue;
    const lines = missing.map((label) => `- ${label} = `).join('\n');
    const name = piece.kind === 'diagram' ? piece.name : `${piece.lab}/${piece.name}`;
    problems.push(`${piece.kind} ${name} has labels that are not translated in "## labels":\n${lines}`);
  }
}

function countBlocks(lines: readonly Line[], ...kinds: readonly string[]): number {
  return lines.filter(({ text }) => kinds.some((kind) => text.trim().startsWith(`{{${kind}:`))).length;
}

function* structureProblems(name: PartName, lines: readonly Line[]): Generator<string> {
  const groups = splitAtHeadings(lines).filter(({ heading }) => heading !== undefined);
  switch (name) {
    case 'answer':
    case 'trap':
      if (lines.some(({ text }) => text.includes('{{'))) yield 'must not contain a placeholder';
      return;
    case 'claims':
      for (const group of groups) if (isBlank(group.lines)) yield `has no explanation for "${group.heading!.text}"`;
      return;
    case 'break':
      if (countBlocks(lines, 'story', 'chart', 'table') === 0) yield 'needs a {{story:failure}}, a chart or a table';
      return;
    case 'code':
      yield* codeProblems(lines);
      return;
    case 'next':
      if (groups.length < FOLLOW_UPS.min || groups.length > FOLLOW_UPS.max)
        yield `has ${groups.length} follow-ups ("### …?"); expected ${FOLLOW_UPS.min} to ${FOLLOW_UPS.max}`;
      for (const group of groups) if (isBlank(group.lines)) yield `has no answer to "${group.heading!.text}"`;
      return;
    case 'cost': {
      const items = lines.filter(({ text }) => /^[-*]\s/.test(text)).length;
      if (items !== COST_ITEMS) yield `has ${items} list items; expected ${COST_ITEMS}`;
      if (countBlocks(lines, 'chart', 'table') > 1) yield 'may have only one {{chart:LAB/NAME}} or {{table:LAB/NAME}}';
    }
  }
}

/** The code is a bug and its fix, or Java examples under headings of their own, or both. */
function* codeProblems(lines: readonly Line[]): Generator<string> {
  const groups = splitAtHeadings(lines).filter(({ heading }) => heading !== undefined);
  const sides = ['before', 'after'].map((side) => ({
    side,
    group: groups.find(({ heading }) => heading!.text.toLowerCase() === side),
  }));
  const hasOnlyExamples = groups.length > 0 && sides.every(({ group }) => group === undefined);
  if (hasOnlyExamples && groups.every((group) => countBlocks(group.lines, 'java') > 0)) return;
  for (const { side, group } of sides) {
    if (group === undefined) yield `needs "### ${side}"`;
    else if (countBlocks(group.lines, 'code') === 0 || countBlocks(group.lines, 'java') === 0)
      yield `needs a {{code:LAB/NAME}} and a {{java:NAME}} under "### ${side}"`;
  }
}

/** Compares the placeholders, claims, follow-ups and `try` scenarios of a translation with those of the English text. */
function* differences(english: WrittenText, other: WrittenText): Generator<string> {
  for (const [one, two] of [
    [english, other],
    [other, english],
  ] as const) {
    const present = new Set(namesIn(two.source));
    for (const name of new Set(namesIn(one.source)))
      if (!present.has(name)) yield `${two.origin}: {{${name}}} is missing; ${one.origin} has it`;
  }
  const followUps = (text: WrittenText): number => splitAtHeadings(text.parts.get('next')?.lines ?? []).length;
  if (followUps(english) !== followUps(other))
    yield `${other.origin}: ${followUps(other)} follow-ups; ${english.origin} has ${followUps(english)}`;
  const claims = (text: WrittenText): string[] =>
    splitAtHeadings(text.parts.get('claims')?.lines ?? []).map(({ heading }) => heading?.text ?? '');
  const scenarios = (text: WrittenText): string[] => choicesOf(text).map(([id]) => id);
  for (const [name, entries] of Object.entries({ claims, try: scenarios })) {
    const [wanted, found] = [english, other].map((text) => entries(text).join(', '));
    if (wanted !== found) yield `${other.origin}: section "${name}" has ${found}; ${english.origin} has ${wanted}`;
  }
}
