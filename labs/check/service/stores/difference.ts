/** What has changed in a collection between two snapshots, and what its keys say about future changes. */
import { append, type Collection, type Entry, type Schema } from './collection.ts';
import { toNumber } from './decimal.ts';

/** `old` is undefined for a new entry, and `now` for a deleted one. */
export interface Edit {
  readonly old?: Entry | undefined;
  readonly now?: Entry | undefined;
}

/** Entries without a key are paired by their cells, which takes quadratic time. */
const COMPARISONS_MAX = 100_000;
/** A UUID, an ObjectId, a ULID, a Snowflake id or a time in milliseconds. */
const GENERATED = /[\da-f]{8}-[\da-f]{4}-|[\da-f]{13}|\b\d[\da-z]{19}/i;

export function editsBetween(before: Collection, after: Collection): Edit[] {
  if (before.digest === after.digest) return [];
  const unmatched = new Map<number, Entry[]>();
  // Most tables only grow at their end.
  let same = 0;
  while (same < before.entries.length && before.entries[same]!.hash === after.entries[same]?.hash) same++;
  for (const entry of [...before.entries.slice(same), ...after.replaced]) append(unmatched, entry.hash, entry);
  const added = [...after.entries.slice(same), ...before.replaced].filter(
    ({ hash }) => unmatched.get(hash)?.pop() === undefined,
  );
  const removed = new Set([...unmatched.values()].flat().map((entry) => ({ entry })));
  const byKey = new Map([...removed].map((each) => [each.entry.key, each]));
  const pairsByCells = !after.schema.primaryKey?.length && added.length * removed.size <= COMPARISONS_MAX;
  const edits = added.map((now): Edit => {
    const likeness = ({ entry }: { entry: Entry }): number =>
      [...now.cells].filter(([column, { text }]) => entry.cells.get(column)?.text === text).length;
    const candidates = pairsByCells ? [...removed].filter(({ entry }) => nameIn(entry) === nameIn(now)) : [];
    const old = byKey.get(now.key) ?? candidates.reduce((a, b) => (likeness(b) > likeness(a!) ? b : a), candidates[0]);
    return old !== undefined && removed.delete(old) ? { old: old.entry, now } : { now };
  });
  return [...edits, ...[...removed].map(({ entry }) => ({ old: entry }))];
}

function nameIn({ cells }: Entry): string | undefined {
  return cells.get('$key')?.text;
}

/** The columns that an edit has written. */
export function columnsIn({ old, now }: Edit): string[] {
  if (now === undefined) return [];
  const columns = new Set([...now.cells.keys(), ...(old?.cells.keys() ?? [])]);
  const isReassigned = old?.ids.join() !== now.ids.join();
  return [...columns].filter((column) => {
    const [a, b] = [old?.cells.get(column), now.cells.get(column)];
    return column !== '$key' && (a?.text !== b?.text || (isReassigned && b?.kind === 'id'));
  });
}

export function stepOf({ old, now }: Edit, column: string): number {
  return toNumber((now?.cells.get(column)?.value ?? 0n) - (old?.cells.get(column)?.value ?? 0n));
}

/** The columns by which the service, and not the store, identifies an entry. */
export function naturalKeyOf({ primaryKey = [], unique = [], types, unit }: Schema): string[] {
  if (unit === 'member' && primaryKey.length === 0) return ['$key', ''];
  return [...new Set([...primaryKey, ...unique])].filter((column) => types?.[column] !== 'serial');
}

/** Whether the service, and not the store or its driver, chose the key of an entry. */
export function hasChosenKey({ key }: Entry, schema: Schema): boolean {
  return naturalKeyOf(schema).length > 0 && !key.startsWith('oid:');
}

/** Whether an entry is certain to belong to one message only, because it has the id or a generated value in its key. */
export function hasFreshKey({ cells }: Entry, schema: Schema): boolean {
  const isFresh = (column: string): boolean => {
    const { kind, text = '' } = cells.get(column) ?? {};
    return kind === 'id' || (GENERATED.test(text) && !text.startsWith('oid:'));
  };
  return naturalKeyOf(schema).some(isFresh);
}
