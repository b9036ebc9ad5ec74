/**
 * Serves the study guide that warnings link to. It uses the page in the report directory, or renders one from the
 * recorded runs.
 *
 * The guide is served from a separate origin, because it runs inline scripts that must not reach the console's API.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { readUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { renderReports } from '@mqlab/reports/build.ts';
import { writeReportFiles } from '@mqlab/reports/generated-files.ts';
import { type ReportServer, serveReports } from '@mqlab/reports/serve.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';

const PAGE = 'index.html';
/** Present only in a page that includes the questions. */
const QUESTION = 'id="piled-up"';

export class Study {
  readonly #reports: string;
  #made: string | null = null;
  #server: Promise<ReportServer> | null = null;

  /** @param reports The report directory. It does not have to exist. */
  constructor(reports: string) {
    this.#reports = reports;
  }

  async addressOf(question: string): Promise<string> {
    this.#server ??= serveReports({ directory: this.#directory() });
    return `${(await this.#server).url}#${encodeURIComponent(question)}`;
  }

  #directory(): string {
    const page = join(this.#reports, PAGE);
    if (existsSync(page) && readUserFile(page, 'binary').includes(QUESTION)) return this.#reports;
    const directory = scratchDirectory('study');
    this.#made = directory;
    writeReportFiles(directory, renderReports([], { questions: loadQuestions() }));
    return directory;
  }

  async close(): Promise<void> {
    await (await this.#server)?.close();
    if (this.#made !== null) removeScratch(this.#made);
  }
}
