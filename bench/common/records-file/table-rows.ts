/**
 * Reads CSV and its spreadsheet variants as rows. The first row names the columns.
 *
 * Invariant: only one row is held at a time. Every cell belongs to exactly one named column, or the line is an error.
 * Empty rows are skipped.
 */
import { Readable } from 'node:stream';
import { CsvError, parse } from 'csv-parse';
import { dialectOf, STATED_DELIMITER } from './dialect.ts';
import { InputError } from './input-error.ts';
import { OddRows } from './odd-rows.ts';
import { RECORD_CHARACTERS_MAX, type Row } from './row.ts';

const HEAD_CHARACTERS = 64 * 1024;

interface ParsedRow {
  readonly record: readonly string[];
  readonly raw: string;
  readonly info: { readonly lines: number };
}

export async function* tableRows(
  name: string,
  text: AsyncIterable<string>,
  note: (text: string) => void,
): AsyncGenerator<Row> {
  const pieces = text[Symbol.asyncIterator]();
  let head = '';
  while (head.length < HEAD_CHARACTERS) {
    const { done, value } = await pieces.next();
    if (done) break;
    head += value;
  }
  const { delimiter, isSpaced, titles } = dialectOf(head);
  const parser = parse({
    delimiter,
    trim: isSpaced,
    info: true,
    raw: true,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true,
    skip_empty_lines: true,
    // Counted in bytes, with up to four per character.
    max_record_size: 4 * RECORD_CHARACTERS_MAX,
  });
  const source = Readable.from(joined(head.replace(STATED_DELIMITER, ''), pieces));
  source.on('error', (error) => parser.destroy(error));
  const oddRows = new OddRows();
  let above = titles;
  let columns: Columns | null = null;
  try {
    for await (const { record, info, raw } of source.pipe(parser) as AsyncIterable<ParsedRow>) {
      if (record.every((cell) => cell.trim() === '')) continue;
      const line = info.lines - record.join('').split('\n').length + 1;
      if (above-- > 0) note(`line ${line} is skipped as a title: "${record.join(' ').trim()}"`);
      else if (columns === null) columns = new Columns(name, line, record);
      else {
        const fields = columns.fieldsOf(line, record);
        const row = { line, fields, text: JSON.stringify(fields), source: raw.replace(/^[\r\n]+|\r?\n$|\r$/g, '') };
        oddRows.add(row);
        yield row;
      }
    }
  } catch (error) {
    throw error instanceof CsvError ? new InputError(`${name} line ${error.lines}: ${reasonOf(error)}`) : error;
  } finally {
    source.destroy();
    for (const text of oddRows.notes()) note(text);
  }
}

async function* joined(head: string, rest: AsyncIterator<string>): AsyncGenerator<string> {
  try {
    yield head;
    for (let next = await rest.next(); !next.done; next = await rest.next()) yield next.value;
  } finally {
    await rest.return?.();
  }
}

function reasonOf({ code, message }: CsvError): string {
  if (code === 'CSV_MAX_RECORD_SIZE')
    return `a record longer than ${RECORD_CHARACTERS_MAX} characters, which is the limit`;
  return /QUOTE/.test(code) ? 'a quote is not closed, or occurs inside an unquoted field' : message;
}

class Columns {
  readonly #file: string;
  /** Null for an unnamed column, which must stay empty. */
  readonly #names: readonly (string | null)[];

  constructor(file: string, line: number, header: readonly string[]) {
    this.#file = file;
    this.#names = header.map((name) => name.trim() || null);
    for (const [at, name] of this.#names.entries()) {
      const first = this.#names.indexOf(name);
      if (name === null || first === at) continue;
      throw new InputError(
        `${file} line ${line}: columns ${first + 1} and ${at + 1} are both named "${name}": rename one`,
      );
    }
  }

  fieldsOf(line: number, cells: readonly string[]): Record<string, string> {
    const names = this.#names;
    if (cells.length < names.length || cells.slice(names.length).some((cell) => cell.trim() !== '')) {
      throw new InputError(`${this.#file} line ${line}: ${cells.length} fields where the header has ${names.length}`);
    }
    const fields: [name: string, cell: string][] = [];
    for (const [at, name] of names.entries()) {
      const cell = cells[at]!;
      if (name !== null) fields.push([name, cell]);
      else if (cell.trim() !== '') {
        throw new InputError(
          `${this.#file} line ${line}: "${cell.slice(0, 40)}" is in column ${at + 1}, which has no name`,
        );
      }
    }
    return Object.fromEntries(fields);
  }
}
