/** The summary that `mqlab lab run` prints after several labs. Pure. */
import { table } from '@mqlab/core/cli/kit/table.ts';
import type { LabRunData, VerdictRow } from '@mqlab/reports/run-data.ts';
import { EXIT_AS_EXPECTED, EXIT_DIFFERS, exitCodeOf } from '../kit/verdict.ts';
import { type Section, sectionOf } from './lab-result.ts';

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
): string {
  const rows = runs.map(({ lab, verdicts }) => {
    const count = (...sections: Section[]): number =>
      verdicts.filter((row) => sections.includes(sectionOf(row))).length;
    const skips = skipped.get(lab) ?? 0;
    const result = resultOf(verdicts) + (skips > 0 ? ` (${skips} skipped)` : '');
    return [lab, count('reproduced'), count('held', 'legal'), count('measured'), result];
  });
  const errors = failed.map((lab) => [lab, null, null, null, 'ERROR']);
  const hasMore = runs.some(({ lab, verdicts }) => skipped.has(lab) || exitCodeOf(verdicts) !== EXIT_AS_EXPECTED);
  const hint = hasMore ? '\n\nFor details, run one lab or add --verbose.' : '';
  return table(['LAB', 'REPRODUCED', 'HELD', 'MEASURED', 'RESULT'], [...rows, ...errors]) + hint;
}

function resultOf(rows: readonly VerdictRow[]): string {
  if (rows.length === 0) return 'nothing ran';
  const parts = (['unexpected', 'inconclusive'] as const).flatMap((section) => {
    const count = rows.filter((row) => sectionOf(row) === section).length;
    return count === 0 ? [] : `${count} ${section.toUpperCase()}`;
  });
  return parts.join(', ') || 'as expected';
}

export function totalLine(rows: readonly VerdictRow[], seconds: number): string {
  if (rows.length === 0) return 'No verdicts: no scenario ran.';
  const code = exitCodeOf(rows);
  const problem = code === EXIT_DIFFERS ? 'unexpected' : 'inconclusive';
  const outcome = code === EXIT_AS_EXPECTED ? 'all as expected' : `at least one is ${problem}`;
  return `${rows.length} ${rows.length === 1 ? 'verdict' : 'verdicts'} in ${seconds.toFixed(0)} s: ${outcome}.`;
}
