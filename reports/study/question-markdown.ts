/**
 * Renders a question as a Markdown file. It collapses the same sections as the HTML page, so `visibleWords` applies to
 * both.
 */
import { markdownText } from '../escape.ts';
import { type Words, wordsOf } from '../language/words.ts';
import { type Piece, pieceMarkdown } from '../placeholders.ts';
import { type PartName, splitAtHeadings } from '../template.ts';
import { commonClaimsOf } from './common-claims.ts';
import { countWords } from './count-words.ts';
import { codeSides, fillLines, fillPart, labLink, partLines, type Sources } from './fill.ts';
import { labelled, labelsOf } from './labels.ts';
import { labsOf, type Question } from './load-questions.ts';

export function questionMarkdown(question: Question, sources: Sources): string {
  const { language } = sources;
  const text = question.texts[language];
  const words = wordsOf(language);
  const labels = labelsOf(text);
  const render = (piece: Piece): string => {
    if (piece.kind === 'table') return pieceMarkdown({ ...piece, table: labelled(piece.table, labels) });
    if (piece.kind !== 'chart' || language === 'en') return pieceMarkdown(piece);
    return pieceMarkdown({ ...piece, name: `${piece.name}.${language}`, chart: labelled(piece.chart, labels) });
  };
  const part = (name: PartName): string[] => fillPart(sources, name).map(render);
  const section = (name: keyof Words['headings'], body = part(name)): string[] =>
    body.length === 0 ? [] : [`## ${words.headings[name]}`, ...body];
  const fix = fillPart(sources, 'fix').map((piece) =>
    piece.kind === 'story' ? collapsed(words.watchFix, render(piece)) : render(piece),
  );
  const code = codeSides(sources).flatMap(({ title, pieces, java }) => [
    ...(title === undefined ? [] : [`### ${title}`]),
    ...pieces.map(render),
    ...java.map((piece) => collapsed(words.java, render(piece))),
  ]);
  const followUps = splitAtHeadings(partLines(sources, 'next')).map(({ heading, lines }) => {
    const answer = fillLines(lines, sources).map(render).join('\n\n');
    return heading === undefined ? answer : collapsed(markdownText(heading.text), answer);
  });
  const claims = commonClaimsOf(sources).flatMap(({ quote, explanation }) => [`> ${quote}`, explanation]);
  const labs = labsOf(question).map((lab) => `- ${labLink(lab, sources)}`);
  const blocks = [
    `# ${text.title}`,
    ...part('answer'),
    `**${words.trap}** ${part('trap').join(' ')}`,
    ...section('claims', claims),
    ...section('break'),
    ...section('fix', fix),
    ...section('code', code),
    ...section('next', followUps),
    collapsed(words.headings.depth, part('depth').join('\n\n')),
    ...section('cost'),
    collapsed(words.headings.evidence, [...part('evidence'), labs.join('\n')].join('\n\n')),
  ];
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}

// Earlier releases exported this from this module.
export { labsOf };

/** Counts the words that are visible before the reader expands anything. */
export function visibleWords(question: Question, sources: Sources): number {
  const visible = questionMarkdown(question, sources)
    .replace(/<details>\s*<summary>([\s\S]*?)<\/summary>[\s\S]*?<\/details>/g, '$1')
    .replace(/!\[([^\]]*)\]\([^)]*\)/g, '')
    .replace(/\]\([^)]*\)/g, ']');
  return countWords(visible);
}

function collapsed(summary: string, body: string): string {
  return `<details>\n<summary>${summary}</summary>\n\n${body}\n\n</details>`;
}
