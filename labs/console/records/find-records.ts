/**
 * Searches a topic from an offset, a time, its end or its start, optionally filtered by key or text.
 *
 * Consecutive pages have no gaps and no duplicates. `next` holds the position of each partition. It is after the last
 * record shown, or after the scanned range if nothing in it matched.
 */
import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import type { BatchView } from '@mqlab/core/client/consumer/batch-view.ts';
import { partitionKey } from '@mqlab/core/client/consumer/topic-partition.ts';
import { type Bounds, boundsOf, type SkippedPartition } from './partition-bounds.ts';
import { type Range, RangeReader, type Reached, type Reading, readRanges } from './read-range.ts';
import { bytesView, type RecordView } from './record-view.ts';

export interface RecordQuery {
  readonly topic: string;
  /** Null means all partitions. */
  readonly partition: number | null;
  /** `newest` searches backward, and the others search forward. */
  readonly from:
    | { readonly kind: 'newest' | 'oldest' }
    | { readonly kind: 'offset'; readonly offset: number }
    | { readonly kind: 'time'; readonly time: number };
  /** The `next` of the previous page. */
  readonly next: Readonly<Record<string, number>> | null;
  /** Must equal the whole key. */
  readonly key: string | null;
  /** A case-insensitive substring of the key, the value or a header. */
  readonly text: string | null;
  readonly count: number;
}

export interface RecordPage {
  readonly records: readonly RecordView[];
  /** Null on the last page. */
  readonly next: Readonly<Record<string, number>> | null;
  readonly lookedThrough: number;
  /** Whether the time limit was reached before the page was full. */
  readonly isStopped: boolean;
  /** Partitions that could not be searched, for example because they have no leader. */
  readonly skipped: readonly SkippedPartition[];
}

export const RECORDS_MAX = 500;
const SEARCH_MS = 2_500;
/** A search that has made no progress yet waits this long. An empty page would only be followed by the same page. */
const FIRST_DATA_MS = 20_000;
const BYTES_SHOWN = 2_000;
/** A backward search reads one offset per partition first, then ranges that grow by this factor. */
const STEP_GROWTH = 4;
const ESCAPE_DEPTH_MAX = 3;

type FoundRecords = Omit<RecordPage, 'skipped'>;

/** Rejects with TIMEOUT if no data arrives at all. */
export async function findRecords(admin: Admin, reading: Reading, query: RecordQuery): Promise<RecordPage> {
  const { from } = query;
  const { bounds, skipped } = await boundsOf(admin, reading, query, from.kind === 'time' ? from.time : null);
  const reader = new RangeReader(reading);
  const search = new Search(reader, query);
  const searching = from.kind === 'newest' ? search.back(bounds) : search.forward(beginnings(query, bounds));
  const page = await searching.finally(() => reader.close());
  // A skipped partition keeps its position for the next page.
  return { ...page, next: page.next === null ? null : { ...query.next, ...page.next }, skipped };
}

class Search {
  readonly #reader: RangeReader;
  readonly #query: RecordQuery;
  readonly #startMs = performance.now();
  readonly #fits: (record: BatchView) => boolean;
  #lookedThrough = 0;
  #hasProgress = false;

  constructor(reader: RangeReader, query: RecordQuery) {
    this.#reader = reader;
    this.#query = query;
    this.#fits = filterOf(query);
  }

  #isTimeUp(): boolean {
    const elapsedMs = performance.now() - this.#startMs;
    if (!this.#hasProgress && elapsedMs >= FIRST_DATA_MS) throw noDataError(this.#query.topic);
    return this.#hasProgress && elapsedMs >= SEARCH_MS;
  }

  async #read(ranges: readonly Range[], see: (record: BatchView) => boolean): Promise<Reached> {
    const isTimeUp = (reached: Reached): boolean => {
      this.#hasProgress ||= ranges.some(
        ({ topic, partition, from }) => reached.get(partitionKey(topic, partition))! > from,
      );
      return this.#isTimeUp();
    };
    const reached = await this.#reader.read(ranges, isTimeUp, see);
    this.#hasProgress = true;
    return reached;
  }

  async forward(ranges: readonly Range[]): Promise<FoundRecords> {
    const { count } = this.#query;
    const found = new Map<number, RecordView[]>(ranges.map(({ partition }) => [partition, []]));
    const reached = await this.#read(ranges, (record) => {
      this.#lookedThrough++;
      const own = found.get(record.partition)!;
      if (this.#fits(record)) own.push(viewOf(record));
      // One extra record shows that there is another page.
      return own.length <= count;
    });
    const records = [...found.values()].flat().sort(byTime).slice(0, count);
    const shown = new Set(records);
    const next: Record<string, number> = {};
    let isMore = false;
    for (const range of ranges) {
      const left = found.get(range.partition)!.find((record) => !shown.has(record));
      const at = left?.offset ?? reached.get(partitionKey(range.topic, range.partition))!;
      next[range.partition] = at;
      isMore ||= at < range.until;
    }
    const isStopped = records.length < count && isMore;
    return { records, next: isMore ? next : null, lookedThrough: this.#lookedThrough, isStopped };
  }

  async back(bounds: readonly Bounds[]): Promise<FoundRecords> {
    const { count, topic, key, text, next } = this.#query;
    const found = new Map<number, RecordView[]>(bounds.map(({ partition }) => [partition, []]));
    const down = new Map(bounds.map(({ partition, end }) => [partition, Math.min(end, next?.[partition] ?? end)]));
    let step = 1;
    const isOpen = ({ partition, start }: Bounds): boolean =>
      down.get(partition)! > start && found.get(partition)!.length <= count;
    while (bounds.some(isOpen) && !this.#isTimeUp()) {
      const ranges = bounds.filter(isOpen).map(({ partition, start }) => {
        const until = down.get(partition)!;
        return { topic, partition, from: Math.max(start, until - step), until };
      });
      const read = new Map<number, RecordView[]>(ranges.map(({ partition }) => [partition, []]));
      const reached = await this.#read(ranges, (record) => {
        this.#lookedThrough++;
        const own = read.get(record.partition)!;
        if (this.#fits(record)) own.push(viewOf(record));
        // Only the newest records of the range are needed.
        if (own.length > count * 2) own.splice(0, own.length - count - 1);
        return true;
      });
      for (const { partition, from, until } of ranges) {
        // An incomplete range is read again, because its newest records may be missing.
        if (reached.get(partitionKey(topic, partition))! < until) continue;
        found.get(partition)!.unshift(...read.get(partition)!);
        down.set(partition, from);
      }
      // Without a filter or gaps, one page never needs more than this from a partition.
      const isDense = key === null && text === null && [...read.values()].every((own) => own.length > 0);
      step = isDense ? Math.min(step * STEP_GROWTH, count + 1) : step * STEP_GROWTH;
    }
    const records = [...found.values()].flat().sort(byTime).reverse().slice(0, count);
    const shown = new Set(records);
    const before: Record<string, number> = {};
    let isMore = false;
    for (const { partition, start } of bounds) {
      const left = found.get(partition)!.findLast((record) => !shown.has(record));
      before[partition] = left === undefined ? down.get(partition)! : left.offset + 1;
      isMore ||= before[partition] > start;
    }
    const isStopped = records.length < count && isMore;
    return { records, next: isMore ? before : null, lookedThrough: this.#lookedThrough, isStopped };
  }
}

function byTime(a: RecordView, b: RecordView): number {
  if (a.partition === b.partition) return a.offset - b.offset;
  return a.timestamp - b.timestamp || a.partition - b.partition;
}

/** Replaces JSON's escapes, such as `\u5317` and `\"`, wherever they are. A payload may only contain JSON. */
function unescaped(text: string): string {
  return text.replace(/\\(?:u[\da-fA-F]{4}|["\\/bfnrt])/g, (each) => JSON.parse(`"${each}"`));
}

/** Finds text as it is stored and as JSON means it, also in JSON within a JSON string. */
function contains(text: string, wanted: string, depth = 0): boolean {
  if (text.toLowerCase().normalize().includes(wanted)) return true;
  return depth < ESCAPE_DEPTH_MAX && text.includes('\\') && contains(unescaped(text), wanted, depth + 1);
}

function filterOf({ key, text }: RecordQuery): (record: BatchView) => boolean {
  const wantedKey = key === null ? null : Buffer.from(key);
  const wanted = text?.toLowerCase().normalize() ?? null;
  const has = (field: Buffer | string | null): boolean => field !== null && contains(field.toString(), wanted!);
  const isKey = (bytes: Buffer | null): boolean =>
    bytes !== null && (bytes.equals(wantedKey!) || (bytes.includes('\\') && unescaped(bytes.toString()) === key));
  return (record) => {
    if (key !== null && !isKey(record.key)) return false;
    if (wanted === null || has(record.value) || has(record.key)) return true;
    return record.headers().some(({ key: name, value }) => has(name) || has(value));
  };
}

function viewOf(record: BatchView, bytesMax = BYTES_SHOWN): RecordView {
  return {
    topic: record.topic,
    partition: record.partition,
    offset: record.offset,
    timestamp: record.timestamp,
    key: bytesView(record.key, bytesMax),
    value: bytesView(record.value, bytesMax),
    headers: record.headers().map(({ key, value }) => ({ name: key, value: bytesView(value, bytesMax) })),
  };
}

function beginnings({ topic, from, next }: RecordQuery, bounds: readonly Bounds[]): Range[] {
  return bounds.map(({ partition, start, end, atTime }) => {
    // A partition that earlier pages skipped is not in `next`.
    const at = next?.[partition] ?? (from.kind === 'offset' ? from.offset : from.kind === 'time' ? atTime : start);
    return { topic, partition, from: Math.min(end, Math.max(start, at)), until: end };
  });
}

/** Reads one record, truncating each field to `bytesMax`. Returns null if there is no record at the offset. */
export async function readRecord(
  admin: Admin,
  reading: Reading,
  place: { readonly topic: string; readonly partition: number; readonly offset: number },
  bytesMax: number,
): Promise<RecordView | null> {
  const { topic, partition, offset } = place;
  const { bounds, skipped } = await boundsOf(admin, reading, place);
  if (skipped.length > 0) throw new ClientError('LEADER_NOT_AVAILABLE', skipped[0]!.reason);
  if (offset < bounds[0]!.start || offset >= bounds[0]!.end) return null;
  let found: RecordView | null = null;
  const range = { topic, partition, from: offset, until: offset + 1 };
  const reached = await readRanges(reading, [range], { untilMs: performance.now() + FIRST_DATA_MS }, (record) => {
    found = viewOf(record, bytesMax);
    return false;
  });
  if (reached.get(partitionKey(topic, partition)) === offset) throw noDataError(topic);
  return found;
}

function noDataError(topic: string): ClientError {
  const causes = 'Check the network and the consumer quota of the client id mqlab-console.';
  return new ClientError('TIMEOUT', `No records of ${topic} arrived within ${FIRST_DATA_MS / 1000} s. ${causes}`);
}
