/**
 * What a check has done to the entries that existed before it. One value lasts through all rounds of a job, because each
 * round finds the entries of the round before.
 */
import type { ChangedEntries } from '../../result.ts';
import type { Collection, Entry, Snapshot } from '../collection.ts';
import { columnsIn, editsBetween } from '../difference.ts';
import { collectionIn, usageIn } from '../effect.ts';
import { mayChange } from '../wire.ts';

const EXAMPLES_MAX = 3;
const KEY_CHARACTERS_MAX = 80;

/** A table, an index, or a pattern of keys. */
export type Place = Pick<ChangedEntries, 'store' | 'name' | 'unit'>;

interface Tally extends Place {
  /** By key. */
  readonly outcomes: Map<string, 'changed' | 'deleted'>;
  /** The keys of the entries that the check has added. */
  readonly added: Set<string>;
  readonly columns: Set<string>;
  isLowerBound: boolean;
  reason?: string | undefined;
}

/** What is known about a collection besides its snapshots. */
interface Circumstances {
  /** A request may have changed its entries or its schema. */
  isReached(name: string): boolean;
  /** The server deletes its entries by a rule that it had before the check. */
  expires(name: string): boolean;
}

export class Changes {
  /** No store had an entry before the first start of the service. A later rig may find what that start has written. */
  wasEmpty: boolean | undefined;
  readonly #tallies = new Map<string, Tally>();
  readonly #first = new Map<string, unknown>();

  get rows(): ChangedEntries[] {
    return [...this.#tallies.values()]
      .filter(({ outcomes, isLowerBound }) => outcomes.size > 0 || isLowerBound)
      .map(({ store, name, unit, outcomes, columns, isLowerBound, reason }) => {
        const deleted = [...outcomes.values()].filter((each) => each === 'deleted').length;
        // An entry without a key has a hash in its place. A long key is left out, because a cut could defeat the masker.
        const keys = [...outcomes.keys()].filter((key) => !key.startsWith('#') && key.length <= KEY_CHARACTERS_MAX);
        return {
          ...{ store, name, unit, changed: outcomes.size - deleted, deleted },
          ...{ columns: [...columns], examples: keys.slice(0, EXAMPLES_MAX), isLowerBound },
          ...(reason && { reason }),
        };
      });
  }

  /** The value that the first round gave. A later round also finds what the check has added. */
  atFirst<T>(store: string, name: string, value: T): T {
    const id = idOf({ store, name });
    if (!this.#first.has(id)) this.#first.set(id, value);
    return this.#first.get(id) as T;
  }

  /** The first outcome `added` makes the entry the check's own. */
  note(place: Place, key: string, outcome: 'added' | 'changed' | 'deleted', columns: readonly string[] = []): void {
    const tally = this.#tallyOf(place);
    if (tally.added.has(key)) return;
    if (outcome === 'added' && !tally.outcomes.has(key)) tally.added.add(key);
    else tally.outcomes.set(key, outcome === 'deleted' ? outcome : 'changed');
    for (const column of columns) if (column !== '') tally.columns.add(column);
  }

  /** Existing entries may have changed there, and mqlab cannot tell how many. */
  noteUnknown(place: Place, reason?: string): void {
    const tally = this.#tallyOf(place);
    tally.isLowerBound = true;
    tally.reason ??= reason;
  }

  /** Returns whether it found an entry that was changed or deleted. */
  compare(before: Snapshot, after: Snapshot, circumstances?: Circumstances): boolean {
    const all = new Map([...before.collections, ...after.collections].map((each) => [idOf(each), each]));
    let isFound = false;
    for (const place of Array.from(all.values(), placeOf)) {
      const { store, name } = place;
      const [old, now] = [collectionIn(before, store, name), collectionIn(after, store, name)];
      // A table that has grown large during the check, as by --seed, has only new rows.
      if (isEmpty(old) && now.originals !== undefined && !old.problem) continue;
      const usage = usageIn(after, store, name);
      const isReached = [name, ...(old.aliases ?? [])].some((each) => circumstances?.isReached(each));
      const mayBeChanged = (isReached && mayHaveEntries(old)) || (usage !== undefined && mayChange(usage));
      const onlyAdds = usage !== undefined && !mayBeChanged && !hasLostPart(old, now);
      const isComparable = (old.originals === undefined) === (now.originals === undefined);
      const hasHidden =
        now.originals === 'unknown' || Boolean(old.unlisted || old.problem || now.schema.coverage || now.problem);
      const isWritten = mayBeChanged || old.digest !== now.digest || hasLostPart(old, now);
      if (!onlyAdds && (!isComparable || (hasHidden && isWritten))) this.noteUnknown(place);
      const onlyExpires = !mayBeChanged && circumstances?.expires(name) === true;
      if (isComparable && this.#noteEdits(place, old, now, onlyExpires)) isFound = true;
    }
    return isFound;
  }

  #noteEdits(place: Place, before: Collection, after: Collection, onlyExpires: boolean): boolean {
    // Entries without a key can be identical.
    const seen = new Map<string, number>();
    const keyOf = ({ key }: Entry): string =>
      key.startsWith('#') ? `${key} ${seen.set(key, (seen.get(key) ?? 0) + 1).get(key)}` : key;
    let isFound = false;
    for (const { old, now } of editsBetween(before, after)) {
      if (old === undefined) this.note(place, keyOf(now!), 'added');
      else if (old.ids.length > 0) isFound = true;
      else if (now === undefined && onlyExpires) {
        if (!this.#tallyOf(place).added.has(keyOf(old)))
          this.noteUnknown(place, 'Some are gone, possibly by a TTL or a size limit that it already had.');
      } else {
        // A migration that adds an empty column changes no value.
        const columns = now && [...columnsIn({ old, now }), ...arraysChangedIn(old, now)];
        if (columns?.length === 0) continue;
        this.note(place, keyOf(old), now ? 'changed' : 'deleted', columns);
        isFound = true;
      }
    }
    return isFound;
  }

  #tallyOf(place: Place): Tally {
    const id = `${idOf(place)}\0${place.unit}`;
    let tally = this.#tallies.get(id);
    if (tally === undefined) {
      tally = { ...place, outcomes: new Map(), added: new Set(), columns: new Set(), isLowerBound: false };
      this.#tallies.set(id, tally);
    }
    return tally;
  }
}

export function placeOf({ store, name, schema }: Collection): Place {
  return { store, name, unit: schema.unit ?? 'row' };
}

export function mayHaveEntries(collection: Collection): boolean {
  return !isEmpty(collection) || Boolean(collection.unlisted || collection.problem);
}

function idOf({ store, name }: Pick<Place, 'store' | 'name'>): string {
  return `${store}\0${name}`;
}

function isEmpty({ entries, originals }: Collection): boolean {
  return entries.length === 0 && originals === undefined;
}

/** Whether a column is gone, or a large or unreadable table is now small or gone. No insert does that. */
function hasLostPart(old: Collection, now: Collection): boolean {
  if ((old.originals && !now.originals) || (old.problem && !now.problem)) return true;
  return !now.problem && Object.keys(old.schema.types ?? {}).some((column) => !(column in (now.schema.types ?? {})));
}

function arraysChangedIn(old: Entry, now: Entry): string[] {
  const hashes = ({ arrays }: Entry, path: string): string => String((arrays.get(path) ?? []).map(({ hash }) => hash));
  return [...old.arrays.keys(), ...now.arrays.keys()].filter((path) => hashes(old, path) !== hashes(now, path));
}
