/** Tells an entry that was evicted, as from a capped list or an outbox, from one that was never written. */
import { isDeepStrictEqual } from 'node:util';
import type { Collection } from './collection.ts';
import { EVICTED, isSameList, placesOf, type Reading, type Subject } from './effect.ts';
import { isOutbox } from './names.ts';

const REMOVED: Reading = { times: 1, actual: EVICTED };

export class Evictions {
  /** The first message of learning. A collection that still has it evicts nothing. */
  readonly #witness: string;
  readonly #learnedSize: number;
  /** By id: the number of the read that first asked for it, and of the one that first found it. */
  readonly #askedAt = new Map<string, number>();
  readonly #found = new Map<string, { readonly at: number; readonly reading: Reading }>();
  /** By key: the first message that had the entry. */
  readonly #owners = new Map<string, string>();
  #reads = 0;
  /** The previous read, if its collection had evicted nothing. Its readings then depend only on the entries. */
  #last: { collection: Collection; subjects: readonly Subject[]; byId: Map<string, Reading> } | undefined;

  constructor(witness: string, { entries }: Collection) {
    this.#witness = witness;
    this.#learnedSize = entries.length;
    this.#noteOwners(entries);
  }

  #noteOwners(entries: Collection['entries']): void {
    for (const { key, ids } of entries) if (ids.length > 0 && !this.#owners.has(key)) this.#owners.set(key, ids[0]!);
  }

  /** Whether an entry that had the id of one message has that of another now. */
  isOverwritten({ entries }: Collection): boolean {
    return entries.some(({ key, ids }) => ids.length > 0 && (this.#owners.get(key) ?? ids[0]) !== ids[0]);
  }

  /** An evicted message keeps its last reading. One that was never seen is excused only if nothing older remains. */
  read(
    collection: Collection,
    subjects: readonly Subject[],
    readingOf: (subject: Subject) => Reading,
  ): Map<string, Reading> {
    const previous = this.#last;
    if (
      previous &&
      isSameList(previous.collection.entries, collection.entries) &&
      isSameList(previous.subjects, subjects) &&
      isDeepStrictEqual(previous.collection.schema, collection.schema)
    )
      return previous.byId;
    const now = this.#reads++;
    this.#noteOwners(collection.entries);
    const isPresent = (id: string): boolean => placesOf(collection, id).length > 0;
    const empties = !isPresent(this.#witness) && isOutbox(collection.name);
    // An approximate limit removes a part of the entries at once.
    const isCapped =
      !collection.schema.keepsEntries &&
      !isPresent(this.#witness) &&
      2 * collection.entries.length >= this.#learnedSize;
    let oldestAt = now;
    for (const subject of subjects) {
      const { id } = subject;
      if (!this.#askedAt.has(id)) this.#askedAt.set(id, now);
      if (!isPresent(id)) continue;
      const at = this.#found.get(id)?.at ?? now;
      this.#found.set(id, { at, reading: readingOf(subject) });
      oldestAt = Math.min(oldestAt, at);
    }
    const read = (subject: Subject): Reading => {
      const last = this.#found.get(subject.id)?.reading;
      // Removing the oldest of a message's entries does not make the message partial.
      if (isPresent(subject.id))
        return isCapped && last!.times < 1 && isAtEnd(collection, subject.id) ? REMOVED : last!;
      if (empties && (last !== undefined || !subject.isPoison)) return REMOVED;
      if (isCapped && last !== undefined) return last.times > 1 ? { times: last.times, actual: last.actual } : REMOVED;
      const isDue = subject.isAcknowledged !== false && !subject.isPoison;
      return isCapped && isDue && oldestAt >= this.#askedAt.get(subject.id)! ? REMOVED : readingOf(subject);
    };
    const byId = new Map<string, Reading>();
    for (const subject of subjects) byId.set(subject.id, read(subject));
    this.#last = isCapped || empties ? undefined : { collection, subjects: [...subjects], byId };
    return byId;
  }
}

function isAtEnd(collection: Collection, id: string): boolean {
  return placesOf(collection, id).some((at) => at === 0 || at === collection.entries.length - 1);
}
