/**
 * Keeps the reports of the user's sweeps and lab files, and lists them in the index and on the front page.
 *
 * Those commands take seconds and render no guide, so the list is a marked place that is filled in afterwards.
 */
import { createHash } from 'node:crypto';
import { rmdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { attempt } from '@mqlab/core/support/errors.ts';
import { escapeXml, markdownText } from './escape.ts';
import { readExisting } from './existing-files.ts';
import {
  isGeneratedFile,
  MARKDOWN_MARK,
  namesInDirectory,
  ownReportsPlace,
  removeGenerated,
  writeReportFiles,
} from './generated-files.ts';
import { type Language, languages } from './language/languages.ts';
import { reportWords } from './language/report-words.ts';
import { PAGES, reportPage } from './page/report-page.ts';

const DIRECTORIES = ['sweeps', 'my-labs', 'starters'] as const;
/** The prefix of a subdirectory with a report whose name a later one has taken. */
const EARLIER = 'earlier-';
const OWN_PAGES = `${PAGES}/own`;
const PLACE = new RegExp(`<!-- own-reports (${languages.join('|')}) -->[^]*?<!-- end -->`, 'g');

type OwnReport = { readonly path: string; readonly title: string; readonly markdown: string };

/** The text of a file that mqlab has generated. */
function generatedText(file: string): string | undefined {
  if (!isGeneratedFile(file)) return undefined;
  const { bytes, isWhole } = readExisting(file);
  return isWhole ? String(bytes) : undefined;
}

/** The arguments of the `lab run` that wrote a report. They distinguish reports with the same title. */
function argumentsIn(markdown: string): string {
  return /^`* ?(?:npx )?mqlab lab run (?!.* --replay )(.*?) ?`*$/m.exec(markdown)?.[1] ?? '';
}

/** Where a report moves to. Each sweep has its own directory, and so does each lab file. */
function earlierDirectory(path: string, markdown: string): string {
  const all = argumentsIn(markdown).replace(/^\.\//, '');
  const subject = path.startsWith('sweeps/') ? all : all.split(' --')[0]!;
  return `${posix.dirname(path)}/${EARLIER}${createHash('sha256').update(subject).digest('hex').slice(0, 8)}`;
}

/** The charts that a report shows, and its CSV file, by name. */
function attachmentsOf(outDir: string, path: string, markdown: string): [name: string, text: string][] {
  const directory = join(outDir, posix.dirname(path));
  const isAttached = (name: string): boolean =>
    name === `${posix.basename(path, '.md')}.csv` ||
    [`](${encodeURIComponent(name)})`, `](<${encodeURIComponent(name)}>)`].some((link) => markdown.includes(link));
  return namesInDirectory(directory).flatMap((name) => {
    const text = isAttached(name) ? generatedText(join(directory, name)) : undefined;
    return text === undefined ? [] : [[name, text]];
  });
}

/**
 * Writes the files of a sweep or a lab file, and lists them. A name always holds the latest report, so that scripts
 * can rely on it. If it held that of another sweep or file, that one moves to a subdirectory.
 *
 * @throws OutputError
 */
export function writeOwnReport(outDir: string, files: ReadonlyMap<string, string>): void {
  const [path, markdown] = [...files].find(([each]) => each.endsWith('.md'))!;
  const name = posix.basename(path);
  const before = generatedText(join(outDir, path)) ?? markdown;
  const [from, to] = [earlierDirectory(path, markdown), earlierDirectory(path, before)];
  const moved = from === to ? [] : [[name, before] as const, ...attachmentsOf(outDir, path, before)];
  writeReportFiles(outDir, new Map([...moved.map(([each, text]) => [`${to}/${each}`, text] as const), ...files]));
  // A repeated sweep replaces its earlier report.
  removeGenerated(join(outDir, from), (each) => files.has(`${posix.dirname(path)}/${each}`));
  attempt(() => rmdirSync(join(outDir, from)));
  listOwnReports(outDir);
}

function reportsIn(outDir: string, directory: string): OwnReport[] {
  return namesInDirectory(join(outDir, directory)).flatMap((name) => {
    const path = `${directory}/${name}`;
    if (!name.endsWith('.md')) return name.startsWith(EARLIER) ? reportsIn(outDir, path) : [];
    const markdown = generatedText(join(outDir, path)) ?? '';
    const heading = /^# (.+)/.exec(markdown)?.[1];
    return heading === undefined ? [] : { path, title: markdownSource(heading), markdown };
  });
}

/** Reverses `markdownText`. */
function markdownSource(escaped: string): string {
  return escaped.replace(/\\(.)/g, '$1').replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');
}

function hrefOf(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/').replaceAll('(', '%28').replaceAll(')', '%29');
}

const pagePath = ({ path }: OwnReport): string => `${OWN_PAGES}/${path.replaceAll('/', '.').replace(/md$/, 'html')}`;
const noteOf = ({ path, markdown }: OwnReport): string => argumentsIn(markdown) || path;

function pageOf(outDir: string, report: OwnReport): string {
  const { path, markdown } = report;
  return reportPage(pagePath(report), {
    id: 'report',
    markdown: markdown.replace(MARKDOWN_MARK, ''),
    language: path.endsWith('.zh.md') ? 'zh' : 'en',
    charts: new Map(attachmentsOf(outDir, path, markdown).map(([name, text]) => [encodeURIComponent(name), text])),
  });
}

function markdownList(reports: readonly OwnReport[], heading: string): string {
  const item = (report: OwnReport): string =>
    `- [${markdownText(report.title)}](${hrefOf(report.path)}) ${markdownText(noteOf(report))}`;
  return `\n\n## ${heading}\n\n${reports.map(item).join('\n')}\n\n`;
}

function htmlList(reports: readonly OwnReport[], heading: string): string {
  const item = (report: OwnReport): string =>
    `<li><a href="${escapeXml(hrefOf(pagePath(report)))}">${escapeXml(report.title)}</a> <span class="note">${escapeXml(noteOf(report))}</span></li>`;
  return `<h2>${escapeXml(heading)}</h2><ul>${reports.map(item).join('')}</ul>`;
}

/** Updates the indexes that mqlab has generated in a report directory. The guide gets a page for each report. */
export function listOwnReports(outDir: string): void {
  const reports = DIRECTORIES.flatMap((directory) => reportsIn(outDir, directory));
  removeGenerated(
    join(outDir, OWN_PAGES),
    (name) => !reports.some((each) => pagePath(each) === `${OWN_PAGES}/${name}`),
  );
  if (reports.length === 0) return;
  const files = new Map<string, string>();
  for (const name of ['index.html', 'index.md', ...languages.map((language) => `index.${language}.md`)]) {
    const text = generatedText(join(outDir, name));
    if (text === undefined) continue;
    const isPage = name === 'index.html';
    if (isPage) for (const report of reports) files.set(pagePath(report), pageOf(outDir, report));
    const filled = text.replace(PLACE, (_, language: Language) =>
      ownReportsPlace(language, (isPage ? htmlList : markdownList)(reports, reportWords[language].ownReports)),
    );
    if (filled !== text) files.set(name, filled);
  }
  writeReportFiles(outDir, files);
}
