/**
 * What `mqlab lab run` prints for one lab.
 *
 * Results are grouped by outcome. A scenario that ran with several clients and targets takes one line.
 */

import { wrap } from '@mqlab/core/support/wrap.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { wordsOf } from '@mqlab/reports/language/words.ts';
import { isSkippedScenario, type LabRunData, type VerdictRow } from '@mqlab/reports/run-data.ts';
import { anomalyText } from '@mqlab/reports/scenario-results.ts';
import { translatedRun } from '@mqlab/reports/study/labels.ts';
import { LAB_WORDS } from './lab-words.ts';

const COLUMNS = 80;

export type Section = keyof typeof LAB_WORDS.en.headings;

export function sectionOf(row: VerdictRow): Section {
  const { verdict, expected, measurement } = row;
  if (verdict !== expected) return verdict === 'inconclusive' ? 'inconclusive' : 'unexpected';
  if (measurement !== undefined) return isSkippedScenario(row) ? 'skipped' : 'measured';
  if (verdict === 'violated') return 'reproduced';
  return verdict === 'holds' ? 'held' : verdict === 'legal anomaly' ? 'legal' : 'measured';
}

/** Wraps text for the terminal. Each line starts with `indent`. */
export function paragraph(text: string, indent = ''): string {
  return wrap(text, indent, COLUMNS);
}

export function labResult(run: LabRunData, language: Language = 'en'): string {
  const subject = language === 'en' ? run.question : translatedRun(run, language).title;
  return [paragraph(wordsOf(language).labeled(run.lab, subject)), ...sections(run, language)].join('\n\n');
}

/** One block of lines for each heading that has results. */
export function sections(original: LabRunData, language: Language = 'en'): string[] {
  const run = translatedRun(original, language);
  const claims = new Map(run.claims.map(({ id, text }) => [id, text]));
  const titleOf = (row: VerdictRow): string => row.scenario ?? claims.get(row.claim) ?? row.claim;
  const keyOf = (row: VerdictRow): string =>
    row.measurement === undefined
      ? `${row.variant} ${row.verdict} ${titleOf(row)}`
      : measurementText(row, titleOf(row), language);
  return Object.entries(LAB_WORDS[language].headings).flatMap(([section, heading]) => {
    const rows = run.verdicts.filter((row) => sectionOf(row) === section);
    const lines = [...Map.groupBy(rows, keyOf)].map(([key, same]) => {
      const text = same[0]!.measurement === undefined ? scenarioText(same, titleOf(same[0]!), language) : key;
      return `  - ${paragraph(text, '    ').trimStart()}`;
    });
    return lines.length === 0 ? [] : [heading, ...lines].join('\n');
  });
}

/** The claim and its verdict. Anything but the expected verdict is followed by the measured values or the reason. */
function measurementText(row: VerdictRow, title: string, language: Language): string {
  const words = LAB_WORDS[language];
  const { claim, measurement } = row;
  const { outcome, expected, detail } = measurement!;
  if (isSkippedScenario(row)) return row.target === 'external' ? `${title}: ${detail}` : words.skippedScenario(title);
  if (outcome === 'skipped') return words.skippedClaim(claim, title, detail);
  const text = words.measured(claim, title, measurement!);
  return outcome === 'as expected' ? text : `${text} ${words.differs(expected, detail)}`;
}

function scenarioText(rows: readonly VerdictRow[], title: string, language: Language): string {
  const words = LAB_WORDS[language];
  const distinct = (items: readonly string[]): string => wordsOf(language).list([...new Set(items)]);
  const { verdict, expected } = rows[0]!;
  const names = rows.flatMap((row) => row.findings ?? []);
  const findings = distinct(names.map((name) => anomalyText(name, language)));
  const runs = words.runs(Math.max(...rows.map((row) => row.runs)));
  if (verdict === 'violated') {
    return `${title} → ${findings || words.violated}${verdict === expected ? '' : words.expectedNoViolation}`;
  }
  if (verdict === expected) return words.held(title, runs);
  if (verdict === 'inconclusive') {
    const missed = rows.flatMap((row) => row.exercised).filter(({ reached }) => reached === 0);
    return words.held(title, runs) + words.undecided(distinct(missed.map(({ goal }) => goal)));
  }
  return `${title} → ${words.otherVerdict(verdict, runs, expected)}`;
}

const TRAP = /^\*\*(Trap:|易错点：)\*\*( .+)$/m;
const ANSWER = /^#+ The 30-second answer\s+([\s\S]*?)\n\s*(?:\*\*Verdicts|#|>)/m;
const SENTENCE = /[^.!?]+(?:[.!?](?![\s)*_"]|$)[^.!?]*)*[.!?][)*_"]*/g;

/**
 * Returns the trap that a report quotes from its question. For a report with a text template, returns two sentences of
 * its short answer: the first one, and the one with the most bold text.
 */
export function lessonOf(page: string): string | null {
  const trap = TRAP.exec(page);
  if (trap !== null) return `${trap[1]}${trap[2]!.replaceAll('`', '')}`;
  const answer = ANSWER.exec(page)?.[1]?.replace(/\s+/g, ' ').trim();
  if (answer === undefined) return null;
  const sentences = (answer.match(SENTENCE) ?? [answer]).map((each) => each.trim());
  const [first, ...rest] = sentences;
  const second = rest.toSorted((a, b) => boldIn(b) - boldIn(a))[0];
  return [first, second]
    .filter((each) => each !== undefined)
    .join(' ')
    .replace(/ \(\*\*\w+\*\*\)/g, '')
    .replace(/\*\*|`|(?<![A-Za-z0-9])_|_(?![A-Za-z0-9])|\\/g, '');
}

/** The length of the longest bold part, ignoring verdicts. */
function boldIn(sentence: string): number {
  const parts = sentence.replace(/\(\*\*\w+\*\*/g, '').matchAll(/\*\*(.+?)\*\*/g);
  return Math.max(0, ...[...parts].map((part) => part[1]!.length));
}
