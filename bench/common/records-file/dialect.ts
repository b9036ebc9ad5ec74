/**
 * Detects the delimiter and the header row of a table from its first rows.
 *
 * Spreadsheets use semicolons in locales with a decimal comma, and tabs for "text" files. Some files start with
 * `sep=;`. The detection of csv-parse and of Papa Parse is misled by a title above the header.
 */
import { type Options, parse } from 'csv-parse/sync';

interface Dialect {
  readonly delimiter: string;
  /** Spaces after the delimiter belong to it, as in `a, b`. */
  readonly isSpaced: boolean;
  /** The number of title rows above the header. */
  readonly titles: number;
}

export interface LooseRow {
  readonly record: readonly string[];
  readonly info: { readonly lines: number };
}

const DELIMITERS = [',', ';', '\t', '|'] as const;
const SAMPLE_ROWS = 40;

/** A first line that declares the delimiter, as Excel writes it. */
export const STATED_DELIMITER = /^"?sep=(.)"?[^\S\r\n]*(?=[\r\n])/i;

export function dialectOf(head: string): Dialect {
  const stated = STATED_DELIMITER.exec(head)?.[1];
  const text = head.replace(STATED_DELIMITER, '');
  const samples = (stated === undefined ? DELIMITERS : [stated]).map((delimiter) => {
    const rows = sampleOf(text, delimiter);
    return { delimiter, rows, ...commonWidth(rows) };
  });
  const tables = samples.filter(({ width }) => width > 1).sort((a, b) => b.count - a.count || b.width - a.width);
  const { delimiter, rows, width } = tables[0] ?? samples[0]!;
  const titles = titlesOf(rows, width);
  const header = rows[titles] ?? [];
  return { delimiter, isSpaced: header.length > 1 && header.slice(1).every((cell) => /^ \S/.test(cell)), titles };
}

/** For a reader that knows its own header, and so can try each delimiter. The most likely one is first. */
export function delimitersOf(head: string): string[] {
  return [...new Set([dialectOf(head).delimiter, '\t', ';', '|', ','])];
}

/**
 * The non-empty rows, which may differ in length and have stray quotes.
 * @throws CsvError if a quote is not closed.
 */
export function looseRows(text: string, options: Pick<Options, 'delimiter' | 'to' | 'trim'>): LooseRow[] {
  return parse(text, {
    ...options,
    info: true,
    relax_column_count: true,
    relax_quotes: true,
    skip_records_with_empty_values: true,
    record_delimiter: ['\r\n', '\n', '\r'],
  }) as unknown as LooseRow[];
}

function sampleOf(text: string, delimiter: string): (readonly string[])[] {
  try {
    return looseRows(text, { delimiter, to: SAMPLE_ROWS }).map(({ record }) => record);
  } catch {
    // A quote is not closed within the sample, so use only the first line.
    return [
      text
        .trimStart()
        .split(/[\r\n]/, 1)[0]!
        .split(delimiter),
    ];
  }
}

/** The most common number of columns. */
function commonWidth(rows: readonly (readonly string[])[]): { readonly width: number; readonly count: number } {
  const counts = new Map<number, number>();
  for (const { length } of rows) counts.set(length, (counts.get(length) ?? 0) + 1);
  const [width, count] = [...counts].sort((a, b) => b[1] - a[1] || b[0] - a[0])[0] ?? [0, 0];
  return { width, count };
}

/** Counts the single-cell rows above a row that names every column. */
function titlesOf(rows: readonly (readonly string[])[], width: number): number {
  const filled = (row: readonly string[]): number => row.filter((cell) => cell.trim() !== '').length;
  const at = rows.findIndex((row) => filled(row) > 1);
  if (at <= 0 || at > 3 || rows.length < at + 2) return 0;
  const names = rows[at]!;
  const isHeader =
    names.length === width && filled(names) === width && names.every((name) => !/^[\d\s.,:/-]+$/.test(name));
  return isHeader ? at : 0;
}
