/** Accounts for what the faults have shown about the stores, and learning could not. */
import type { Collection, Snapshot } from './collection.ts';
import { columnsIn, type Edit, editsBetween } from './difference.ts';
import {
  type Batch,
  collectionIn,
  INSERTED_ONLY,
  type Learned,
  type Masked,
  merged,
  NOTHING,
  nameOf,
  type StateEffect,
  setAside,
  unaccounted,
  usageIn,
} from './effect.ts';
import { collectionsIn, explainUnchanged, measure, SHORT_LIVED, UNKNOWN_ORIGIN } from './learn.ts';
import {
  isArchive,
  isBookkeeping,
  isFailureRecord,
  isStatus,
  mentionsFault,
  RECORDS_PATH,
  whyNoAmount,
  whyNoWork,
} from './names.ts';
import { TOO_COARSE } from './precision.ts';
import { PER_ENTITY, REMOVED } from './totals.ts';
import { unqualified } from './wire.ts';

const BY_NAME = ', judging by the name, and written only during the faults';
export const ONLY_UNDER_FAULTS = 'it was first written during the faults, so mqlab does not know what to expect';

/** Returns the targets that were first written after the batches, and the effects that can no longer be measured. */
export function audit(batches: readonly Batch[], learned: Learned, final: Snapshot): Masked[] {
  const start = batches.at(-1)!.after;
  const listed = new Set([...learned.effects, ...learned.masked].map(({ name }) => name));
  const changed = collectionsIn([start, final]).map(({ store, name }) => {
    const [before, after] = [collectionIn(start, store, name), collectionIn(final, store, name)];
    if (before.digest === after.digest) return NOTHING;
    if (after.schema.isShortLived ?? before.schema.isShortLived)
      return listed.has(name) ? NOTHING : setAside(name, SHORT_LIVED);
    if (after.problem !== undefined) return unaccounted(name, after.problem);
    if (before.schema.coverage !== undefined && before.schema.coverage < (after.schema.coverage ?? 0))
      return unaccounted(name, UNKNOWN_ORIGIN);
    const { usual, known, parts, fresh } = freshPartsOf(batches, learned, before, after);
    const usage = usageIn(start, store, name);
    // The columns of a new entry are accounted for with that entry, unless such entries are also created without faults.
    const explained = fresh.map((part) => {
      if (part.column !== undefined)
        return part.edit.old || part.entry || known.has(entriesKey(part.edit)) ? explainColumn(part, after) : NOTHING;
      if (usual.length > 0 && (part.edit.now === undefined || usual.some(({ old }) => old))) return NOTHING;
      // Such as a row for each instance, or a lock that a crash has left behind.
      if (usual.length === 0 && usage !== undefined && (usage.kinds.has('delete') || !part.edit.now?.ids.length))
        return NOTHING;
      return explainEntries(usual.length > 0 ? `${name} (other entries)` : name, name, part.edit);
    });
    const isOnlyCounted = parts.size === 0 && !listed.has(name) && before.unlisted !== after.unlisted;
    return isOnlyCounted ? unaccounted(name, ONLY_UNDER_FAULTS) : merged(explained);
  });
  const unchanged = (final.usages ?? []).map((usage) => {
    const { store, name } = usage;
    const isNew = usageIn(start, store, name) === undefined;
    return isNew && collectionIn(start, store, name).digest === collectionIn(final, store, name).digest
      ? explainUnchanged(usage, final)
      : NOTHING;
  });
  const coarse = learned.effects.filter((each) => each.kind === 'total' && measure(each, final, []).isTooCoarse);
  // Such as an INSERT whose duplicate key the service handles with an UPDATE.
  const incremented = (final.usages ?? []).flatMap(({ store, name, increments, kinds }) => {
    const earlier = usageIn(start, store, name);
    const isNew = ({ name: column, reason }: Masked): boolean =>
      (increments.has(unqualified(column)) && !earlier?.increments.has(unqualified(column))) ||
      (reason === INSERTED_ONLY && kinds.has('set'));
    return learned.masked
      .filter((each) => !each.isGuess && each.name.startsWith(`${name}.`) && isNew(each))
      .map((each) => unaccounted(each.name, 'the service updates it only during the faults'));
  });
  const { masked } = merged([
    ...changed,
    ...incremented,
    ...unchanged,
    ...coarse.map(({ name }) => unaccounted(name, TOO_COARSE)),
  ]);
  return masked.filter(({ name, isUnaccounted }) => isUnaccounted || !listed.has(name));
}

/** `usual` are the edits of learning, and `fresh` the sorts of write between two states that it did not have. */
export function freshPartsOf(
  batches: readonly Batch[],
  learned: Learned,
  before: Collection,
  after: Collection,
): { usual: Edit[]; known: Set<string>; parts: Map<string, Part>; fresh: Part[] } {
  const { store, name } = after;
  const usual = batches
    .slice(1)
    .flatMap((each) => editsBetween(collectionIn(each.before, store, name), collectionIn(each.after, store, name)));
  const known = new Set(usual.flatMap((edit) => partsOf(edit, after).map(({ key }) => key)));
  const parts = new Map(
    editsBetween(before, after).flatMap((edit) => partsOf(edit, after).map((part) => [part.key, part] as const)),
  );
  const isSummed = (column: string): boolean =>
    learned.effects.some(
      (each) => each.kind === 'total' && each.name.replace(/ \((sum|others)\)$/, '') === nameOf(after, column),
    );
  const fresh = [...parts.values()].filter(
    ({ key, column }) => !known.has(key) && (column === undefined || !isSummed(column)),
  );
  return { usual, known, parts, fresh };
}

/**
 * Accounts for a tentative effect that has fallen short without a fault.
 * @param others The effects that are still judged.
 */
export function withdrawn(
  { name, kind, store, collection, mayAccumulate }: StateEffect,
  others: readonly StateEffect[],
): Masked[] {
  const isCovered =
    kind === 'total' &&
    !mayAccumulate &&
    others.some((each) => each.kind === 'total' && each.store === store && each.collection === collection);
  const reason =
    'it stopped growing with each message, and mqlab cannot tell a repeated key or a size limit from a loss';
  return (isCovered ? setAside(name, PER_ENTITY) : unaccounted(name, reason)).masked;
}

/** The creation or deletion of an entry, or a write to one column. */
interface Part {
  /** The same for all writes of this sort. */
  readonly key: string;
  readonly edit: Edit;
  readonly column?: string;
  /** The key of an entry that has a name, such as a field of a hash. */
  readonly entry?: string | undefined;
}

function entriesKey({ now }: Edit): string {
  return now === undefined ? 'deleted' : `created ${now.ids.length > 0}`;
}

function partsOf(edit: Edit, { schema }: Collection): Part[] {
  const { old, now } = edit;
  const entry = schema.hasNamedEntries && now !== undefined && !/\d/.test(now.key) ? now.key : undefined;
  const columns = columnsIn(edit)
    .filter((column) => old?.cells.has(column) || now!.cells.get(column)?.value !== 0n)
    .map((column) => ({ key: `${now!.ids.length > 0} ${entry} ${column}`, edit, column, entry }));
  return (old && now) || entry ? columns : [{ key: entriesKey(edit), edit }, ...columns];
}

function explainEntries(name: string, collection: string, { now }: Edit): Learned {
  const counters = [...(now?.cells ?? [])].flatMap(([column, { kind }]) => (kind === 'number' ? column : []));
  const countsFaults = now?.ids.length === 0 && counters.length > 0 && counters.every(mentionsFault);
  const isRecord =
    isFailureRecord(collection) || isBookkeeping(collection) || mentionsFault(collection) || countsFaults;
  const guess = isRecord
    ? 'a record of failures or attempts'
    : isArchive(collection)
      ? 'an archive of old entries'
      : whyNoWork(collection);
  if (guess !== undefined) return setAside(name, `${guess}${BY_NAME}`);
  return now === undefined ? setAside(name, REMOVED) : unaccounted(name, ONLY_UNDER_FAULTS);
}

function explainColumn({ edit: { now }, column = '', entry }: Part, collection: Collection): Learned {
  const name = nameOf(collection, column, entry);
  const own = `${entry ?? ''} ${column}`.trim();
  const kind = now!.cells.get(column)?.kind;
  if (kind === 'time') return setAside(name, 'a timestamp');
  if (kind !== 'number' || isStatus(own)) return setAside(name, 'not an amount, and not changed by every message');
  const isRecord = isBookkeeping(collection.name, own) || isFailureRecord(name) || mentionsFault(name);
  const guess = whyNoAmount(collection.name, own, [...now!.cells.keys()]) ?? (isRecord ? RECORDS_PATH : undefined);
  return guess === undefined ? unaccounted(name, ONLY_UNDER_FAULTS) : setAside(name, `${guess}${BY_NAME}`);
}
