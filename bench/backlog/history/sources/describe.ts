/** Finds the readings in a pasted terminal session: tables of offsets between prompts, warnings and dates. */
import { sum } from '@mqlab/core/support/lists.ts';
import { headerOf, type Layout, likeliestLayout, type Row, resemblesRow, rowOf, wordsOf } from './describe-rows.ts';
import { errorAt, type Place, quoted, where } from './messages.ts';
import { isInRow, type Sheet, setOwner, type Track } from './sheet.ts';
import { leadingStamp, stampOf, stampOfHeading } from './stamps.ts';
import { Transcript } from './transcript.ts';

/** How many lines one wrapped row can take. */
const WRAPS_MAX = 5;
const ROW_CHARACTERS_MAX = 4000;
const GROUP =
  /(?:\s(?:--group(?:Name)?|-g)[ =]+|^Consumer group (?=['`])|^GROUP\s+(?=\S+\s*$))(?:['"`]([^'"`]+)['"`]|([^\s;|'"\\]+))/;
/** `consumerProgress` without a group lists the total of each. */
const GROUP_TOTALS = /^Group\s.*#Diff Total/;
/** `rpk group describe --print-lag-per-topic`. */
const TOPIC_TOTALS = /^TOPIC\s+LAG$/;

interface Summary {
  readonly group: string | null;
  readonly place: Place;
  members?: number;
  lag?: number;
}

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
    return (
      GROUP_TOTALS.test(text.trim()) ||
      /^TOTAL-LAG\s+\d+\s*$/.test(lineOf(line).text) ||
      (headerOf(text)?.includes('end') && !/(?<!last)time|date|"/i.test(text))
    );
  });
}

export const guessLayout = (head: readonly string[]): Layout | null =>
  likeliestLayout(head.map((line) => lineOf(line).text));

export class DescribeReader {
  readonly #sheet: Sheet;
  readonly #file: string;
  readonly #transcript: Transcript;
  #layout: Layout | 'totals' | 'topics' | null;
  #lines: Line[] = [];
  #line = 1;
  #hasHeader = false;
  #group: string | null = null;
  #summary: Summary | null = null;
  /** Since the last table. The lag per topic of several groups is in one table, which does not name them. */
  #summaries = 0;
  /** The rows since the last header. */
  #table: { readonly place: Place; readonly rows: Map<Track, Row> } | null = null;

  constructor(sheet: Sheet, file: string, head: readonly string[]) {
    this.#sheet = sheet;
    this.#file = file;
    this.#transcript = new Transcript(sheet, () => this.#endTable());
    this.#layout = guessLayout(head);
  }

  read(lines: readonly string[]): void {
    this.#lines = this.#lines.concat(lines.map(lineOf));
    this.#consume(2 * WRAPS_MAX);
  }

  end(): void {
    this.#consume(0);
    this.#endSummary();
    this.#transcript.end();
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
    const { text, time } = this.#lines[at]!;
    const [row, count] =
      typeof layout === 'string'
        ? [layout === 'totals' ? totalOf(text) : topicTotalOf(text), 1]
        : this.#unwrap(at, layout, true);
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
    if (this.#table === null && time !== undefined) this.#transcript.setTime(stampOf(time), true);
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
      if (next === undefined || next.trim() === '' || rowOf(next, layout) !== null) break;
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
    this.#transcript.sawHeader(this.#place);
    return count;
  }

  #readOther(at: number): number {
    const text = this.#lines[at]!.text.trim();
    const [, inQuotes, group = inQuotes] = GROUP.exec(text) ?? [];
    if (group !== undefined || stampOfHeading(text) !== null) this.#endSummary();
    // `watch` cuts the command in its header.
    if (group !== undefined && !/\$/.test(group) && !text.startsWith('Every ')) this.#group = group;
    if (this.#readSummary(text) || this.#transcript.read(text, this.#place)) return 1;
    const layout = this.#layout;
    if (GROUP_TOTALS.test(text)) this.#layout = 'totals';
    else if (TOPIC_TOTALS.test(text)) this.#layout = this.#summaries === 1 ? 'topics' : null;
    else if (/#PARTITIONS|#MEMBERS|NEW-OFFSET/.test(text)) this.#layout = null;
    else if (this.#showsOmission(text)) this.#transcript.report('missing-rows', quoted(text));
    else if (Array.isArray(layout) && resemblesRow(text, layout)) {
      throw errorAt(
        this.#place,
        `a column is missing, or the lag is not the log end offset minus the committed offset: ${quoted(text)}. ` +
          'Paste the whole row, or redirect the command to a file',
      );
    } else if (Array.isArray(layout) && this.#startsAsRow(text))
      this.#transcript.report('unreadable', `${quoted(text)} (${where(this.#place)})`);
    return 1;
  }

  /** Reads the lines that rpk prints above a group's table. */
  #readSummary(text: string): boolean {
    const [, field, value] = /^(STATE|MEMBERS|TOTAL-LAG|ERROR)\s+(\S.*)$/.exec(text) ?? [];
    if (value === undefined || (field === 'ERROR' && this.#summary === null)) return false;
    if (field === 'STATE' ? !/^[A-Z][a-z]\w+$/.test(value) : field !== 'ERROR' && !/^\d+$/.test(value)) return false;
    if (this.#summary === null) {
      this.#endTable();
      this.#summary = { group: this.#group, place: this.#place };
      this.#summaries++;
    }
    if (field === 'MEMBERS') this.#summary.members = Number(value);
    else if (field === 'TOTAL-LAG') this.#summary.lag = Number(value);
    else if (this.#sheet.wants(this.#group) && !/^(Stable|Empty)$/.test(value))
      this.#transcript.report(
        /Rebalanc|Assigning|Reconciling/.test(value) ? 'during-rebalance' : 'source-warning',
        quoted(text),
      );
    return true;
  }

  /** A summary without a table gives the total lag. */
  #endSummary(): void {
    const { group = null, place, lag } = this.#summary ?? {};
    if (this.#table === null && lag !== undefined) {
      const row = sumRow(group, null, lag);
      const track = this.#sheet.track(row);
      if (track !== null) this.#table = { place: place!, rows: new Map([[track, row]]) };
    }
    if (this.#summary !== null) this.#endTable();
    this.#summary = null;
  }

  #showsOmission(text: string): boolean {
    if (this.#table === null) return false;
    const total = /Diff Total: (\d+)$/.exec(text)?.[1];
    return total === undefined
      ? /^[[(<]?(\.{3,}|…+)[\])>]?$|^\W+(\w+ )*(truncated|snip|omitted|more rows)\W*$/i.test(text)
      : this.#isBelow(Number(total));
  }

  #isBelow(total: number): boolean {
    const lag = sum([...this.#table!.rows.values()], (row) => Math.max(0, row.lag) || 0);
    return this.#sheet.flags.topic === undefined && lag < total;
  }

  /** Whether it starts with a topic of the current table, or with its group and such a topic. */
  #startsAsRow(text: string): boolean {
    const [first, second = '0'] = wordsOf(text);
    return [...(this.#table?.rows.values() ?? [])].some(({ group, topic }) =>
      group === null ? first === topic && /^[\d?-]/.test(second) : first === group && second === topic,
    );
  }

  #endTable(): void {
    if (this.#table === null) return;
    const { place, rows } = this.#table;
    const { lag: total, members } = this.#summary ?? {};
    if (total !== undefined && this.#isBelow(total)) this.#transcript.report('missing-rows', `TOTAL-LAG ${total}`);
    // A narrow terminal cuts every row, and an incomplete paste only the last.
    const first = [...rows.values()].findIndex(({ isCut }) => isCut);
    const cut = first > 0 && first === rows.size - 1 ? [...rows.keys()][first] : undefined;
    if (cut !== undefined) this.#transcript.report('cut-off', cut.name);
    const last = this.#sheet.moments.length - 1;
    const at = this.#transcript.rowFor(
      place,
      [...rows.keys()].some((track) => isInRow(track, last)),
    );
    if (members !== undefined) this.#sheet.members.set(at, members);
    for (const [track, { lag, end, start = -1, member, isUncommitted, error }] of rows) {
      track.lag.set(at, lag);
      if (end >= 0) track.end.set(at, end);
      if (start >= 0) track.start.set(at, start);
      if (isUncommitted && lag > 1) this.#sheet.omit('no-commit', track.name, at);
      if (error !== undefined) this.#sheet.omit('source-warning', `${track.name} ${quoted(error)}`, at);
      if (track !== cut || member !== undefined) setOwner(track, at, member);
    }
    [this.#table, this.#summary, this.#summaries] = [null, null, 0];
  }
}

function sumRow(group: string | null, topic: string | null, lag: number, member?: null): Row {
  return { group, topic, partition: null, rest: '', lag, end: Number.NaN, member, isWhole: true };
}

function topicTotalOf(text: string): Row | null {
  const [, topic, lag] = /^([\w.-]+)\s+(\d+)$/.exec(text.trim()) ?? [];
  return topic === undefined || /^(GROUP|MEMBERS|TOTAL-LAG|COORDINATOR.*)$/.test(topic)
    ? null
    : sumRow(null, topic, Number(lag));
}

function totalOf(text: string): Row | null {
  const [, group, members, lag] = /^([\w%|-]+)\s+(\d+)\s[^:]*\s(\d+)$/.exec(text.trim()) ?? [];
  return group === undefined ? null : sumRow(group, null, Number(lag), members === '0' ? null : undefined);
}
