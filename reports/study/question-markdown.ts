/**
 * Renders a question as a Markdown file. It collapses the same sections as the HTML page, so `visibleWords` applies to
 * both.
 */

import { drawDiagram, translatedDiagram } from '../charts/diagram.ts';
import { drawChart } from '../charts/draw.ts';
import { escapeXml, markdownText } from '../escape.ts';
import { reportWords } from '../language/report-words.ts';
import { type Words, wordsOf } from '../language/words.ts';
import { chartPath } from '../markdown-blocks.ts';
import { type Piece, pieceMarkdown } from '../placeholders.ts';
import { chartWithSystems, tableWithSystems } from '../systems.ts';
import { type PartName, splitAtHeadings } from '../template.ts';
import { commonClaimsOf } from './common-claims.ts';
import { countWords } from './count-words.ts';
import { courseInvitationMarkdown } from './course-markdown.ts';
import { exerciseLinksOf } from './exercise.ts';
import { exerciseMarkdownLink } from './exercise-markdown.ts';
import { codeSides, fillLines, fillPart, labLink, partLines, referencesOf, type Sources } from './fill.ts';
import { labelled, labelsOf } from './labels.ts';
import { labsOf, listIn, type Question } from './load-questions.ts';
import { recordedOn, standInOf } from './recorded.ts';

/** Lines that a Markdown file has in place of the page's quiz and buttons. They do not count as visible words. */
type Extras = { readonly hasTerms?: boolean; readonly playLink?: string };

/** A translated image is a separate file, with the language in its name. */
function translated(original: Piece, { question, language, runs }: Sources): Piece {
  // The report of a local run has a chart of the same name as the recorded one that stands in for it.
  const isStandIn = original.kind === 'chart' && standInOf(runs.get(original.lab)) !== undefined;
  const piece = isStandIn ? { ...original, name: `${original.name}.recorded` } : original;
  const labels = labelsOf(question.texts[language]);
  if (piece.kind === 'table') return { ...piece, table: tableWithSystems(labelled(piece.table, labels), language) };
  if (piece.kind === 'chart' && language === 'en') return { ...piece, chart: chartWithSystems(piece.chart, language) };
  if (language === 'en' || (piece.kind !== 'chart' && piece.kind !== 'diagram')) return piece;
  const name = `${piece.name}.${language}`;
  return piece.kind === 'chart'
    ? { ...piece, name, chart: chartWithSystems({ ...labelled(piece.chart, labels), source: '' }, language) }
    : { ...piece, name, diagram: translatedDiagram(piece.diagram, labels) };
}

/** The SVG files that a question's Markdown shows, by path. They include the charts of recorded runs. */
export function imagesOf(sources: Sources): [path: string, svg: string][] {
  const names = [...sources.question.texts[sources.language].parts.keys()];
  return names
    .flatMap((name) => fillPart(sources, name))
    .map((piece) => translated(piece, sources))
    .flatMap((piece): [string, string][] => {
      if (piece.kind === 'diagram') return [[chartPath('diagram', piece.name), drawDiagram(piece.diagram)]];
      if (piece.kind !== 'chart') return [];
      const id = `${piece.lab}-${piece.name}`.replace(/[^\w-]/g, '-');
      return [[chartPath(piece.lab, piece.name), drawChart(id, piece.chart)]];
    });
}

export function questionMarkdown(
  question: Question,
  sources: Sources,
  { hasTerms, playLink = '' }: Extras = {},
): string {
  const { language } = sources;
  const text = question.texts[language];
  const words = wordsOf(language);
  const render = (piece: Piece): string =>
    pieceMarkdown(translated(piece, sources)) + (piece.kind === 'story' ? `\n\n*${words.storySystem}*` : '');
  const part = (name: PartName): string[] => fillPart(sources, name).map(render);
  const section = (name: keyof Words['headings'], body = part(name)): string[] =>
    body.length === 0 ? [] : [`## ${words.headings[name]}`, ...body];
  const fix = fillPart(sources, 'fix').map((piece) =>
    piece.kind === 'story' ? collapsed(words.watchFix, render(piece)) : render(piece),
  );
  const code = codeSides(sources).flatMap(({ title, pieces, java }) => [
    ...(title === undefined ? [] : [`### ${title}`]),
    ...(java.length === 0 ? pieces : java).map(render),
    java.length === 0 || pieces.length === 0 ? '' : collapsed(words.typescript, pieces.map(render).join('\n\n')),
  ]);
  const followUps = splitAtHeadings(partLines(sources, 'next')).map(({ heading, lines }) => {
    const answer = fillLines(lines, sources).map(render).join('\n\n');
    return heading === undefined
      ? answer
      : collapsed(escapeXml(heading.text).replace(/`([^`]+)`/g, '<code>$1</code>'), answer);
  });
  const claims = commonClaimsOf(sources).flatMap(({ quote, explanation, testedOn }) => [
    `> ${quote}`,
    testedOn === undefined ? explanation : `${explanation} *${markdownText(testedOn)}*`,
  ]);
  const labs = labsOf(question).map((lab) => {
    const link = labLink(lab, sources);
    const recording = standInOf(sources.runs.get(lab));
    if (recording !== undefined)
      return `- \`${lab}\` (${markdownText(recordedOn(recording, language))}) · ${link.replace(lab, reportWords[language].latestRun)}`;
    return `- ${link.startsWith('[') ? link : words.runForReport(lab)}`;
  });
  const blocks = [
    `# ${text.title}`,
    ...part('answer'),
    hasTerms ? words.labeled(`**${words.keyTerms}**`, words.list(listIn(text, 'terms').map(markdownText))) : '',
    `**${words.trap}** ${part('trap').join(' ')}`,
    question.hasCourse ? courseInvitationMarkdown(sources.language) : '',
    ...part('diagram'),
    text.parts.has('diagram') ? playLink : '',
    ...section('claims', claims),
    ...section('break'),
    ...section('fix', fix),
    text.parts.has('diagram') ? '' : playLink,
    ...section('code', code),
    ...exerciseLinksOf(question, sources.language).map(({ name, label }) => `**${exerciseMarkdownLink(name, label)}**`),
    ...section('next', followUps),
    collapsed(`<b>${words.headings.depth}</b>`, part('depth').join('\n\n')),
    ...section('cost'),
    referencesOf(question) === '' ? '' : collapsed(words.headings.sources, referencesOf(question)),
    collapsed(words.headings.evidence, [...part('evidence'), labs.join('\n')].join('\n\n')),
  ];
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}

/** Counts the words that are visible before the reader expands anything. */
export function visibleWords(question: Question, sources: Sources): number {
  const visible = questionMarkdown(question, sources)
    .replace(/<details>\s*<summary>([\s\S]*?)<\/summary>[\s\S]*?<\/details>/g, '$1')
    .replace(/```mermaid[\s\S]*?```/g, '')
    .replace(/!\[([^\]]*)\]\([^)]*\)/g, '')
    .replace(/\]\([^)]*\)/g, ']');
  return countWords(visible);
}

/** `summary` is HTML, because Markdown is not parsed inside the tag. */
function collapsed(summary: string, body: string): string {
  return `<details>\n<summary>${summary}</summary>\n\n${body}\n\n</details>`;
}
