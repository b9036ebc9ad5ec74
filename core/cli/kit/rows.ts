import { widthOf } from '../../support/wrap.ts';
import { say, sayJson } from './output.ts';
import { table } from './table.ts';

export type Cell = string | number | null;

/**
 * Prints rows as a table, or as one JSON object per row. Headers become field names: CURRENT-OFFSET becomes
 * currentOffset.
 */
export function sayRows(
  isJson: boolean | undefined,
  head: readonly string[],
  rows: readonly (readonly Cell[])[],
  empty: string,
): void {
  if (!isJson) return say(rows.length === 0 ? empty : fitted(head, rows));
  const names = head.map((title) => title.toLowerCase().replace(/-(.)/g, (_, letter: string) => letter.toUpperCase()));
  for (const row of rows) sayJson(Object.fromEntries(names.map((name, i) => [name, row[i] ?? null])));
}

/** Drops empty columns if the terminal is too narrow. */
function fitted(head: readonly string[], rows: readonly (readonly Cell[])[]): string {
  const whole = table(head, rows);
  const { isTTY, columns } = process.stdout;
  if (!isTTY || whole.split('\n').every((line) => widthOf(line) <= columns)) return whole;
  const isKept = head.map((_, i) => rows.some((row) => row[i] !== null && row[i] !== ''));
  const kept = <T>(cells: readonly T[]): T[] => cells.filter((_, i) => isKept[i]);
  return table(kept(head), rows.map(kept));
}
