/** Formats the rows of a table as CSV. */
import { csvField } from '@mqlab/reports/escape.ts';

export type Cell = string | number | null;

/** Makes spreadsheets read the file as UTF-8. */
const BYTE_ORDER_MARK = '\ufeff';

export function csvOf(titles: readonly string[], rows: readonly (readonly Cell[])[]): string {
  return BYTE_ORDER_MARK + [titles, ...rows].map((row) => `${row.map(cellText).join(',')}\r\n`).join('');
}

function cellText(cell: Cell): string {
  return typeof cell === 'number' ? String(cell) : csvField(cell ?? '');
}
