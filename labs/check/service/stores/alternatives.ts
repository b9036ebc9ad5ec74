/**
 * Finds tables of which each message reaches exactly one, such as shards, or approvals and refusals. They are one effect.
 * Judged apart, each would seem to lose the messages of the others.
 */
import type { Collection } from './collection.ts';
import { type Batch, collectionIn, entriesOf, usageIn } from './effect.ts';
import { isBookkeeping, isFailureRecord, isOutbox } from './names.ts';

/** Empty unless the service only adds entries to them. A table of failures or retries is no alternative to the work. */
export function alternativesIn(batches: readonly Batch[]): Collection[] {
  const last = batches.at(-1)!.after;
  const subjects = batches.flatMap((batch) => batch.subjects);
  const partial = last.collections.filter((collection) => {
    const reached = subjects.filter(({ id }) => entriesOf(collection, id).length > 0).length;
    return reached > 0 && reached < subjects.length;
  });
  const isFinal = ({ store, name }: Collection): boolean =>
    ![isFailureRecord, isOutbox, isBookkeeping].some((test) => test(name)) &&
    [...(usageIn(last, store, name)?.kinds ?? [])].every((kind) =>
      ['read', 'insert', 'claim', 'script'].includes(kind),
    );
  // An entry that moves from one table to another is work in progress.
  const isPlaced = ({ after, subjects: own }: Batch): boolean =>
    own.every(
      ({ id }) =>
        countIn(partial, id) === 1 &&
        partial.every(
          (each) => entriesOf(collectionIn(after, each.store, each.name), id).length === entriesOf(each, id).length,
        ),
    );
  // One message may have taken a fallback.
  const isRoutine = (one: Collection): boolean =>
    subjects.filter(
      ({ id }) =>
        countIn(
          partial.filter(({ name }) => isAmong([one], name)),
          id,
        ) > 0,
    ).length > 2;
  return partial.every(isFinal) && partial.every(isRoutine) && batches.every(isPlaced) ? partial : [];
}

/** Also a shard that no message has reached so far. */
export function isAmong(alternatives: readonly Collection[], name: string): boolean {
  return alternatives.some((each) => `${stemOf(name)}.`.startsWith(`${stemOf(each.name)}.`));
}

export function nameOfAll(alternatives: readonly Collection[]): string {
  return [...new Set(alternatives.map(({ name }) => stemOf(name)))].sort().join(' or ');
}

export function countIn(collections: readonly Collection[], id: string): number {
  return collections.reduce((sum, each) => sum + entriesOf(each, id).length, 0);
}

function stemOf(name: string): string {
  return name.replace(/\d+/g, '{n}');
}
