/** Streams one file of `--from` into the sheet. Its first lines decide which tool wrote it. */
import { stripVTControlCharacters } from 'node:util';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { InputError } from '../../../common/records-file/input-error.ts';
import { decoded, textOf } from '../../../common/records-file/text.ts';
import { DescribeReader, guessLayout, hasOffsetsHeader } from './describe.ts';
import { isJson, JsonReader } from './json.ts';
import { EXPORTER_NAMES } from './lag-metrics.ts';
import { errorAt, quoted } from './messages.ts';
import { isBareListing, isListing, ListingReader } from './queues.ts';
import { isScrape, ScrapeReader } from './scrape.ts';
import { labelOf } from './series-names.ts';
import type { Sheet } from './sheet.ts';
import { TableReader } from './table.ts';
import { shapeOf } from './table-shape.ts';

const HEAD_LINES = 300;
const HEAD_CHARACTERS = 2_000_000;
const LINE_CHARACTERS_MAX = 1_000_000;

interface LineReader {
  read(lines: readonly string[]): void;
  end(): void;
}

/** rabbitmqctl draws its frames in the terminal's line drawing set, where `x` is a vertical line. */
function plain(line: string): string {
  if (!line.includes('\x1b')) return line;
  const [first, ...drawn] = line.split('\x1b(0');
  return stripVTControlCharacters(
    first + drawn.map((part) => part.replace(/^[a-z]+/, (run) => (run === 'x' ? '│' : ''))).join(''),
  );
}

async function* linesOf(file: string, text: AsyncIterable<string>): AsyncGenerator<string[]> {
  let rest = '';
  let line = 1;
  try {
    for await (const piece of text) {
      const lines = (rest + piece).split(/\r{0,2}\n|\r(?!\r?$)/);
      rest = lines.pop()!;
      line += lines.length;
      if (rest.length > LINE_CHARACTERS_MAX)
        throw errorAt({ file, line }, `longer than ${LINE_CHARACTERS_MAX} characters, which is the limit`);
      yield lines.map(plain);
    }
  } catch (error) {
    throw error instanceof InputError ? new UsageError(error.message) : error;
  }
  yield [plain(rest.trimEnd())];
}

function readerFor(sheet: Sheet, file: string, head: readonly string[]): LineReader {
  if (isScrape(head)) return new ScrapeReader(sheet, file);
  if (isJson(head)) return new JsonReader(sheet, file);
  if (hasOffsetsHeader(head)) return new DescribeReader(sheet, file, head);
  if (isListing(head)) return new ListingReader(sheet, file);
  let shape = shapeOf(head, 'delimited');
  if (!shape?.timeColumns.length) {
    shape ??= shapeOf(head, 'spaces');
    // The names in a header are more reliable than a guess from the rows.
    if (!shape?.header.some((name) => labelOf(name) === 'partition') && guessLayout(head) !== null) shape = null;
  }
  if (shape === null && isBareListing(head)) return new ListingReader(sheet, file);
  return shape === null ? new DescribeReader(sheet, file, head) : new TableReader(sheet, file, shape);
}

export async function readFile(sheet: Sheet, path: string): Promise<void> {
  const file = path === '-' ? 'stdin' : path;
  const { encoding } = sheet.flags;
  if (path === '-' && process.stdin.isTTY) console.error('Paste the readings, then press Ctrl-D.');
  const chunks = linesOf(file, path === '-' ? decoded(file, process.stdin, encoding) : textOf(path, encoding));
  const before = sheet.moments.length;
  let head: string[] = [];
  try {
    while (head.length < HEAD_LINES && head.reduce((sum, line) => sum + line.length, 0) < HEAD_CHARACTERS) {
      const { done, value } = await chunks.next();
      if (done) break;
      head = head.concat(value);
    }
    const reader = readerFor(sheet, file, head.slice(0, HEAD_LINES));
    reader.read(head);
    for await (const lines of chunks) reader.read(lines);
    reader.end();
  } finally {
    await chunks.return(undefined);
  }
  if (sheet.moments.length > before) return;
  sheet.checkNames();
  const error = head.findIndex((line) => /^(Error|Warning)\b/.test(line));
  const at = error >= 0 ? error : head.findIndex((line) => line.trim() !== '');
  const wanted = sheet.flags.topic ?? sheet.flags.group;
  throw errorAt(
    { file, line: Math.max(at, 0) + 1 },
    `${at < 0 ? 'the file is empty' : `found ${quoted(head[at]!)}, but no lag${wanted ? ` of ${quoted(wanted)}` : ''}`}. ` +
      'Expected the output of kafka-consumer-groups --describe up to its LAG column, rpk group describe, ' +
      `mqadmin consumerProgress or rabbitmqctl list_queues, Burrow's JSON, a scrape (${EXPORTER_NAMES}), ` +
      'or a table with a row for each time',
  );
}
