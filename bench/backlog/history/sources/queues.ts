/** Reads the queues of RabbitMQ. Each is one series, and its lag is its ready and its unacknowledged messages. */
import { errorAt, type Place, quoted, where } from './messages.ts';
import { isInRow, type Sheet, setOwner, type Track } from './sheet.ts';
import { stampOf } from './stamps.ts';
import { cellsOf, namesTime } from './table-shape.ts';
import { problemIn, Transcript } from './transcript.ts';

/** The fields of one queue, by the names that `rabbitmqctl list_queues` and the management API use. */
export type Queue = Readonly<Record<string, unknown>>;

const BANNER = /^Listing queues(?: for vhost (.+?))? ?\.\.\.\s*$/;
const COUNTS = ['messages', 'messages_ready', 'messages_unacknowledged'];
const DEFAULT_COLUMNS = ['name', 'messages'];
const DELIMITERS = ['\t', '│', '|', ',', ';', ' '];
const LIMIT = /message-ttl|max-length/;
const RUNNING = /^(|running|idle|live|flow)$/;

/** A spreadsheet may have added separators, a point or an exponent. */
function countOf(value: unknown): number {
  const text = String(value);
  if (/^\d{1,3}([,\s]\d{3})+$/.test(text)) return Number(text.replace(/\D/g, ''));
  return /^\d+(\.0|(\.\d+)?e\+?\d+)?$/i.test(text) ? Number(text) : Number.NaN;
}

export const hasCounts = (queue: Queue): boolean => COUNTS.some((field) => field in queue);

/** Returns null for a queue that the flags exclude. */
export function trackOfQueue(sheet: Sheet, queue: Queue): Track | null {
  sheet.system = 'rabbitmq';
  const [topic, vhost] = [queue.name === undefined ? null : String(queue.name), queue.vhost && String(queue.vhost)];
  if (vhost && !sheet.clusters.selects({ vhost: String(vhost) })) return null;
  if (queue.type !== 'stream')
    return sheet.track({ group: null, topic, partition: null, rest: '', vhost: String(vhost ?? '') });
  sheet.remark('Streams are skipped, because their length is not a lag.', 'stream 的长度不是积压，已跳过。');
  return null;
}

export function storeQueue(sheet: Sheet, track: Track, row: number, queue: Queue): void {
  const [messages, ready, unacknowledged] = COUNTS.map((field) => countOf(queue[field])) as [number, number, number];
  const lag = 'messages' in queue ? messages : ready + ('messages_unacknowledged' in queue ? unacknowledged : 0);
  if (!('messages' in queue || 'messages_unacknowledged' in queue)) remarkOnReady(sheet);
  track.lag.set(row, lag);
  track.ready.set(row, Number.isNaN(ready) ? messages - unacknowledged : ready);
  setConsumers(track, row, countOf(queue.consumers));
  if (!RUNNING.test(String(queue.state ?? '')))
    sheet.omit('source-warning', `${track.name} ${quoted(String(queue.state))}`, row);
  if (lag > 0 && LIMIT.test(JSON.stringify([queue.arguments, queue.effective_policy_definition])))
    sheet.omit('drops-messages', track.name, row);
}

/** The consumers of a queue share its messages, so they count as one member. */
export function setConsumers(track: Track, row: number, count: number): void {
  setOwner(track, row, count > 0 ? track.name : count === 0 ? null : undefined);
}

export function remarkOnReady({ remark }: Sheet): void {
  remark(
    'The lag excludes unacknowledged messages, which the readings do not have.',
    '读数里没有未确认（unacked）的消息数，积压未包含这一部分。',
  );
}

function splitBy(line: string, delimiter: string): readonly string[] {
  if (delimiter === ' ') return line.trim().split(/\s+/);
  if (delimiter === '\t' && !line.startsWith('"')) return line.split('\t').map((cell) => cell.trim());
  const isFramed = '│|'.includes(delimiter);
  return cellsOf([isFramed ? line.trim().replace(/^[│|]|[│|]$/g, '') : line], delimiter)[0]!;
}

function headerOf(line: string): { readonly columns: readonly string[]; readonly delimiter: string } | null {
  if (!/\bmessages/i.test(line)) return null;
  for (const delimiter of DELIMITERS) {
    const columns = splitBy(line, delimiter).map((name) => name.toLowerCase().replace(/[ -]/g, '_'));
    const isHeader =
      columns.includes('name') &&
      COUNTS.some((name) => columns.includes(name)) &&
      columns.indexOf('messages') === columns.lastIndexOf('messages');
    if (isHeader && columns.every((name) => /^[a-z_]*$/.test(name)) && !columns.includes('list_queues'))
      return { columns, delimiter };
  }
  return null;
}

/** A listing with a column of times is a table. */
export const isListing = (head: readonly string[]): boolean =>
  head.some(
    (line) =>
      BANNER.test(line.trim()) ||
      /rabbitmqctl\b.*\slist_queues\b/.test(line) ||
      headerOf(line)?.columns.every((name) => !namesTime(name)),
  );

/** The output of `list_queues --silent`. */
export function isBareListing(head: readonly string[]): boolean {
  const rows = head.filter((line) => line.includes('\t'));
  return rows.length > 0 && rows.every((line) => /^[^\t]+\t\d+\s*$/.test(line) && !stampOf(line.split('\t')[0]!));
}

/** Reads `rabbitmqctl list_queues` with the formatters `table`, `pretty_table` and `csv`. */
export class ListingReader {
  readonly #sheet: Sheet;
  readonly #file: string;
  readonly #transcript: Transcript;
  #line = 0;
  #vhost: string | undefined;
  #columns: readonly string[] = DEFAULT_COLUMNS;
  /** Null until there is a header. */
  #delimiter: string | null = null;
  #table: { readonly place: Place; readonly queues: Map<Track, Queue> } | null = null;

  constructor(sheet: Sheet, file: string) {
    this.#sheet = sheet;
    this.#file = file;
    this.#transcript = new Transcript(sheet, () => this.#endTable());
    sheet.system = 'rabbitmq';
  }

  read(lines: readonly string[]): void {
    for (const line of lines) {
      const place = { file: this.#file, line: ++this.#line };
      if (!/[\p{L}\d]/u.test(line)) {
        if (/^\s*(\.{3,}|…)\s*$/.test(line) && this.#table) this.#transcript.report('missing-rows', quoted(line));
      } else if (!this.#readHeading(line, place)) this.#readRow(line, place);
    }
  }

  end(): void {
    this.#transcript.end();
  }

  #readHeading(line: string, place: Place): boolean {
    const [banner, header, command] = [BANNER.exec(line.trim()), headerOf(line), /\blist_queues\b([^|>;]*)/.exec(line)];
    if (!(banner ?? header ?? command) || problemIn(line) !== null) return false;
    this.#endTable();
    if (command !== null) {
      const items = command[1]!
        .replace(/\s(-[pnt]|--(vhost|node|timeout|formatter))[ =]+\S+|\s-\S+/g, '')
        .match(/\w+/g);
      this.#columns = items ?? DEFAULT_COLUMNS;
      this.#vhost = /\s(?:-p|--vhost)[ =]+['"]?([^\s'"$]+)/.exec(line)?.[1];
      this.#transcript.read(line, place);
    } else this.#transcript.sawHeader(place);
    if (banner !== null) this.#vhost = banner[1] ?? this.#vhost;
    if (header === null) return true;
    [this.#columns, this.#delimiter] = [header.columns, header.delimiter];
    if (!header.columns.includes('messages') && !header.columns.includes('messages_ready'))
      throw errorAt(place, 'unacknowledged messages are not the lag. List messages or messages_ready too');
    return true;
  }

  #readRow(line: string, place: Place): void {
    const columns = this.#columns;
    const delimiter = this.#delimiter ?? (line.includes('\t') ? '\t' : ' ');
    let cells = splitBy(line, delimiter);
    const extra = cells.length - columns.length;
    // A paste turns tabs into spaces, which a name may also have.
    if (
      delimiter === ' ' &&
      extra > 0 &&
      columns[0] === 'name' &&
      !/[:$]|^\d+$/m.test(cells.slice(0, extra + 1).join('\n'))
    )
      cells = [cells.slice(0, extra + 1).join(' '), ...cells.slice(extra + 1)];
    const queue: Queue = {
      vhost: this.#vhost,
      ...Object.fromEntries(columns.map((name, at) => [name, cells[at] ?? ''])),
    };
    const counts = COUNTS.filter((name) => name in queue).map((name) => String(queue[name]));
    const isDelimited = delimiter !== ' ' && (this.#delimiter === null ? cells.filter(Boolean) : cells).length > 1;
    const isRow =
      !cells.slice(columns.length).some(Boolean) &&
      counts.length > 0 &&
      counts.every((cell) => countOf(cell) >= 0 || (isDelimited && cell === ''));
    if (isRow && (isDelimited || stampOf(line) === null)) {
      const track = trackOfQueue(this.#sheet, queue);
      if (track === null) return;
      if (this.#table?.queues.has(track)) this.#endTable();
      this.#table ??= { place, queues: new Map() };
      this.#table.queues.set(track, queue);
    } else if (!this.#transcript.read(line, place) && (isDelimited || /^[^\s:$]+(\s+\d+)+$/.test(line.trim()))) {
      if (this.#delimiter === null)
        throw errorAt(place, `${quoted(line)} does not match ${columns.join(' ')}. Keep the header of the listing`);
      if (this.#sheet.wantedTopic === undefined || line.includes(this.#sheet.wantedTopic))
        this.#transcript.report('unreadable', `${quoted(line)} (${where(place)})`);
    }
  }

  #endTable(): void {
    if (this.#table === null) return;
    const { place, queues } = this.#table;
    const last = this.#sheet.moments.length - 1;
    const row = this.#transcript.rowFor(
      place,
      [...queues.keys()].some((track) => isInRow(track, last)),
    );
    for (const [track, queue] of queues) storeQueue(this.#sheet, track, row, queue);
    this.#table = null;
  }
}
