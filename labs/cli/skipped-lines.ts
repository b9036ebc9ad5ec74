/** What `mqlab lab run` prints about the scenarios that it did not run. */
import { wrap } from '@mqlab/core/support/wrap.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import type { LabRunData } from '@mqlab/reports/run-data.ts';
import type { SkippedScenario } from '../kit/engine/jobs.ts';
import { LAB_WORDS } from './lab-words.ts';

/** One paragraph per reason. `hasCluster`: the user gave `--bootstrap-server`. */
export function skippedLines(
  { lab, verdicts }: Pick<LabRunData, 'lab' | 'verdicts'>,
  skipped: readonly SkippedScenario[],
  hasCluster: boolean,
  language: Language,
): string[] {
  const words = LAB_WORDS[language];
  const lines = [...Map.groupBy(skipped, ({ reason }) => reason).values()].map((same) => {
    const ids = same.map(({ scenario }) => scenario);
    return wrap(words.skipped(lab, ids, same[0]!), '  ');
  });
  if (hasCluster && !verdicts.some(({ target }) => target === 'external')) {
    lines.push(words.noneExternal(lab));
  }
  return lines;
}
