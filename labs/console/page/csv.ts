/**
 * Formats rows as CSV. A cell that a spreadsheet would evaluate as a formula gets a leading apostrophe, which prevents
 * CSV injection through names from the cluster.
 */
export type Cell = string | number | null;

const FORMULA = /^[=+\-@\t\r\n＝＋－＠]/;
/** Makes spreadsheets read the file as UTF-8. */
const BYTE_ORDER_MARK = '\ufeff';

export function csvOf(titles: readonly string[], rows: readonly (readonly Cell[])[]): string {
  return BYTE_ORDER_MARK + [titles, ...rows].map((row) => `${row.map(cellText).join(',')}\r\n`).join('');
}

function cellText(cell: Cell): string {
  if (cell === null) return '';
  if (typeof cell === 'number') return String(cell);
  const text = FORMULA.test(cell) ? `'${cell}` : cell;
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
