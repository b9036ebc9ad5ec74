/** What `mqlab lab run --brief` prints for a lab: its finding, and one line of numbers from each source. */

import { padded, wrapped } from '@mqlab/core/support/wrap.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { reportWords } from '@mqlab/reports/language/report-words.ts';
import { wordsOf } from '@mqlab/reports/language/words.ts';
import type { LabRunData } from '@mqlab/reports/run-data.ts';
import { type Section, sectionOf } from './lab-result.ts';
import { resultOf } from './lab-summary.ts';
import { LAB_WORDS } from './lab-words.ts';

const COLUMNS = 100;
const SOURCE_COLUMNS = 18;

export function labBrief(run: LabRunData, language: Language): string {
  const heading = wordsOf(language).labeled(run.lab, headlineOf(run, language));
  const results = (run.summary?.[language].results ?? []).flatMap(({ source, text }) =>
    wrapped(text, COLUMNS - SOURCE_COLUMNS).map(
      (line, at) => padded(at === 0 ? `  ${source}` : '', SOURCE_COLUMNS) + line,
    ),
  );
  return [...wrapped(heading, COLUMNS), ...results].join('\n').replaceAll('\u00a0', ' ');
}

/** A lab without a summary has the counts of its verdicts. */
function headlineOf({ verdicts, summary }: LabRunData, language: Language): string {
  const words = LAB_WORDS[language];
  const count = (...sections: Section[]): number => verdicts.filter((row) => sections.includes(sectionOf(row))).length;
  if (count('unexpected', 'inconclusive') > 0) return words.seeReport(resultOf(verdicts, language));
  if (summary !== undefined) return summary[language].headline ?? reportWords[language].noFinding;
  return words.counts(count('reproduced'), count('held', 'legal'), count('measured'));
}
