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
type Place = Pick<ChangedEntries, 'store' | 'name' | 'unit'>;

interface Tally extends Place {
  /** By key. */
  readonly outcomes: Map<string, 'changed' | 'deleted'>;
  /** The keys of the entries that the check has added. */
  readonly added: Set<string>;
  readonly columns: Set<string>;
  isLowerBound: boolean;
}

export class Changes {
  /** No store had an entry before the first start of the service. A later rig may find what that start has written. */
  wasEmpty: boolean | undefined;
  readonly #tallies = new Map<string, Tally>();

  get rows(): ChangedEntries[] {
    return [...this.#tallies.values()]
      .filter(({ outcomes, isLowerBound }) => outcomes.size > 0 || isLowerBound)
      .map(({ store, name, unit, outcomes, columns, isLowerBound }) => {
        const deleted = [...outcomes.values()].filter((each) => each === 'deleted').length;
        // An entry without a key has a hash in its place. A long key is left out, because a cut could defeat the masker.
        const keys = [...outcomes.keys()].filter((key) => !key.startsWith('#') && key.length <= KEY_CHARACTERS_MAX);
        return {
          ...{ store, name, unit, changed: outcomes.size - deleted, deleted },
          ...{ columns: [...columns], examples: keys.slice(0, EXAMPLES_MAX), isLowerBound },
        };
      });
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
  noteUnknown(place: Place): void {
    this.#tallyOf(place).isLowerBound = true;
  }

  compare(before: Snapshot, after: Snapshot): void {
    const all = new Map([...before.collections, ...after.collections].map((each) => [idOf(each), each]));
    for (const { store, name, schema } of all.values()) {
      const [old, now] = [collectionIn(before, store, name), collectionIn(after, store, name)];
      // A table that has grown large during the check, as by --seed, has only new rows.
      if (isEmpty(old) && now.originals !== undefined) continue;
      const place = { store, name, unit: schema.unit ?? 'row' };
      const usage = usageIn(after, store, name);
      const onlyAdds = usage !== undefined && !mayChange(usage);
      const isComparable = (old.originals === undefined) === (now.originals === undefined);
      const hasHidden = now.originals === 'unknown' || Boolean(old.unlisted || now.schema.coverage || now.problem);
      const isWritten = usage !== undefined || old.digest !== now.digest;
      if (!onlyAdds && (!isComparable || (hasHidden && isWritten))) this.noteUnknown(place);
      if (isComparable) this.#noteEdits(place, old, now);
    }
  }

  #noteEdits(place: Place, before: Collection, after: Collection): void {
    // Entries without a key can be identical.
    const seen = new Map<string, number>();
    const keyOf = ({ key }: Entry): string =>
      key.startsWith('#') ? `${key} ${seen.set(key, (seen.get(key) ?? 0) + 1).get(key)}` : key;
    for (const { old, now } of editsBetween(before, after)) {
      if (old === undefined) this.note(place, keyOf(now!), 'added');
      else if (old.ids.length > 0) continue;
      else if (now === undefined) this.note(place, keyOf(old), 'deleted');
      else {
        // A migration that adds an empty column changes no value.
        const columns = [...columnsIn({ old, now }), ...arraysChangedIn(old, now)];
        if (columns.length > 0) this.note(place, keyOf(old), 'changed', columns);
      }
    }
  }

  #tallyOf(place: Place): Tally {
    let tally = this.#tallies.get(idOf(place));
    if (tally === undefined) {
      tally = { ...place, outcomes: new Map(), added: new Set(), columns: new Set(), isLowerBound: false };
      this.#tallies.set(idOf(place), tally);
    }
    return tally;
  }
}

function idOf({ store, name }: Pick<Place, 'store' | 'name'>): string {
  return `${store}\0${name}`;
}

function isEmpty({ entries, originals }: Collection): boolean {
  return entries.length === 0 && originals === undefined;
}

function arraysChangedIn(old: Entry, now: Entry): string[] {
  const hashes = ({ arrays }: Entry, path: string): string => String((arrays.get(path) ?? []).map(({ hash }) => hash));
  return [...old.arrays.keys(), ...now.arrays.keys()].filter((path) => hashes(old, path) !== hashes(now, path));
}
