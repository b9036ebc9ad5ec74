/** Finds the readings in a pasted terminal session: tables of offsets between prompts, warnings and dates. */
import { headerOf, type Layout, likeliestLayout, type Row, resemblesRow, rowOf, wordsOf } from './describe-rows.ts';
import { errorAt, type Place, quoted } from './messages.ts';
import { type Sheet, setOwner, type Track } from './sheet.ts';
import { leadingStamp, type Stamp, stampOf, stampOfHeading } from './stamps.ts';

/** How many lines one wrapped row can take. */
const WRAPS_MAX = 5;
const ROW_CHARACTERS_MAX = 4000;
const GROUP =
  /(?:\s(?:--group(?:Name)?|-g)[ =]+|^Consumer group (?=['`])|^GROUP +(?=\S+\s*$))(?:['"`]([^'"`]+)['"`]|([^\s;|'"\\]+))/;
/** `consumerProgress` without a group lists the total of each. */
const GROUP_TOTALS = /^Group\s.*#Diff Total/;

interface Line {
  readonly text: string;
  /** A time in front of the text, as `ts` adds it. */
  readonly time: string | undefined;
}

/** Removes the marks of quotes, comments and code, and the prefix of `docker compose logs`. */
function lineOf(written: string): Line {
  const text = written
    .slice(0, ROW_CHARACTERS_MAX)
    .replace(/^[\w.-]+ +\| (?!.*\|)/, '')
    .replace(/^(?:\s*(?:[>#]|\/\/|\* |`+))+ ?/, '')
    .replace(/`{1,3}$/, '');
  const [time, rest = ''] = leadingStamp(text) ?? [];
  return wordsOf(rest).length >= 5 ? { text: rest, time } : { text, time: undefined };
}

export function hasOffsetsHeader(head: readonly string[]): boolean {
  return head.some((line, at) => {
    const rest = head.slice(at + 1, at + 3).filter((next) => !/\d/.test(next));
    const text = lineOf(line).text + rest.join('');
    return GROUP_TOTALS.test(text.trim()) || (headerOf(text)?.includes('end') && !/(?<!last)time|date|"/i.test(text));
  });
}

export const guessLayout = (head: readonly string[]): Layout | null =>
  likeliestLayout(head.map((line) => lineOf(line).text));

export class DescribeReader {
  readonly #sheet: Sheet;
  readonly #file: string;
  readonly #firstRow: number;
  #layout: Layout | 'totals' | null;
  #lines: Line[] = [];
  #line = 1;
  #hasHeader = false;
  /** A failed run since the last reading. */
  #failure: Place | null = null;
  #group: string | null = null;
  /** The last time that no reading has used yet. */
  #stamp: Stamp | null = null;
  /** The rows since the last header. */
  #table: { readonly place: Place; readonly rows: Map<Track, Row> } | null = null;

  constructor(sheet: Sheet, file: string, head: readonly string[]) {
    this.#sheet = sheet;
    this.#file = file;
    this.#firstRow = sheet.moments.length;
    this.#layout = guessLayout(head);
  }

  read(lines: readonly string[]): void {
    this.#lines = this.#lines.concat(lines.map(lineOf));
    this.#consume(2 * WRAPS_MAX);
  }

  end(): void {
    this.#consume(0);
    this.#endTable();
    const moments = this.#sheet.moments.slice(this.#firstRow);
    if (this.#stamp === null || moments[0]?.stamp !== null) return;
    // `date` ran after each command.
    for (const [at, moment] of moments.entries())
      moment.stamp = at + 1 < moments.length ? moments[at + 1]!.stamp : this.#stamp;
  }

  get #place(): Place {
    return { file: this.#file, line: this.#line };
  }

  #consume(keptLines: number): void {
    let at = 0;
    while (at < this.#lines.length - keptLines) {
      const count =
        this.#lines[at]!.text.trim() === '' ? 1 : this.#readRow(at) || this.#readHeader(at) || this.#readOther(at);
      at += count;
      this.#line += count;
    }
    this.#lines = this.#lines.slice(at);
  }

  /** Returns the number of lines that it has read, as the other `read` methods do. */
  #readRow(at: number): number {
    const layout = this.#layout;
    if (layout === null) return 0;
    const [row, count] = layout === 'totals' ? [totalOf(this.#lines[at]!.text), 1] : this.#unwrap(at, layout, true);
    if (row === null) return 0;
    if (layout === 'totals' || row.rest !== '') this.#sheet.system = 'rocketmq';
    const track = this.#sheet.track(row.group === null ? { ...row, group: this.#group } : row);
    if (track === null) return count;
    const earlier = this.#table?.rows.get(track);
    // During a rebalance, two members can list the same partition.
    if (
      earlier?.member &&
      row.member &&
      earlier.member !== row.member &&
      earlier.end === row.end &&
      earlier.lag === row.lag &&
      this.#hasHeader
    )
      return count;
    if (earlier !== undefined) this.#endTable();
    const { time } = this.#lines[at]!;
    if (this.#table === null && time !== undefined) this.#stamp = stampOf(time);
    this.#table ??= { place: this.#place, rows: new Map() };
    this.#table.rows.set(track, row);
    return count;
  }

  /** Joins lines until the row is whole. A terminal wraps within words, and an editor between them. */
  #unwrap(at: number, layout: Layout, looksAhead: boolean): readonly [row: Row | null, lines: number] {
    const first = this.#lines[at]!.text;
    let [best, bestCount] = [rowOf(first, layout), 1];
    let [hard, soft] = [first, first];
    for (let count = 1; count < WRAPS_MAX && !best?.isWhole; count++) {
      const next = this.#lines[at + count]?.text;
      if (next === undefined || rowOf(next, layout) !== null) break;
      if (looksAhead && this.#unwrap(at + count, layout, false)[0] !== null) break;
      hard += (this.#lines[at + count - 1]!.text.length < Math.max(first.length, next.length) ? ' ' : '') + next;
      soft += ` ${next}`;
      for (const row of [rowOf(hard, layout, true), rowOf(soft, layout, true)])
        if (row !== null && (best === null || (row.isWhole && !best.isWhole))) [best, bestCount] = [row, count + 1];
    }
    return [best, bestCount];
  }

  #readHeader(at: number): number {
    let [text, count] = ['', 0];
    let layout: Layout | null = null;
    for (const [index, line] of this.#lines.slice(at, at + WRAPS_MAX).entries()) {
      if (/\d/.test(line.text)) break;
      text += line.text;
      const longer = headerOf(text);
      if (longer === null || longer.length <= (layout?.length ?? 0)) continue;
      if (longer.indexOf('partition') === longer.lastIndexOf('partition')) [layout, count] = [longer, index + 1];
    }
    if (layout === null) return 0;
    this.#endTable();
    this.#layout = layout;
    this.#hasHeader = true;
    return count;
  }

  #readOther(at: number): number {
    const text = this.#lines[at]!.text.trim();
    const stamp = stampOfHeading(text);
    const [, inQuotes, group = inQuotes] = GROUP.exec(text) ?? [];
    // `watch` cuts the command in its header.
    if (group !== undefined && !/\$/.test(group) && !text.startsWith('Every ')) this.#group = group;
    if (stamp !== null) {
      this.#endTable();
      this.#stamp = stamp;
    } else if (GROUP_TOTALS.test(text)) this.#layout = 'totals';
    else if (/#PARTITIONS|#MEMBERS|NEW-OFFSET/.test(text)) this.#layout = null;
    else if (/^Error(: Executing| while)/.test(text)) {
      this.#endTable();
      this.#failure = this.#place;
    } else if (this.#showsOmission(text))
      this.#sheet.remark(
        'The paste lacks rows, as its "..." or its Diff Total shows. The lag may be larger.',
        '从 "..." 或 Diff Total 可以看出粘贴内容缺少部分行，实际积压可能更大。',
      );
    else if (this.#layout !== null && this.#layout !== 'totals' && resemblesRow(text, this.#layout)) {
      throw errorAt(
        this.#place,
        `a column is missing, or the lag is not the log end offset minus the committed offset: ${quoted(text)}. ` +
          'Paste the whole row, or redirect the command to a file',
      );
    }
    return 1;
  }

  #showsOmission(text: string): boolean {
    if (this.#table === null) return false;
    const total = /Diff Total: (\d+)$/.exec(text)?.[1];
    if (total === undefined || this.#sheet.flags.topic !== undefined) return /^(\.{3,}|…+)$/.test(text);
    return [...this.#table.rows.values()].reduce((sum, { lag }) => sum + lag, 0) < Number(total);
  }

  /** A table starts a new reading if it has a time, or repeats a partition. */
  #endTable(): void {
    if (this.#table === null) return;
    const { place, rows } = this.#table;
    let at = this.#sheet.moments.length - 1;
    const repeats = [...rows.keys()].some(({ owners }) => owners.at(-1)?.row === at);
    if (this.#failure !== null && this.#stamp === null && repeats && at >= this.#firstRow)
      throw errorAt(
        this.#failure,
        'a run failed between two readings, so they may not be evenly spaced. Keep only the readings after it',
      );
    this.#failure = null;
    if (at < this.#firstRow || this.#stamp !== null || repeats) at = this.#sheet.addMoment(place, this.#stamp);
    for (const [track, { lag, end, member }] of rows) {
      track.lag.set(at, lag);
      if (end >= 0) track.end.set(at, end);
      setOwner(track, at, member);
    }
    this.#table = null;
    this.#stamp = null;
  }
}

function totalOf(text: string): Row | null {
  const [, group, members, lag] = /^([\w%|-]+)\s+(\d+)\s[^:]*\s(\d+)$/.exec(text.trim()) ?? [];
  if (group === undefined) return null;
  const member = members === '0' ? null : undefined;
  return { group, topic: null, partition: null, rest: '', lag: Number(lag), end: Number.NaN, member, isWhole: true };
}
