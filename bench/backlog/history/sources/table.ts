/** Reads a table of times and lags. It is wide (a column per series), long (a row per series and time), or both. */

import { sum } from '@mqlab/core/support/lists.ts';
import { isClusterLabel } from '../../../common/prometheus/labels.ts';
import type { Labels } from '../../../common/prometheus/query.ts';
import { Counts, isCount, isMissing, isQuantity } from './counts.ts';
import { errorAt, listed, type Place, quoted, where } from './messages.ts';
import { labelsIn } from './scrape.ts';
import { type Label, labelOf, type Meaning, meaningOf } from './series-names.ts';
import { copied, type Sheet, setOwner, type Track, type Values } from './sheet.ts';
import { type Cells, cellsOf, isBlank, namesTime, type Shape, stampOfCell } from './table-shape.ts';
import { problemIn } from './transcript.ts';

/** Where the rows with the same labels store their values. */
interface Targets {
  readonly cells: readonly { readonly column: number; readonly track: Track; readonly values: Values }[];
  lastRow: number;
}

const LABEL_SETS_MAX = 200_000;
const SUMMARY = /^(#|\(\d+ rows?\)|(grand )?total|sum|mean|average|avg|min|max|[合总]计)/i;
/** A column in which a script records how a reading went, and the values that say that it went wrong. */
const OUTCOME = /^(errors?|err|warnings?|status|state|result)$/i;
const FAILURE =
  /err|fail|warn|time ?out|timed out|stall|stop|rewind|partial|incomplete|unavailable|offline|rebalanc|dead|down|stale/i;
const MEMBER_COUNT = /^(consumers|members)$/i;
/** Formatted values have three digits. */
const ROUNDING = 0.02;

function isLagColumn(name: string): boolean {
  const { measure, partition } = meaningOf(name);
  return partition !== null ? measure !== 'other' : measure === 'lag' && /lag$/i.test(name);
}

const namesCluster = (label: string): boolean => isClusterLabel(label) || /^vhost$/i.test(label);

export class TableReader {
  readonly #sheet: Sheet;
  readonly #file: string;
  readonly #shape: Shape;
  readonly #counts = new Counts();
  readonly #labels: (readonly [column: number, label: Label])[] = [];
  readonly #valueColumns: number[] = [];
  readonly #targets = new Map<string, Targets>();
  /** A time of day repeats every day, and a local time when daylight saving time ends. */
  readonly #rowsByTime = new Map<string, number[]>();
  readonly #ignored = new Set<string>();
  readonly #clusterColumns: number[] = [];
  /** Columns of text that mqlab does not know. */
  readonly #textColumns: number[] = [];
  readonly #outcomeColumns: number[] = [];
  /** The rows whose partition cell is empty. */
  readonly #blanks: { readonly place: Place; readonly row: number; readonly track: Track }[] = [];
  readonly #namesLag: boolean;
  #countColumn: number | undefined;
  #memberColumn: number | undefined;
  #hasLag = false;
  #line = 0;
  #row = -1;

  constructor(sheet: Sheet, file: string, shape: Shape) {
    this.#sheet = sheet;
    this.#file = file;
    this.#shape = shape;
    this.#classifyColumns();
    if (this.#valueColumns.length > 1 && !shape.header.some(Boolean))
      throw errorAt(
        { file, line: shape.start + 1 },
        'several numbers and no header. Add a line that names the columns, such as time,partition,lag',
      );
    const rows = this.#labels.length === 0 ? [[]] : shape.sample;
    this.#namesLag = rows.some((cells) => this.#seriesOf(cells).some(({ measure }) => measure === 'lag'));
  }

  read(lines: readonly string[]): void {
    for (const cells of cellsOf(lines, this.#shape.delimiter)) {
      const place = { file: this.#file, line: ++this.#line };
      if (isBlank(cells)) continue;
      if (this.#line > this.#shape.start) this.#readRow(cells, place);
      else if (cells.join() !== this.#shape.header.join()) this.#readNote(cells.filter(Boolean).join(' '), place);
    }
  }

  end(): void {
    const { delimiter, header, start } = this.#shape;
    const ignored = listed(this.#ignored);
    if (!this.#hasLag) this.#sheet.clusters.check(this.#sheet.remark);
    if (!this.#hasLag) {
      throw errorAt(
        { file: this.#file, line: Math.max(1, start) },
        `no column is the group's lag in records: found ${ignored || listed(header)}. ` +
          'Export kafka_consumergroup_lag, or name the right column "lag"',
      );
    }
    this.#counts.end(delimiter, this.#sheet.remark);
    this.#checkBlanks();
    if (ignored !== '')
      this.#sheet.remark(`Not read as a lag in records: ${ignored}.`, `以下数据不是积压条数，已忽略：${ignored}。`);
  }

  /** An empty partition cell marks a total only if the partitions of that time add up to it. */
  #checkBlanks(): void {
    const numbered = [...this.#sheet.tracks.values()].filter(({ partition }) => partition !== null);
    const lagOf = ({ lag, end, committed }: Track, row: number): number =>
      lag.at(row) || end.at(row) - committed.at(row) || 0;
    for (const { place, row, track } of this.#blanks) {
      const parts = numbered.filter(({ topic }) => topic === (track.topic ?? topic));
      const [total, ofParts] = [lagOf(track, row), sum(parts, (each) => lagOf(each, row))];
      if (parts.length > 0 && Math.abs(total - ofParts) > ROUNDING * total)
        throw errorAt(
          place,
          'the partition is empty, and the lag is not the sum of the others. Write its number, or "total"',
        );
    }
  }

  #classifyColumns(): void {
    const { header, sample, timeColumns, start } = this.#shape;
    const texts: number[] = [];
    for (const [column, name] of header.entries()) {
      if (timeColumns.includes(column)) continue;
      const cells = sample.map((row) => row[column] ?? '').filter((cell) => !isMissing(cell));
      const mostly = (test: (cell: string) => boolean): boolean =>
        2 * cells.slice(0, 20).filter(test).length >= Math.min(20, cells.length);
      const label = labelOf(name);
      if (timeColumns.length === 0 && namesTime(name) && this.#sheet.flags.interval === undefined) {
        throw errorAt(
          { file: this.#file, line: start + 1 },
          `${quoted(cells[0] ?? '')} is not a time. Write 2025-01-31 14:00:00, name the unit as in "time (s)", or pass --interval`,
        );
      }
      if (MEMBER_COUNT.test(name)) this.#countColumn = column;
      if (OUTCOME.test(name) && (cells.length === 0 || !mostly(isQuantity))) this.#outcomeColumns.push(column);
      else if (namesCluster(name) && !/lag/i.test(name) && !mostly(isQuantity)) this.#clusterColumns.push(column);
      else if (label === 'member') this.#memberColumn = column;
      else if (label !== undefined && !(label === 'name' && mostly(isCount))) this.#labels.push([column, label]);
      else if (name === '' && (cells.length === 0 || header.some(Boolean))) continue;
      else if (mostly(isCount)) this.#valueColumns.push(column);
      else if (mostly(isQuantity)) this.#ignored.add(`${name} (${cells[0]})`);
      else if (isLagColumn(name)) this.#sheet.omit('unreadable', `${quoted(name)} (${quoted(cells[0]!)})`);
      else texts.push(column);
    }
    // Other text, such as a note, names a series only if nothing else tells the rows of one time apart.
    const repeats = 1.5 * new Set(sample.map((cells) => this.#timeOf(cells))).size <= sample.length;
    if (this.#labels.length === 0 && repeats && timeColumns.length > 0)
      for (const column of texts.concat(this.#memberColumn ?? [])) this.#labels.push([column, 'name']);
    else this.#textColumns.push(...texts.filter((column) => this.#isPerTopic(column)));
  }

  /** Whether each topic has one value in this column, as it has one cluster. */
  #isPerTopic(column: number): boolean {
    const topicAt = this.#labels.find(([, label]) => label === 'topic')?.[0];
    if (topicAt === undefined || /client|consumer|member/i.test(this.#shape.header[column]!)) return false;
    const byTopic = Map.groupBy(this.#shape.sample, (cells) => cells[topicAt]);
    return [...byTopic.values()].every((rows) => rows.every((cells) => cells[column] === rows[0]![column]));
  }

  #timeOf(cells: Cells): string {
    return this.#shape.timeColumns.map((column) => cells[column] ?? '').join(' ');
  }

  #seriesOf(cells: Cells): (Meaning & { readonly column: number; readonly name: string })[] {
    const given: Partial<Record<Label, string>> = {};
    for (const [column, label] of this.#labels) given[label] = `${given[label] ?? ''} ${cells[column] ?? ''}`.trim();
    return this.#valueColumns.map((column) => {
      const title = this.#shape.header[column] || 'value';
      const name = given.name === undefined ? title : `${given.name} ${title.replace(/^_?value$/i, '')}`.trim();
      return { ...meaningOf(name, given), column, name };
    });
  }

  #targetsOf(cells: Cells, place: Place): Targets {
    const columns = [...this.#labels.map(([column]) => column), ...this.#clusterColumns, ...this.#textColumns];
    const key = columns.map((column) => cells[column]).join('\0');
    const known = this.#targets.get(key);
    if (known !== undefined) return known;
    if (this.#targets.size >= LABEL_SETS_MAX)
      throw errorAt(place, `more than ${LABEL_SETS_MAX} series. Export one group`);
    const used = new Set<Values>();
    const isLabeled = this.#labels.some(([, label]) => label === 'topic' || label === 'partition');
    const ofRow = Object.fromEntries(columns.map((column) => [this.#shape.header[column], cells[column] ?? '']));
    const stored = this.#seriesOf(cells).flatMap(({ measure, column, name, ...identity }) => {
      const isPart = !isLabeled && identity.partition !== null;
      if (measure === 'other' || (measure === 'unnamed' && this.#namesLag && !isPart)) {
        this.#ignored.add(copied(name));
        return [];
      }
      const labels: Labels = { ...ofRow, ...labelsIn(name) };
      if (!this.#sheet.clusters.selects(labels)) return [];
      this.#hasLag ||= measure !== 'end' && measure !== 'start';
      const field = measure === 'unnamed' ? 'lag' : measure;
      let track = this.#sheet.track(identity, isLabeled ? undefined : name);
      if (track !== null && used.has(track[field]))
        track = this.#sheet.track({ ...identity, origin: `#${column}` }, name);
      if (track === null) return [];
      this.#sheet.clusters.add(labels, namesCluster);
      const unknown = Object.entries(labels).filter(([label]) => (labelOf(label) ?? 'origin') === 'origin');
      this.#sheet.clusters.addUnknown(Object.fromEntries(unknown), track.topic);
      // A partition belongs to the group even if all of its cells are empty.
      if (field === 'lag' && track.lag.isEmpty && (measure === 'lag' || identity.partition !== null))
        track.lag.set(0, Number.NaN);
      used.add(track[field]);
      return [{ column, track, values: track[field] }];
    });
    const targets = { cells: stored, lastRow: -1 };
    this.#targets.set(copied(key), targets);
    return targets;
  }

  #readRow(cells: Cells, place: Place): void {
    const { header, delimiter } = this.#shape;
    const time = this.#timeOf(cells);
    if (!/^\d/.test(time)) {
      const isNote =
        !this.#valueColumns.some((column) => isQuantity(cells[column] ?? '')) &&
        !this.#labels.some(([column, label]) => label === 'partition' && /^\d+$/.test(cells[column] ?? '')) &&
        (cells.length < header.length || stampOfCell(time, '') === null);
      if (cells.every((cell, at) => cell === header[at])) return;
      if (isNote && cells.filter(Boolean).length > 1 && time !== '' && time === this.#timeOf(header))
        throw errorAt(place, 'a second table starts here, with other columns. Put each table in its own file');
      if (isNote) this.#readNote(cells.filter(Boolean).join(' '), place);
      if (isNote || SUMMARY.test(time.trim() || (cells.filter(Boolean).length < header.length ? cells[0]! : '')))
        return;
    }
    if (cells.length > header.length && cells.slice(header.length).some(Boolean)) {
      throw errorAt(
        place,
        `${cells.length} fields where the table has ${header.length}. ${delimiter === ' ' ? 'Expected a time and a lag, as in "14:05 1.2M"' : `Remove ${JSON.stringify(delimiter)} from the values, or quote them`}`,
      );
    }
    if (cells.length > this.#shape.timeColumns.length && cells.length <= this.#valueColumns.at(-1)!)
      throw errorAt(
        place,
        `${cells.length} fields where the table has ${header.length}. Complete the line, or delete it`,
      );
    const targets = this.#targetsOf(cells, place);
    if (targets.cells.length === 0) return;
    this.#row = this.#rowOf(time, targets, place);
    targets.lastRow = this.#row;
    const member = cells[this.#countColumn ?? -1] === '0' ? '' : cells[this.#memberColumn ?? -1];
    const { track: first } = targets.cells[0]!;
    if (this.#labels.some(([column, label]) => label === 'partition' && !cells[column]))
      this.#blanks.push({ place, row: this.#row, track: first });
    for (const column of this.#outcomeColumns) {
      const [title, cell = ''] = [header[column]!, cells[column]];
      if (/^(err|warn)/i.test(title) ? !isMissing(cell) && !/^(no|false|ok|0)$/i.test(cell) : FAILURE.test(cell))
        this.#sheet.omit('source-warning', `${quoted(cell)} (${where(place)})`, this.#row);
    }
    for (const { column, track, values } of targets.cells) {
      this.#counts.store(cells[column] ?? '', values, this.#row, place);
      if (member !== undefined) setOwner(track, this.#row, isMissing(member) ? null : member);
    }
  }

  /** An error or an ellipsis belongs to the reading above it. In the title, it belongs to all. */
  #readNote(text: string, place: Place): void {
    const isProblem = problemIn(text) !== null || /\bPartialData\b/.test(text);
    const kind = isProblem ? 'source-warning' : /^(\.{3,}|…)$/.test(text) && this.#row >= 0 ? 'missing-rows' : null;
    if (kind !== null)
      this.#sheet.omit(kind, `${quoted(text)} (${where(place)})`, this.#row < 0 ? undefined : this.#row);
  }

  #rowOf(time: string, { cells, lastRow }: Targets, place: Place): number {
    const { header, timeColumns } = this.#shape;
    if (timeColumns.length === 0) return lastRow < this.#row ? this.#row : this.#sheet.addMoment(place, null);
    const rows = this.#rowsByTime.get(time) ?? [];
    const isFree = (row: number): boolean => Number.isNaN(cells[0]!.values.at(row));
    const known = rows.find((row) => row > lastRow) ?? rows.find(isFree);
    if (known !== undefined) return known;
    const stamp = stampOfCell(time, header[timeColumns[0]!] ?? '');
    if (stamp === null) throw errorAt(place, `${quoted(time)} is not a time. Expected one such as 2025-01-31 14:00:00`);
    // A script may read the clock again for each partition.
    const before = this.#sheet.moments[this.#row]?.stamp?.seconds;
    if (lastRow < this.#row && before?.some((each, at) => Math.abs(each - stamp.seconds[at]!) <= 1)) return this.#row;
    const row = this.#sheet.addMoment(place, stamp);
    if (this.#labels.length > 0) this.#rowsByTime.set(copied(time), [...rows.slice(-400), row]);
    return row;
  }
}
