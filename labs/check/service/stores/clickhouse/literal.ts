/**
 * Values in ClickHouse's SQL syntax. The reader has the server print each row as one tuple, so it needs to know no
 * type. A line has one character per byte, because a String may be binary.
 */
import { isPrintable } from '../../protocols/text.ts';
import { unpadded } from './block.ts';

const TOKEN = /'[^'\\]*(?:\\.[^'\\]*)*'|[()[\]{}]|[^,:()[\]{}']+/gs;
const ESCAPES: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', 0: '\0' };

/** The expression for a line. */
export function lineOf(expressions: string): string {
  return `toString(tuple(${expressions}))`;
}

/** Numbers stay text, so that none loses digits. A nested tuple is an object with the keys `_1`, `_2` and so on. */
export function parseLine(line: string): unknown[] {
  const open: unknown[][] = [];
  for (const [token] of line.matchAll(TOKEN)) {
    if ('([{'.includes(token)) open.push([]);
    else if (!')]}'.includes(token)) open.at(-1)?.push(scalarOf(token));
    else if (open.length === 1) return open[0]!;
    else {
      const items = open.pop() ?? [];
      open.at(-1)?.push(token === ']' ? items : Object.fromEntries(entriesOf(items, token)));
    }
  }
  throw new Error('the server has sent an incomplete row');
}

function entriesOf(items: readonly unknown[], bracket: string): unknown[][] {
  if (bracket === ')') return items.map((item, at) => [`_${at + 1}`, item]);
  return items.flatMap((key, at) => (at % 2 === 0 ? [[key, items[at + 1]]] : []));
}

function scalarOf(token: string): string | Buffer | null {
  if (!token.startsWith("'")) return token === 'NULL' ? null : token;
  const text = token.slice(1, -1).replace(/\\(.)/gs, (_, character) => ESCAPES[character] ?? character);
  if (/^[ -~]*$/.test(text)) return text;
  const bytes = unpadded(Buffer.from(text, 'latin1'));
  return isPrintable(bytes) ? bytes.toString() : bytes;
}

export function quoteName(name: string): string {
  return `\`${name.replace(/[`\\]/g, '\\$&')}\``;
}

/** A list for IN. */
export function quoteAll(texts: Iterable<string>): string {
  return `(${[...texts].map((text) => `'${text.replace(/['\\]/g, '\\$&')}'`).join() || "''"})`;
}
