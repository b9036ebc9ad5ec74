/**
 * Follows a large table as the exact difference from its original rows, so that its size changes no verdict.
 *
 *     body: the original rows, in buckets with checksums │ tail: where new rows usually go, read whole
 *
 * The body is copied, one line of text per row, at the start if that is cheap, and otherwise when it first changes. From
 * then on, a changed bucket is compared with its copy. Only the rows that differ are parsed. The old values of a change
 * before the copy are unknown, which `coverage` shows. It normally happens in the warm-up, from which no total is learned.
 */
import {
  assemble,
  type Collection,
  type Entry,
  entryOf,
  type Lens,
  type Row,
  type Schema,
  textOfRow,
} from './collection.ts';
import type { Census } from './existing/census.ts';
import { LARGE_ROWS, type Scope } from './store.ts';

/** A large table within one consistent read. A boundary is in the table's own notation. */
export interface LargeTable {
  /** Changes when this table is written, possibly late. */
  readonly stamp: string;
  /** Changes at once when this table is written, and possibly when another is. */
  readonly activity: string;
  /** Something other than the service's requests, such as a trigger, may write to it. */
  readonly mayBeWritten: boolean;
  /** Its first write would need the copy, and a slow read in the warm-up makes the service look slow. */
  readonly isCopiedAtStart?: boolean;
  /** Where the tail starts. Undefined if new rows can be anywhere. */
  boundary(): Promise<string | undefined>;
  tail(boundary: string): Promise<string>;
  /** @param isNeeded Whether a bucket of this name is new, and its lines will be requested. */
  buckets(
    boundary: string | undefined,
    isNeeded: (name: string) => boolean,
  ): Promise<[name: string, checksum: string][]>;
  linesOf(buckets: readonly string[], boundary: string | undefined): AsyncIterable<[name: string, lines: string]>;
  parse(line: string): Row;
}

const COPY_BYTES_MAX = 2 ** 30;
/** Of a copy that may never be needed. */
const EARLY_BYTES_MAX = 64 * 1024 * 1024;
/** The body of a table that has only grown at its tail is scanned for at most a twentieth of the time, or when idle. */
const PAUSE_FACTOR = 20;
/** Shorter than the time after which a missing effect counts as lost. */
const IDLE_MS = 800;

export class Mirror {
  /** A bulk load in the warm-up has changed too many rows to list them. The table needs a new mirror. */
  isOutgrown = false;
  /** By line: how many such rows were added, or removed if negative. */
  readonly #difference = new Map<string, { count: number; entry?: Entry }>();
  #collection: Collection;
  #boundary: string | undefined;
  #tail = '';
  #checksums: Map<string, string> | undefined;
  #copy: Map<string, Buffer> | undefined;
  /** Returns the rows that were copied at the start. */
  #earlyRows: (() => Iterable<Row>) | undefined;
  /** The body has changed, or is expected to. */
  #isBodyInUse = false;
  #originals: NonNullable<Collection['originals']> = 'known';
  readonly #mayCopyEarly: boolean;
  #coverage = 0;
  #problem: string | undefined;
  #isWritten = false;
  #marks: Pick<LargeTable, 'stamp' | 'activity'> | undefined;
  #pauseEndsAtMs = 0;
  /** When a read last skipped the body, unless it has been scanned since. */
  #skippedAtMs: number | undefined;

  constructor(store: string, name: string, schema: Schema, mayCopyEarly = false) {
    this.#mayCopyEarly = mayCopyEarly;
    this.#collection = assemble(store, name, schema, []);
  }

  get isDue(): boolean {
    return this.#skippedAtMs !== undefined && performance.now() - this.#skippedAtMs > IDLE_MS;
  }

  survey(census: Census): void {
    if (this.#earlyRows === undefined) census.isComplete = false;
    else for (const row of this.#earlyRows()) census.add(textOfRow(row));
  }

  async read(table: LargeTable, scope: Scope, isNamed: boolean): Promise<Collection> {
    this.#isWritten ||= isNamed;
    const mark = this.#isWritten || table.mayBeWritten ? 'activity' : 'stamp';
    const isSame = table[mark] === this.#marks?.[mark];
    if (this.#problem !== undefined || (isSame && !this.isDue && !scope.isThorough)) return this.#collection;
    if (this.#checksums === undefined) await this.#start(table, scope);
    else {
      const tail = await this.#tailOf(table);
      this.#compare([this.#tail], [tail]);
      this.#tail = tail;
      const maySkip = !this.#isBodyInUse && this.#boundary !== undefined && !isSame && !scope.isThorough;
      if (maySkip && performance.now() < this.#pauseEndsAtMs) this.#skippedAtMs = performance.now();
      else await this.#scan(table, scope);
      this.isOutgrown = scope.phase !== 'measuring' && this.#difference.size > LARGE_ROWS;
      if (this.isOutgrown) return this.#collection;
    }
    this.#marks = { stamp: table.stamp, activity: table.activity };
    this.#isWritten ||= this.#difference.size > 0 || this.#coverage > 0;
    this.#collection = this.#assemble(table, scope.lens);
    return this.#collection;
  }

  async #tailOf(table: LargeTable): Promise<string> {
    return this.#boundary === undefined ? '' : table.tail(this.#boundary);
  }

  async #start(table: LargeTable, { phase, lens }: Scope): Promise<void> {
    this.#boundary = await table.boundary();
    this.#tail = await this.#tailOf(table);
    const checksums = new Map(await table.buckets(this.#boundary, () => false));
    if (phase === 'start') {
      this.#checksums = checksums;
      if (this.#mayCopyEarly) await this.#copyEarly(table, checksums);
      if (table.isCopiedAtStart && this.#copy === undefined) await this.#copyBody(table, lens, checksums);
      return;
    }
    this.#originals = 'unknown';
    await this.#copyBody(table, lens, checksums);
    this.#compare([], linesWithIds(this.#tail, table, lens));
  }

  /** Gives up if the rows are too long, or if they change meanwhile. */
  async #copyEarly(table: LargeTable, checksums: ReadonlyMap<string, string>): Promise<void> {
    const copy = new Map<string, Buffer>();
    let bytes = 0;
    for await (const [name, lines] of table.linesOf([...checksums.keys()], this.#boundary)) {
      copy.set(name, Buffer.from(lines));
      bytes += lines.length;
      if (bytes > EARLY_BYTES_MAX || !checksums.has(name)) return;
    }
    const parts = [...copy.values(), this.#tail];
    this.#copy = copy;
    this.#earlyRows = function* () {
      for (const lines of parts) for (const line of split(String(lines))) yield table.parse(line);
    };
  }

  async #scan(table: LargeTable, { lens, isThorough }: Scope): Promise<void> {
    const beganMs = performance.now();
    const [old, copy] = [this.#checksums!, this.#copy];
    const checksums = new Map(await table.buckets(this.#boundary, (name) => copy?.has(name) === false));
    this.#pauseEndsAtMs = performance.now() + PAUSE_FACTOR * (performance.now() - beganMs);
    this.#skippedAtMs = undefined;
    const changed = [...checksums.keys()].filter((name) => old.get(name) !== checksums.get(name));
    const outdated = [...old.keys()].filter((name) => old.get(name) !== checksums.get(name));
    const hasChanged = changed.length + outdated.length > 0;
    this.#isBodyInUse ||= hasChanged;
    if (copy === undefined) {
      if (hasChanged) this.#originals = 'unknown';
      // A count or a sum of rows without ids would miss a first change of the body that comes after the warm-up.
      const hasTotals = isThorough && this.#assemble(table, lens).entries.some(({ ids }) => ids.length === 0);
      if (hasChanged || hasTotals) await this.#copyBody(table, lens, checksums);
      return;
    }
    const fresh = new Map<string, string>();
    for await (const [name, lines] of table.linesOf(changed, this.#boundary)) fresh.set(name, lines);
    for (const [name, lines] of fresh) if (copy.has(name)) this.#compare([copy.get(name)!.toString()], [lines]);
    // Rows move between the buckets that have disappeared and those that are new.
    const gone = outdated.filter((name) => !checksums.has(name));
    this.#compare(
      gone.map((name) => copy.get(name)!.toString()),
      changed.flatMap((name) => (copy.has(name) ? [] : fresh.get(name)!)),
    );
    for (const name of gone) copy.delete(name);
    for (const [name, lines] of fresh) copy.set(name, Buffer.from(lines));
    this.#checksums = checksums;
  }

  /** Rows with an id were written during the check, so they are not original. */
  async #copyBody(table: LargeTable, lens: Lens, checksums: ReadonlyMap<string, string>): Promise<void> {
    const old = this.#checksums ?? new Map<string, string>();
    const [copy, copied] = [new Map<string, Buffer>(), new Map<string, string>()];
    const added: string[][] = [];
    let bytes = 0;
    for await (const [name, lines] of table.linesOf([...checksums.keys()], this.#boundary)) {
      bytes += lines.length;
      if (bytes > COPY_BYTES_MAX) {
        this.#coverage++;
        this.#problem = 'its existing rows change, and take more than 1 GiB';
        return;
      }
      copy.set(name, Buffer.from(lines));
      copied.set(name, checksums.get(name) ?? '');
      if (old.get(name) !== copied.get(name)) added.push(linesWithIds(lines, table, lens));
    }
    this.#compare([], added.flat());
    if (added.some(({ length }) => length === 0) || copied.size < old.size) this.#coverage++;
    [this.#copy, this.#checksums, this.#isBodyInUse] = [copy, copied, true];
  }

  #compare(before: readonly string[], after: readonly string[]): void {
    const [old, now] = [before.flatMap(split), after.flatMap(split)];
    while (old.length > 0 && old.at(-1) === now.at(-1)) [old.length, now.length] = [old.length - 1, now.length - 1];
    let start = 0;
    while (start < old.length && old[start] === now[start]) start++;
    const counts = new Map<string, number>();
    for (const line of now.slice(start)) counts.set(line, (counts.get(line) ?? 0) + 1);
    for (const line of old.slice(start)) counts.set(line, (counts.get(line) ?? 0) - 1);
    for (const [line, count] of counts) {
      if (count === 0) continue;
      const known = this.#difference.get(line);
      // A copy, because a slice would keep the text of its whole bucket alive.
      if (known === undefined) this.#difference.set(Buffer.from(line).toString(), { count });
      else if (known.count + count === 0) this.#difference.delete(line);
      else known.count += count;
    }
  }

  #assemble(table: LargeTable, lens: Lens): Collection {
    const { store, name, schema } = this.#collection;
    const [added, removed]: [Entry[], Entry[]] = [[], []];
    for (const [line, row] of this.#difference) {
      row.entry ??= entryOf(table.parse(line), lens, schema);
      for (let left = Math.abs(row.count); left > 0; left--) (row.count > 0 ? added : removed).push(row.entry);
    }
    const collection = {
      ...assemble(store, name, { ...schema, coverage: this.#coverage }, added, removed),
      originals: this.#originals,
    };
    return this.#problem === undefined ? collection : { ...collection, problem: this.#problem, mayBeWritten: true };
  }
}

function split(lines: string): string[] {
  return lines === '' ? [] : lines.split('\n');
}

function linesWithIds(lines: string, table: LargeTable, lens: Lens): string[] {
  return split(lines).filter((line) => lens.find(textOfRow(table.parse(line))).length > 0);
}
