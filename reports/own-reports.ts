/**
 * Lists the reports of the user's sweeps and lab files in the index and on the front page.
 *
 * Those commands take seconds and render no guide, so the list is a marked place that is filled in afterwards.
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { escapeXml, markdownCode, markdownText } from './escape.ts';
import { readExisting } from './existing-files.ts';
import { isGeneratedFile, writeReportFiles } from './generated-files.ts';
import { type Language, languages } from './language/languages.ts';
import { reportWords } from './language/report-words.ts';

const DIRECTORIES = ['sweeps', 'my-labs', 'starters'] as const;
const PLACE = new RegExp(`<!-- own-reports (${languages.join('|')}) -->[^]*?<!-- end -->`, 'g');

type OwnReport = { readonly path: string; readonly href: string; readonly title: string };

/** The place of the list in a Markdown or HTML file. */
export function ownReportsPlace(language: Language, list = ''): string {
  return `<!-- own-reports ${language} -->${list}<!-- end -->`;
}

/** The text of a Markdown file or page that mqlab has generated. */
function generatedText(file: string): string | undefined {
  if (!isGeneratedFile(file)) return undefined;
  const { bytes, isWhole } = readExisting(file);
  return isWhole ? String(bytes) : undefined;
}

function reportsIn(outDir: string, directory: string): OwnReport[] {
  if (statSync(join(outDir, directory), { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  const names = readdirSync(join(outDir, directory)).filter((name) => name.endsWith('.md'));
  return names.sort().flatMap((name) => {
    const heading = /^# (.+)/.exec(generatedText(join(outDir, directory, name)) ?? '')?.[1];
    if (heading === undefined) return [];
    const href = `${directory}/${encodeURIComponent(name).replaceAll('(', '%28').replaceAll(')', '%29')}`;
    return { path: `${directory}/${name}`, href, title: markdownSource(heading) };
  });
}

/** Reverses `markdownText`. */
function markdownSource(escaped: string): string {
  return escaped.replace(/\\(.)/g, '$1').replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');
}

function markdownList(reports: readonly OwnReport[], heading: string): string {
  const items = reports.map(({ path, href, title }) => `- [${markdownText(title)}](${href}) ${markdownCode(path)}`);
  return `\n\n## ${heading}\n\n${items.join('\n')}\n\n`;
}

function htmlList(reports: readonly OwnReport[], heading: string): string {
  const item = ({ path, href, title }: OwnReport): string =>
    `<li><a href="${escapeXml(href)}">${escapeXml(title)}</a> <span class="note">${escapeXml(path)}</span></li>`;
  return `<h2>${escapeXml(heading)}</h2><ul>${reports.map(item).join('')}</ul>`;
}

/** Updates the indexes that mqlab has generated in a report directory, if there are any. */
export function listOwnReports(outDir: string): void {
  const reports = DIRECTORIES.flatMap((directory) => reportsIn(outDir, directory));
  if (reports.length === 0) return;
  for (const name of ['index.html', 'index.md', ...languages.map((language) => `index.${language}.md`)]) {
    const text = generatedText(join(outDir, name));
    const list = name.endsWith('.md') ? markdownList : htmlList;
    const filled = text?.replace(PLACE, (_, language: Language) =>
      ownReportsPlace(language, list(reports, reportWords[language].ownReports)),
    );
    if (filled !== undefined && filled !== text) writeReportFiles(outDir, new Map([[name, filled]]));
  }
}
