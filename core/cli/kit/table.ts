import { visibleName } from '../../support/visible.ts';
import { widthOf } from '../../support/wrap.ts';

/** Formats a text table. Numbers and quantities are right-aligned, and columns are separated by two spaces. */
export function table(
  head: readonly string[],
  rows: readonly (readonly (string | number | null)[])[],
  isQuantity: readonly boolean[] = [],
): string {
  const cells = rows.map((row) => row.map((cell) => (cell === null ? '-' : visibleName(String(cell)))));
  const isNumeric = head.map(
    (_, i) =>
      rows.some((row) => typeof row[i] === 'number') &&
      rows.every((row) => typeof row[i] === 'number' || row[i] === null),
  );
  const widths = head.map((title, i) => cells.reduce((most, row) => Math.max(most, widthOf(row[i]!)), widthOf(title)));
  const padded = (cell: string, i: number): string => {
    const space = ' '.repeat(Math.max(0, widths[i]! - widthOf(cell)));
    return isNumeric[i] || isQuantity[i] ? space + cell : cell + space;
  };
  const line = (row: readonly string[]) => row.map(padded).join('  ').trimEnd();
  return [line(head), ...cells.map(line)].join('\n');
}
