/** Measures the parts of the stores that no message of the reference has written. */
import { fieldsOf } from './amounts.ts';
import { freshPartsOf } from './audit.ts';
import type { Collection, Entry, Snapshot } from './collection.ts';
import { ONE, toNumber } from './decimal.ts';
import { type Edit, stepOf } from './difference.ts';
import { type Batch, collectionIn, type Learned, nameOf, type StateEffect, type Subject, whyKey } from './effect.ts';
import { gaugeOf } from './gauge.ts';
import { collectionsIn } from './learn.ts';
import { isLog, isStatus, isValuable, mentionsFault, whyNoAmount } from './names.ts';

export interface NewWrite {
  /** A total to which no message adds anything. It counts from the earlier snapshot. */
  readonly effect: StateEffect;
  /** It counts the entries that have an id. Otherwise it is the sum of a column. */
  readonly hasIds: boolean;
  /** It holds an amount, and is not a log of what went wrong. */
  readonly isWork: boolean;
}

/** @param subject Any message, for the amounts that it has. */
export function newWritesIn(
  learned: Learned & { readonly batches: readonly Batch[] },
  [earlier, later]: readonly [Snapshot, Snapshot],
  subject: Subject,
): NewWrite[] {
  const all = collectionsIn([later]).flatMap((after) => {
    const before = collectionIn(earlier, after.store, after.name);
    if (before.digest === after.digest || after.problem !== undefined || after.schema.isShortLived) return [];
    const { fresh, usual } = freshPartsOf(learned.batches, learned, before, after);
    return fresh.flatMap(({ edit, column, entry }): NewWrite[] => {
      const { old, now } = edit;
      if (now === undefined) return [];
      if (column === undefined) {
        if (usual.length > 0 || now.ids.length === 0) return [];
        const effect = totalOf(after.name, before, ({ ids }) => (ids.length > 0 ? ONE : 0n));
        return [{ effect, hasIds: true, isWork: holdsWork(after, now, subject) }];
      }
      if ((old === undefined && now.ids.length > 0) || !isAmount(after, now, `${entry ?? ''} ${column}`.trim(), column))
        return [];
      const name = nameOf(after, column, entry);
      const shareOf = ({ key, cells }: Entry) => ((entry ?? key) === key && cells.get(column)?.value) || 0n;
      return [{ effect: totalOf(name, before, shareOf), hasIds: false, isWork: movesAmount(name, edit, column) }];
    });
  });
  return [...new Map(all.map((each) => [each.effect.name, each])).values()];
}

function totalOf(name: string, before: Collection, shareOf: Parameters<typeof gaugeOf>[0]): StateEffect {
  const gauge = gaugeOf(shareOf);
  const origin = gauge(before);
  return {
    ...{ name, collection: before.name, store: before.store, perMessage: '+0', kind: 'total', isBookkeeping: false },
    amountOf: () => 0,
    read: (current) => ({ total: toNumber(gauge(current) - origin) }),
  };
}

function isAmount(collection: Collection, { cells }: Entry, title: string, column: string): boolean {
  const guess = whyKey(collection, column) ?? whyNoAmount(collection.name, title, [...cells.keys()]);
  return cells.get(column)?.kind === 'number' && guess === undefined && !isStatus(title);
}

/** A number that goes up from nothing may only count what the faults did. */
function movesAmount(name: string, edit: Edit, column: string): boolean {
  const { old, now } = edit;
  const hadValue = Boolean(old?.cells.get(column)?.value) && now!.ids.length === 0;
  return !isLog(`${name} ${now!.key}`) && (isValuable(name) || hadValue || stepOf(edit, column) < 0);
}

/** A copy of the whole message is a dead letter or a log, so an amount counts only in a column of its own. */
function holdsWork(collection: Collection, entry: Entry, subject: Subject): boolean {
  if (isLog(collection.name)) return false;
  if (isValuable(collection.name)) return true;
  const amounts = [...fieldsOf(subject).numbers.values()].map(Math.abs);
  const cells = [...entry.cells];
  return (
    !cells.some(([column, { text }]) => mentionsFault(`${column} ${text}`)) &&
    cells.some(
      ([column, { value }]) =>
        !column.includes('.') &&
        isAmount(collection, entry, column, column) &&
        amounts.includes(Math.abs(toNumber(value!))),
    )
  );
}
