/**
 * Learns from batches without faults what one message does to the stores, and measures that later.
 *
 * Invariant: each collection that changes, and each target of a write request, is judged, set aside with a reason, or
 * unaccounted for. `audit.ts` does the same for what is first written under faults.
 */
import type { ViolationKind } from '../kinds.ts';
import { isStep } from './amounts.ts';
import { type Collection, type Snapshot, type Usage, withArrays } from './collection.ts';
import { columnsIn, editsBetween, hasChosenKey, hasFreshKey, naturalKeyOf, stepOf } from './difference.ts';
import {
  AT_STARTUP,
  type Batch,
  type Change,
  collectionIn,
  entriesOf,
  guessed,
  type Learned,
  type Measurement,
  merged,
  NOTHING,
  type StateEffect,
  type Study,
  type Subject,
  setAside,
  unaccounted,
  usageIn,
} from './effect.ts';
import { learnKeyed } from './keyed.ts';
import { isBookkeeping, isOutbox, isStatus, whyNoAmount } from './names.ts';
import { learnTotals, REMOVED } from './totals.ts';
import { isIncremented, mayAccumulate } from './wire.ts';

export const SHORT_LIVED = 'expires within 15 minutes';
export const UNKNOWN_ORIGIN = 'older entries changed before mqlab had copied them from this large store';

export interface LearnOptions {
  /** Each subject is an entity with several messages, which may overwrite each other's values. */
  readonly isSequence?: boolean | undefined;
  /** The caller accepts the `otherValues` of an effect. Otherwise a column that has some is set aside. */
  readonly hasOutcomes?: boolean;
  /** An id that has had its `setup` and no message, and the state after that. */
  readonly control?: { readonly id: string; readonly after: Snapshot } | undefined;
  /** Whether the user has named exactly this effect, which overrules a guess. */
  isExpected?(name: string): boolean;
}

/**
 * @param batches Of different sizes. The first is a warm-up, which may also contain migrations, seeds and the creation
 *   of shared rows. Totals are learned from the others. Keyed effects must agree in all.
 */
export function learn(
  batches: readonly Batch[],
  { isSequence = false, hasOutcomes = false, control, isExpected = () => false }: LearnOptions = {},
): Learned {
  const last = batches.at(-1)!.after;
  const all = collectionsIn(batches.map(({ after }) => after)).map((found) => {
    const { store, name, schema } = found;
    const [warmUp, ...changes] = batches.map(({ subjects, ...batch }, at): Change => {
      const [before, current] = [collectionIn(batch.before, store, name), collectionIn(batch.after, store, name)];
      const after = current.entries.length > 0 ? current : { ...current, schema: { ...schema, ...current.schema } };
      return { before, after, subjects, edits: at === 0 ? [] : editsBetween(before, after) };
    });
    const study = {
      collection: changes.at(-1)!.after,
      changes,
      usage: usageIn(last, store, name),
      isSequence,
      hasOutcomes,
      prepared: control && entriesOf(collectionIn(control.after, store, name), control.id),
      isExpected,
    };
    return { study, ...learnCollection(study, warmUp!) };
  });
  const isShortLived = ({ collection }: Study): boolean => collection.schema.isShortLived === true;
  const hasLasting = all.some(
    ({ study, effects }) => !isShortLived(study) && effects.some((each) => !each.isBookkeeping),
  );
  const isListed = ({ store, name }: Usage): boolean =>
    all.some(({ study: { collection }, effects, masked }) => {
      const isWithin =
        collection.name === name || collection.name.startsWith(`${name}.`) || collection.name.startsWith(`${name}[]`);
      return collection.store === store && isWithin && effects.length + masked.length > 0;
    });
  const { effects, masked } = merged([
    ...all.map((each) => (hasLasting && isShortLived(each.study) ? withoutExpiring(each.study, each) : each)),
    ...(last.usages ?? [])
      .filter((each) => !isListed(each))
      .map((usage) => {
        const isRoutine = usage.writes > (usageIn(batches[0]!.after, usage.store, usage.name)?.writes ?? 0);
        return isRoutine ? explainUnchanged(usage, last) : setAside(usage.name, AT_STARTUP);
      }),
  ]);
  // The elements of an array get their id from its entry, whose key may recur.
  const tentative = effects.filter(({ kind, isTentative }) => kind === 'keyed' && isTentative);
  const withDoubt = (effect: StateEffect): StateEffect =>
    tentative.some(({ store, collection }) => store === effect.store && effect.collection.startsWith(`${collection}.`))
      ? { ...effect, isTentative: true }
      : effect;
  const isAmbiguous = ({ name, store }: StateEffect): boolean =>
    store !== '' && effects.some((other) => other.name === name && other.store !== store);
  return {
    effects: effects
      .map(withDoubt)
      .map((each) => (isAmbiguous(each) ? { ...each, name: `${each.store} ${each.name}` } : each)),
    masked,
  };
}

/** Whether a deviation of an effect may mean that a key has recurred, or that a size limit was reached. */
export function isInDoubt(effect: StateEffect, kind: ViolationKind, snapshot: Snapshot): boolean {
  if (kind !== 'lost' && (kind !== 'duplicated' || effect.kind === 'total')) return false;
  return effect.isTentative === true || measure(effect, snapshot, []).isOverwritten === true;
}

export function measure(effect: StateEffect, snapshot: Snapshot, subjects: readonly Subject[]): Measurement {
  return effect.read(collectionIn(snapshot, effect.store, effect.collection), subjects);
}

/** What some batches have added to a total. */
export function growthOf(effect: StateEffect, batches: readonly Batch[]): number {
  const totalIn = (snapshot: Snapshot): number => measure(effect, snapshot, []).total!;
  return batches.reduce((sum, { before, after }) => sum + totalIn(after) - totalIn(before), 0);
}

/** The latest state of each collection that occurs in any snapshot. */
export function collectionsIn(snapshots: readonly Snapshot[]): Collection[] {
  const all = snapshots.flatMap(({ collections }) => collections.flatMap(withArrays));
  return [...new Map(all.map((each) => [`${each.store}\0${each.name}`, each])).values()];
}

/** Accounts for a target of write requests in which no change was seen. */
export function explainUnchanged({ store, name, kinds, increments, isVisible }: Usage, snapshot: Snapshot): Learned {
  const { isView, problem } = collectionIn(snapshot, store, name);
  if (kinds.has('notify') && !kinds.has('publish')) return setAside(name, 'a notification without a payload');
  if (kinds.has('publish')) return unaccounted(name, 'the server does not store what is published');
  if (kinds.has('temporary')) return setAside(name, 'a temporary table');
  if (isView) return setAside(name, 'a view, whose tables are read instead');
  if (problem !== undefined || !isVisible)
    return unaccounted(name, problem ?? 'the service writes to it, but mqlab cannot read it');
  if (kinds.has('delete')) return setAside(name, REMOVED);
  return [...increments].some((column) => !whyNoAmount(name, column, []) && !isBookkeeping(name, column))
    ? unaccounted(name, 'the service increments it, but nothing changes. If a row is missing, add it with --seed')
    : setAside(name, 'the writes leave it unchanged');
}

function learnCollection(study: Study, warmUp: Change): Learned {
  const { collection, changes, usage } = study;
  const { name, problem } = collection;
  if (problem !== undefined) return usage || collection.mayBeWritten ? unaccounted(name, problem) : NOTHING;
  if (changes.every(({ before, after }) => before.digest === after.digest)) return NOTHING;
  if (changes.some(({ before, after }) => (before.schema.coverage ?? 0) !== (after.schema.coverage ?? 0)))
    return unaccounted(name, UNKNOWN_ORIGIN);
  const keyed = isSharedState(study) ? undefined : learnKeyed(study, warmUp);
  const totals = learnTotals(study, keyed?.ownsEntries ?? false);
  const edits = changes.flatMap((each) => each.edits);
  if (keyed?.isTransient && totals.effects.length === 0) {
    const isQueue = edits.every(({ old, now }) => !old || !now || old.ids.join() === now.ids.join());
    if (isQueue && edits.every(({ old, now }) => (old ?? now)!.ids.length > 0)) return setAside(name, REMOVED);
    if (isOutbox(name)) return guessed(name, 'an outbox that empties itself');
  }
  const renamed = <T extends { name: string }>(each: T): T =>
    keyed?.effects.some((effect) => effect.name === each.name)
      ? { ...each, name: `${each.name} (without the id)` }
      : each;
  const learned = merged([
    keyed ?? NOTHING,
    { effects: totals.effects.map(renamed), masked: totals.masked.map(renamed) },
  ]);
  // A change within an array is accounted for in the collection of its elements.
  const isExplained = learned.effects.length + learned.masked.length > 0 || edits.some(({ now }) => now?.arrays.size);
  return isExplained ? learned : unaccounted(name, 'it changes, but no count or sum does');
}

/** Whether its entries hold running amounts, and only mention the last message, as `accounts.last_order` does. */
function isSharedState({ collection: { name, schema }, changes, usage }: Study): boolean {
  return changes
    .flatMap(({ edits }) => edits)
    .some((edit) => {
      const { old, now } = edit;
      if (!now?.ids.length || old?.ids.join() === now.ids.join() || schema.unit === 'element') return false;
      const amounts = columnsIn(edit).filter(
        (column) =>
          now.cells.get(column)?.value !== undefined &&
          now.cells.get(column)!.kind !== 'time' &&
          !schema.primaryKey?.includes(column) &&
          (isIncremented(usage, column) ||
            !isStep(stepOf(edit, column)) ||
            !(isStatus(column) || whyNoAmount(name, column, []) || isBookkeeping('', column))),
      );
      if (old !== undefined)
        return (
          !(isOutbox(name) && old.ids.length > 0 && !hasChosenKey(old, schema)) &&
          amounts.some((column) => old.cells.get(column)?.value !== undefined)
        );
      const key = naturalKeyOf(schema);
      const mayRecur = key.length === 1 && !hasFreshKey(now, schema) && hasChosenKey(now, schema);
      return mayRecur && amounts.some((column) => mayAccumulate(usage, column)) && !usage?.kinds.has('insert');
    });
}

/** A lock, a cache or a rate limit. An amount that accumulates there is not one, but its expiry would look like a loss. */
function withoutExpiring({ collection: { name }, isExpected }: Study, learned: Learned): Learned {
  const { effects, masked } = learned;
  if (effects.length + masked.length === 0 || effects.some((each) => isExpected(each.name))) return learned;
  const amounts = effects.filter(({ isRunningAmount }) => isRunningAmount);
  if (amounts.length === 0) return setAside(name, SHORT_LIVED);
  return merged(
    amounts.map((each) =>
      unaccounted(each.name, `it grows by ${each.perMessage}, but ${SHORT_LIVED}. --expect judges it anyway`),
    ),
  );
}
