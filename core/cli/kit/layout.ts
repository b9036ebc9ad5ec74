/** Lays out English and Chinese text for a terminal. */

import { padded, widthOf, wrap } from '../../support/wrap.ts';

const WIDTH_MAX = 100;

export function terminalWidth(): number {
  return Math.min(process.stdout.columns || WIDTH_MAX, WIDTH_MAX);
}

/** Wraps text. The first line starts with `prefix`, and the others are indented as far. */
export function paragraph(text: string, prefix = '', columns = terminalWidth()): string {
  return wrap(text, prefix, Math.min(columns, WIDTH_MAX));
}

export function numbered(lines: readonly string[]): string {
  return lines.map((line, at) => paragraph(line, `${String(at + 1).padStart(3)}. `)).join('\n');
}

/** Two columns. Values are not wrapped, so that commands can be copied. */
export function fields(rows: readonly (readonly [name: string, value: string])[]): string {
  const width = Math.max(...rows.map(([name]) => widthOf(name)));
  return rows.map(([name, value]) => `${padded(name, width)}  ${value}`).join('\n');
}
