/** What `mqlab lab run` prints about the scenarios that it did not run. */
import { wrap } from '@mqlab/core/cli/kit/wrap.ts';
import type { LabRunData } from '@mqlab/reports/run-data.ts';
import type { SkippedScenario } from '../kit/engine/jobs.ts';

/** One paragraph per reason. `hasCluster`: the user gave `--bootstrap-server`. */
export function skippedLines(
  { lab, verdicts }: Pick<LabRunData, 'lab' | 'verdicts'>,
  skipped: readonly SkippedScenario[],
  hasCluster: boolean,
): string[] {
  const lines = [...new Set(skipped.map(({ reason }) => reason))].map((reason) => {
    const ids = skipped.filter((each) => each.reason === reason).map(({ scenario }) => scenario);
    return wrap(`${lab}: skipped ${ids.join(', ')}. ${ids.length === 1 ? 'It' : 'Each'} ${reason}.`, '  ');
  });
  if (hasCluster && !verdicts.some(({ target }) => target === 'external')) {
    lines.push(`  ${lab}: no verdict comes from the external cluster.`);
  }
  return lines;
}
