/** Renders a report as GitHub Flavored Markdown. It refers to no other file, so that it can serve as a job summary. */
import { escapeXml, markdownCellCode, markdownCode, markdownFence, markdownText } from '@mqlab/reports/escape.ts';
import { markdownTable } from '@mqlab/reports/markdown-blocks.ts';
import type { Block, Row, Text } from './blocks.ts';

const SIGNS = { good: '✅', bad: '❌', warn: '⚠️' } as const;

export function markdownOf(blocks: readonly Block[]): string {
  return `${blocks.map(blockOf).filter(Boolean).join('\n\n')}\n`;
}

function blockOf(block: Block): string {
  switch (block.type) {
    case 'verdict':
      return `# ${block.word}: ${markdownText(block.text)}`;
    case 'heading':
      return `## ${markdownText(block.text)}`;
    case 'paragraph':
      return markdownText(block.text);
    case 'fields':
      return block.items.map(([label, text]) => `**${markdownText(label)}:** ${inline(text)}`).join('\n\n');
    case 'list':
      return block.items.map((text) => `- ${markdownText(text)}`).join('\n');
    case 'steps':
      return block.items
        .map(({ text, isFault }, at) => `${at + 1}. ${isFault ? `**${markdownText(text)}**` : markdownText(text)}`)
        .join('\n');
    case 'table':
      return markdownTable(
        block.columns.map((name) => ({ name })),
        block.items.map(cellsOf),
      );
    case 'code':
      return markdownFence(block.text, block.language);
    case 'diagram':
      return '';
    case 'prose':
      return block.markdown;
    case 'folded':
      return `<details><summary>${escapeXml(block.title)}</summary>\n\n${markdownOf(block.items)}\n</details>`;
  }
}

function inline(text: Text, code = markdownCode): string {
  return typeof text === 'string' ? markdownText(text) : code(text.code);
}

function cellsOf({ cells, tone }: Row): string[] {
  const texts = cells.map((cell) => inline(cell, markdownCellCode));
  return tone === undefined ? texts : texts.with(-1, `${SIGNS[tone]} ${texts.at(-1)}`);
}
