import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ruled } from '@mqlab/core/cli/kit/flags.ts';
import { onNpxEnd } from '@mqlab/core/cli/kit/npx-end.ts';
import { oneOf, wholeNumber } from '@mqlab/core/support/usage-error.ts';
import { REPORTS_OUT } from '@mqlab/reports/output-directory.ts';
import { Command } from 'commander';
import { checkReportDirectory, writeReports } from './write-reports.ts';

/**
 * `mqlab report build` and `mqlab report serve`. The command is in `labs` because the page embeds the broker, which
 * `reports` does not depend on.
 */
export function reportCommand(): Command {
  const report = new Command('report').description('Build or serve the study guide and the lab reports');
  report
    .command('build')
    .description('Write the study guide as a static site, with the reports of any runs in DIR/data')
    .option('--out <dir>', 'The report directory', REPORTS_OUT)
    .option('--lang <language>', 'The language of the page and of the files named NAME.md: en or zh', 'en')
    .action(async ({ out, lang }: { out: string; lang: string }) => {
      const language = oneOf('--lang', lang, ['en', 'zh']);
      await checkReportDirectory(out, []);
      const onProblem = (problem: string): void => console.error(problem);
      const files = await writeReports(out, { runs: [], language, onProblem });
      console.log(`Wrote ${files.length} files. Open ${join(out, 'index.html')}`);
    });
  report
    .command('serve')
    .description('Serve the report directory on 127.0.0.1. Builds the study guide if it is missing')
    .option('--out <dir>', 'The report directory', REPORTS_OUT)
    .option('--port <n>', 'The HTTP port, or 0 for any free port', '8080')
    .option('--lang <language>', 'Rebuild the page in this language first: en or zh')
    .action(async ({ out, port, lang }: { out: string; port: string; lang?: string }) => {
      const language = lang === undefined ? undefined : oneOf('--lang', lang, ['en', 'zh']);
      const portNumber = wholeNumber('--port', port, 0, 65_535);
      const { serveReports } = await import('@mqlab/reports/serve.ts');
      if (language !== undefined || !existsSync(join(out, 'index.html'))) {
        await checkReportDirectory(out, []);
        console.error(language === 'zh' ? '正在生成学习指南……' : 'Building the study guide…');
        await writeReports(out, { runs: [], language });
      }
      const server = await serveReports({ directory: out, port: portNumber });
      console.log(`ready ${server.url}`);
      const stop = (): void => void server.close().then(() => process.exit(0));
      process.once('SIGINT', stop);
      process.once('SIGTERM', stop);
      onNpxEnd(() => process.exit(0));
    });
  for (const each of report.commands) ruled(each);
  return report;
}
