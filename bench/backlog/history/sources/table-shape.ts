/** Finds the delimiter, the header and the time column of a table from its first lines. */

import { DAY_SECONDS, secondsPer } from '@mqlab/core/support/units.ts';
import { parse } from 'csv-parse/sync';
import { delimitersOf } from '../../../common/records-file/dialect.ts';
import { isCount, isMissing, isQuantity } from './counts.ts';
import { meaningOf, spaced } from './series-names.ts';
import { exactStamp, leadingStamp, type Stamp, stampOf } from './stamps.ts';

export type Cells = readonly string[];

export interface Shape {
  readonly delimiter: string;
  /** Empty names if the table has no header. */
  readonly header: Cells;
  /** The number of lines before the first row of values. */
  readonly start: number;
  readonly sample: readonly Cells[];
  /** None, one, or a date and a time of day. */
  readonly timeColumns: readonly number[];
}

const TIME =
  /^(t|ts|sec(ond)?s?|min(ute)?s?|hours?)$|^t |\b(time|timestamp|date|datetime|epoch|elapsed|unix)\b|时间|日期/;
/** The time of something that a reading reports is not the time of the reading. */
const EVENT = /commit|consum|produc|\b(oldest|newest|offset|message|msg|joined|rebalance)\b|提交|消费|生产|消息/;
const TITLE_LINES_MAX = 50;
/** Spreadsheets count days from 1900. */
const SERIAL_1970 = 25_569;

export const isBlank = (cells: Cells): boolean => cells.every((cell) => /^([-=+:\s]*|```\w*)$/.test(cell));

/** Returns one row per line. Empty rows follow a row with a line break in a cell. */
export function cellsOf(lines: readonly string[], delimiter: string): Cells[] {
  if (delimiter === ' ') return lines.map(splitAtSpaces);
  if (lines.some((line) => line.includes('"'))) {
    for (const trim of [true, false]) {
      try {
        const options = { delimiter, trim, relax_column_count: true, relax_quotes: true, record_delimiter: '\n' };
        const rows: string[][] = parse(`${lines.join('\n')}\n`, options);
        const padded =
          rows.length === lines.length
            ? rows
            : rows.flatMap((row) =>
                row
                  .join()
                  .split('\n')
                  .map((_, at) => (at === 0 ? row : [])),
              );
        if (padded.length === lines.length) return padded.map((row) => row.map((cell) => cell.trim()));
      } catch {
        // A stray quote must affect only its own line.
      }
    }
    const half = lines.length >> 1;
    if (half > 0) return [...cellsOf(lines.slice(0, half), delimiter), ...cellsOf(lines.slice(half), delimiter)];
  }
  return lines.map((line) => line.split(delimiter).map((cell) => cell.trim()));
}

function splitAtSpaces(line: string): Cells {
  const [time, rest = line] = leadingStamp(line) ?? [];
  const cells = time === undefined ? [] : [time];
  const text = rest
    .trim()
    .replace(time === undefined ? '' : / +\(.*\)$/, '')
    .replace(/^(-|->|→|=>?) +(?=~?\d\S*$)/, '')
    .replace(/\blag[=:] ?/i, 'lag ');
  for (const word of text.split(time === undefined && text.includes('  ') && !/\d/.test(text) ? / {2,}/ : /[ \t]+/)) {
    if (/^\D/.test(word) && isCount(`${cells.at(-1)} ${word}`)) cells.push(`${cells.pop()} ${word}`);
    else cells.push(word);
  }
  return cells;
}

/** A plain number is a time only if the name of its column has the unit, or if it is a spreadsheet's date. */
export function stampOfCell(cell: string, column: string): Stamp | null {
  const stamp = stampOf(cell);
  if (stamp !== null) return stamp;
  const [, digits, suffix] = /^\+?(\d+(?:[.,]\d+)?) ?(\p{L}*)$/u.exec(cell) ?? [];
  if (digits === undefined) return null;
  const value = Number(digits.replace(',', '.'));
  const unit = secondsPer(suffix || spaced(column).split(' ').at(-1)!);
  if (unit > 0) return exactStamp(value * unit, 'elapsed');
  return value > 40_000 && value < 55_000 ? exactStamp(Math.round((value - SERIAL_1970) * DAY_SECONDS), 'local') : null;
}

export function shapeOf(head: readonly string[], delimiters: 'delimited' | 'spaces'): Shape | null {
  const tried = delimiters === 'spaces' ? [' '] : delimitersOf(head.join('\n'));
  const shapes = tried.flatMap((delimiter) => shapeWith(head, delimiter) ?? []);
  return shapes.find(({ timeColumns }) => timeColumns.length > 0) ?? shapes[0] ?? null;
}

function shapeWith(head: readonly string[], delimiter: string): Shape | null {
  const rows = cellsOf(head, delimiter).map((cells) => (delimiter === ',' ? withLabelsJoined(cells) : cells));
  let above: Cells = [];
  let untimed: Shape | null = null;
  for (const [start, cells] of rows.slice(0, TITLE_LINES_MAX).entries()) {
    if (isBlank(cells)) continue;
    const isHeader = above.filter(Boolean).length > (above[0] === '' || cells.length === 1 ? 0 : 1);
    const header = isHeader ? above : cells.map(() => '');
    const shape = { delimiter, header, start, sample: rows.slice(start).filter((row) => !isBlank(row)) };
    const timeColumns = timeColumnsOf(header, cells);
    const values = cells.filter((_, at) => !timeColumns.includes(at));
    const continues = timeColumnsOf(header, shape.sample[1] ?? []).length > 0;
    if (timeColumns.length > 0 && (values.some(isQuantity) || (continues && values.some(isMissing))))
      return { ...shape, start: untimed?.header === header ? untimed.start : start, timeColumns };
    const isValue = (cell = '?'): boolean => isCount(cell) || (isMissing(cell) && cells.some(isCount));
    const hasLag = header.some((name, at) => isValue(cells[at]) && meaningOf(name).measure === 'lag');
    if (hasLag && header.length === cells.length) untimed ??= { ...shape, timeColumns: [] };
    // A row of units or a comment may follow the header.
    const isSettled = above.some(namesTime) || untimed?.header === above;
    if (!isSettled || cells.some(namesTime) || cells.filter(Boolean).length > above.filter(Boolean).length)
      above = cells;
  }
  return untimed;
}

export const namesTime = (name: string): boolean =>
  TIME.test(spaced(name)) && !/lag|last/i.test(name) && !EVENT.test(spaced(name));

function timeColumnsOf(header: Cells, cells: Cells): number[] {
  const found = cells.flatMap((cell, at) => {
    const name = header[at] ?? '';
    if (EVENT.test(spaced(name))) return [];
    // An offset can look like seconds since the epoch.
    const mayBeTime =
      !isQuantity(cell) || (at === 0 && meaningOf(name).measure === 'unnamed') || /\d\.\d+\.\d{4}/.test(cell);
    const stamp = namesTime(name) ? stampOfCell(cell, name) : mayBeTime ? stampOf(cell) : null;
    return stamp === null ? [] : [{ at, frame: stamp.frame }];
  });
  // A column that is named as a time comes before one that only holds times.
  found.sort((a, b) => Number(namesTime(header[b.at] ?? '')) - Number(namesTime(header[a.at] ?? '')));
  const clock = found.find(({ frame }) => frame === 'clock');
  const date = found.find(({ frame }) => frame !== 'clock' && frame !== 'elapsed');
  if (clock && date && stampOf(`${cells[date.at]} ${cells[clock.at]}`) !== null) return [date.at, clock.at];
  const best = date ?? found[0];
  return best === undefined ? [] : [best.at];
}

/** Some exports do not quote `{topic="orders",partition="0"}`. */
function withLabelsJoined(cells: Cells): Cells {
  const joined: string[] = [];
  for (const cell of cells) {
    const last = joined.at(-1) ?? '';
    joined.push(last.lastIndexOf('{') > last.lastIndexOf('}') ? `${joined.pop()},${cell}` : cell);
  }
  return joined;
}
