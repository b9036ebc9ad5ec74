/**
 * Writes a report directory, including the study guide and the browser engine. Every command that writes reports uses
 * this.
 */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ReportWriter } from '@mqlab/bench/cli/report-writer.ts';
import { languages } from '@mqlab/reports/language/languages.ts';
import type { RunData } from '@mqlab/reports/run-data.ts';

const SAVED_PLOTS = fileURLToPath(new URL('../../node_modules/.cache/mqlab-plots.json', import.meta.url));

type Options = {
  /** New runs. They are merged with the run data already in the directory. */
  readonly runs?: readonly RunData[];
  readonly language?: string;
  /** Receives problems in the questions, and the reason if the browser engine cannot be built. */
  readonly onProblem?: (problem: string) => void;
};

/** Fails before a long run if its report cannot be written. `reports` holds the names of labs or benchmarks. */
export async function checkReportDirectory(out: string, reports: readonly string[]): Promise<void> {
  const { checkReportPaths } = await import('@mqlab/reports/generated-files.ts');
  const { EDITOR_FILE } = await import('@mqlab/reports/page/editor-html.ts');
  const { evidenceFile, reportFile } = await import('@mqlab/reports/markdown-blocks.ts');
  const ofReports = reports.flatMap((name) => [
    ...languages.flatMap((language) => [reportFile(name, language), evidenceFile(name, language)]),
    `data/${name}.json`,
  ]);
  checkReportPaths(out, [
    'index.html',
    EDITOR_FILE,
    'index.md',
    'claims.md',
    'terms.md',
    'study-guide.md',
    ...ofReports,
  ]);
}

export const openReport: ReportWriter = async (out, report) => {
  await checkReportDirectory(out, [report]);
  return (run) => writeReports(out, { runs: [run] });
};

/** Returns the paths written, relative to `out`. */
export async function writeReports(out: string, { onProblem, ...options }: Options = {}): Promise<string[]> {
  const { buildReports } = await import('@mqlab/reports/build.ts');
  const { loadQuestions } = await import('@mqlab/reports/study/load-questions.ts');
  const { editorScript, enginePack } = await import('../study/playground/engine/engine.ts');
  const { withSavedPlots } = await import('@mqlab/reports/charts/plot-cache.ts');
  const report = onProblem ?? ((problem: string): void => console.error(problem));
  const [engine, editor] = await Promise.all([enginePack(report), editorScript(report)]);
  const build = {
    ...options,
    runDataDir: join(out, 'data'),
    outDir: out,
    questions: loadQuestions(),
    engine,
    editor,
    ...(onProblem === undefined ? {} : { onProblem }),
  };
  return withSavedPlots(SAVED_PLOTS, () => buildReports(build));
}
