/**
 * Finds rows of a table that are probably not records: units below the header, and totals at the end.
 *
 * They are reported and still used, because the guess can be wrong.
 */
import type { Row } from './row.ts';

const ROWS_COMPARED = 20;
const NUMBER = /^[(+−-]?\s*\d[\d\s.,'/:-]*(e[+-]?\d+)?[)%-]?$/i;
const TOTAL = /^((grand|sub)[ -]?)?totals?\b|^(sum|summe|gesamt|totale|somme|suma):?$|^(合计|总计|合計)/i;
const CELLS_SHOWN_MAX = 60;

const cellsOf = ({ fields }: Row): string[] => Object.values(fields).map((cell) => String(cell).trim());

export class OddRows {
  readonly #first: Row[] = [];
  #last: Row | null = null;

  add(row: Row): void {
    if (this.#first.length <= ROWS_COMPARED) this.#first.push(row);
    this.#last = row;
  }

  notes(): string[] {
    const [first, ...others] = this.#first;
    const last = this.#last;
    if (first === undefined || last === null || others.length === 0) return [];
    const note = (row: Row, what: string): string => {
      const shown = cellsOf(row).join(',').slice(0, CELLS_SHOWN_MAX);
      return `line ${row.line} looks like ${what}, but is used as a record: "${shown}". Delete the line if it is not one`;
    };
    const isTotal = (row: Row): boolean => TOTAL.test(cellsOf(row).find((cell) => cell !== '') ?? '');
    return [
      ...(isUnits(cellsOf(first), others.map(cellsOf)) ? [note(first, 'a row of units')] : []),
      ...(isTotal(last) && !isTotal(first) ? [note(last, 'a row of totals')] : []),
    ];
  }
}

/** No number in any of the columns in which the other rows have numbers, and text in at least one. */
function isUnits(cells: readonly string[], others: readonly (readonly string[])[]): boolean {
  const inNumberColumns = cells.filter((_, column) => {
    const filled = others.map((row) => row[column]!).filter((cell) => cell !== '');
    return filled.length > 0 && filled.every((cell) => NUMBER.test(cell));
  });
  return inNumberColumns.some((cell) => cell !== '') && !inNumberColumns.some((cell) => NUMBER.test(cell));
}
