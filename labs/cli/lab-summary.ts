/** The summary that `mqlab lab run` prints after several labs. Pure. */
import { table } from '@mqlab/core/cli/kit/table.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import type { LabRunData, VerdictRow } from '@mqlab/reports/run-data.ts';
import { EXIT_AS_EXPECTED, EXIT_DIFFERS, exitCodeOf } from '../kit/verdict.ts';
import { type Section, sectionOf } from './lab-result.ts';
import { LAB_WORDS } from './lab-words.ts';

/**
 * One row per lab. The columns count verdicts, so they add up to the total.
 *
 * @param failed Labs that ended with an error.
 * @param skipped The number of skipped scenarios by lab.
 */
export function summaryTable(
  runs: readonly LabRunData[],
  failed: readonly string[],
  skipped: ReadonlyMap<string, number>,
  language: Language = 'en',
): string {
  const words = LAB_WORDS[language];
  const rows = runs.map(({ lab, verdicts }) => {
    const count = (...sections: Section[]): number =>
      verdicts.filter((row) => sections.includes(sectionOf(row))).length;
    const skips = (skipped.get(lab) ?? 0) + count('skipped');
    const result = resultOf(verdicts, language) + (skips > 0 ? words.skips(skips) : '');
    return [lab, count('reproduced'), count('held', 'legal'), count('measured'), result];
  });
  const errors = failed.map((lab) => [lab, null, null, null, words.error]);
  const hasMore = runs.some(({ lab, verdicts }) => skipped.has(lab) || exitCodeOf(verdicts) !== EXIT_AS_EXPECTED);
  const hint = hasMore ? `\n\n${words.details}` : '';
  return table(words.columns, [...rows, ...errors]) + hint;
}

export function resultOf(rows: readonly VerdictRow[], language: Language): string {
  const words = LAB_WORDS[language];
  if (rows.length === 0) return words.nothingRan;
  const parts = (['unexpected', 'inconclusive'] as const).flatMap((section) => {
    const count = rows.filter((row) => sectionOf(row) === section).length;
    return count === 0 ? [] : `${count} ${words.headings[section]}`;
  });
  return parts.join(', ') || words.asExpected;
}

/** @param failedLabs The number of labs that ended with an error, and so have no verdicts. */
export function totalLine(
  rows: readonly VerdictRow[],
  seconds: number,
  language: Language = 'en',
  failedLabs = 0,
): string {
  const words = LAB_WORDS[language];
  if (rows.length === 0) return words.noVerdicts;
  const code = exitCodeOf(rows);
  const problem = code === EXIT_DIFFERS ? 'unexpected' : 'inconclusive';
  const outcome =
    failedLabs > 0 ? words.incomplete(failedLabs) : words.outcomes[code === EXIT_AS_EXPECTED ? 'expected' : problem];
  const skips = rows.filter((row) => sectionOf(row) === 'skipped').length;
  return words.total(rows.length - skips, seconds.toFixed(0), outcome) + (skips > 0 ? words.notMeasured(skips) : '');
}
