/**
 * Writes flash cards in Anki's text import format: `#key:value` headers, then one tab-separated note per line. Note ids
 * are stable, so a new import updates existing notes and keeps the learning progress.
 */
import { escapeXml } from '../escape.ts';
import type { Language } from '../language/languages.ts';

export type Card = {
  readonly id: string;
  /** Plain text that is shown in small print above the question. */
  readonly context?: string;
  readonly front: string;
  readonly back: string;
  readonly tag: string;
};

/** `front` is plain text, and `back` is HTML. */
export function ankiText(cards: readonly Card[], language: Language): string {
  const header = [
    '#separator:tab',
    '#html:true',
    '#guid column:1',
    '#notetype:Basic',
    `#deck:mqlab ${language}`,
    '#columns:ID\tFront\tBack\tTags',
    '#tags column:4',
  ];
  const notes = cards.map(({ id, context, front, back, tag }) => {
    const above = context === undefined ? '' : `<small>${escapeXml(context)}</small><br>`;
    return [`mqlab-${language}-${id}`, above + escapeXml(front), back, `mqlab ${tag}`].map(field).join('\t');
  });
  return `${[...header, ...notes].join('\n')}\n`;
}

/** Quotes a field as in CSV. Whitespace is collapsed, which is safe in HTML. */
function field(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim();
  return line.includes('"') ? `"${line.replaceAll('"', '""')}"` : line;
}
