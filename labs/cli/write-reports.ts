/** Writes the reports of a folder anew: the study page with its questions and its brokers, whoever has run something. */
import { join } from 'node:path';
import type { RunData } from '@mqlab/reports/run-data.ts';

type Options = {
  /** What has just run; besides it stands what the folder has. */
  readonly runs?: readonly RunData[];
  readonly language?: string;
  /** Is told what a text asks for and the runs do not have, and why a page has no brokers. */
  readonly onProblem?: (problem: string) => void;
};

/** Fails before a long run if its report would replace a file of the user's. `reports`: the names of labs. */
export async function checkReportDirectory(out: string, reports: readonly string[]): Promise<void> {
  const { checkReportPaths } = await import('@mqlab/reports/generated-files.ts');
  const ofReports = reports.flatMap((name) => [`${name}.md`, `data/${name}.json`]);
  checkReportPaths(out, ['index.html', 'index.md', 'claims.md', 'terms.md', ...ofReports]);
}

/** Returns the paths written, relative to `out`. */
export async function writeReports(out: string, { onProblem, ...options }: Options = {}): Promise<string[]> {
  const { buildReports, loadQuestions } = await import('@mqlab/reports/index.ts');
  const { enginePack } = await import('../playground/engine/engine.ts');
  return buildReports({
    ...options,
    runDataDir: join(out, 'data'),
    outDir: out,
    questions: loadQuestions(),
    engine: await enginePack(onProblem ?? ((problem) => console.error(problem))),
    ...(onProblem === undefined ? {} : { onProblem }),
  });
}
