/** The facts of a failure's timeline that decide its hint. */
import type { FileImage, Happening } from '../sim/timeline.ts';

type Kind = Happening['kind'];
/** A happening, and its position in the timeline. */
type Event<K extends Kind = Kind> = Happening & { readonly kind: K; readonly at: number };

interface Filter {
  readonly node?: string;
  readonly file?: string;
  readonly record?: string;
  readonly after?: Event;
  readonly before?: Event;
}

export class Facts {
  readonly #events: readonly Event[];
  /** The record that the failure names first. */
  readonly record: string | undefined;

  constructor(timeline: readonly Happening[], record: string | undefined) {
    this.#events = timeline
      .filter((each) => each.kind !== 'message' || each.hasEffect)
      .map((each, at) => ({ ...each, at }));
    this.record = record;
  }

  all<K extends Kind>(kinds: readonly K[], { node, file, record, after, before }: Filter = {}): Event<K>[] {
    return this.#events
      .slice((after?.at ?? -1) + 1, before?.at)
      .filter(
        (each): each is Event<K> =>
          kinds.includes(each.kind as K) &&
          (node === undefined || ('node' in each && each.node === node)) &&
          (file === undefined || ('file' in each && each.file === file)) &&
          (record === undefined || each.records?.includes(record) === true),
      );
  }

  has(kinds: readonly Kind[], filter?: Filter): boolean {
    return this.all(kinds, filter).length > 0;
  }

  /** The first reply that acknowledged or returned the record, or else the fetch that can have counted it in `end`. */
  get promise(): Event<'acknowledge' | 'call'> | undefined {
    const { record } = this;
    if (record === undefined) return undefined;
    const named = this.all(['acknowledge', 'call'], { record }).find(({ reply }) => reply && !Object(reply).error);
    const after = this.all(['produce'], { record })[0];
    return named ?? this.all(['call'], { after }).find(({ reply, isRoutine }) => reply && !isRoutine);
  }

  /** The appends of the record. If the program encodes its records, any append after the request can be one. */
  writes(filter: Filter = {}): Event<'append'>[] {
    const { record } = this;
    return this.all(['append']).some(({ records }) => records?.length)
      ? this.all(['append'], { ...filter, record })
      : this.all(['append'], { ...filter, after: this.all(['produce'], { record })[0] });
  }

  /** An append of the record that was only in the page cache at that moment. */
  unflushedWrite(before: Event): Event<'append'> | undefined {
    return this.writes({ before }).find((after) => {
      const since = { node: after.node, after, before };
      return !this.has(['fsync'], { ...since, file: after.file }) && !this.has(['power', 'replace'], since);
    });
  }

  /** The files with bytes that were not durable at a crash. */
  unflushedFiles(kind: 'kill' | 'power'): { crash: Event<'kill' | 'power'>; file: FileImage }[] {
    return this.all([kind]).flatMap((crash) =>
      crash.disk.filter((file) => file.flushedBytes < file.writtenBytes).map((file) => ({ crash, file })),
    );
  }

  /** The first appends to files whose unflushed bytes a crash had left, and that were not repaired in between. */
  appendsToRemains(kind: 'kill' | 'power'): Event<'append'>[] {
    return this.unflushedFiles(kind).flatMap(({ crash, file }) => {
      const [next] = this.all(['append', 'truncate', 'delete'], { node: crash.node, file: file.name, after: crash });
      return file.bytes.length > file.flushedBytes && next?.kind === 'append' ? [next as Event<'append'>] : [];
    });
  }

  /** What the node did or received last before an event, apart from reads and fsyncs. */
  previous(before: Event & { readonly node: string }): Event | undefined {
    return this.all(['message', 'append', 'truncate', 'delete', 'kill', 'power'], { node: before.node, before }).at(-1);
  }

  /** The message that made the node truncate, if any. It may first have deleted or truncated other files. */
  messageBehind(cut: Event<'truncate'>): Event<'message'> | undefined {
    const last = this.all(['message', 'append', 'acknowledge', 'kill', 'power'], { node: cut.node, before: cut }).at(
      -1,
    );
    return last?.kind === 'message' ? (last as Event<'message'>) : undefined;
  }

  /** A follower appended a record to a file that already had it. */
  get hasRepeatedCopy(): boolean {
    const stored = new Map<string, Set<string>>();
    for (const each of this.all(['append', 'truncate', 'delete', 'power', 'replace'])) {
      if (each.kind !== 'append') stored.delete(each.node);
      else if (each.records?.length) {
        const [copies, copy] = [stored.get(each.node) ?? new Set<string>(), `${each.file} ${each.records[0]}`];
        if (copies.has(copy) && this.previous(each)?.kind === 'message') return true;
        stored.set(each.node, copies.add(copy));
      }
    }
    return false;
  }

  /** Without those that removed a torn tail in recovery. */
  truncations(filter?: Filter): Event<'truncate'>[] {
    return this.all(['truncate'], filter).filter((each) => {
      const crash = this.previous(each);
      return !(
        crash?.kind === 'power' &&
        crash.disk.some(({ name, flushedBytes }) => name === each.file && flushedBytes <= each.bytes)
      );
    });
  }

  /** The files to which records were appended. */
  segments(filter?: Filter): Set<string> {
    return new Set(this.all(['append'], filter).flatMap(({ file, records }) => (records?.length ? file : [])));
  }
}
