/** A count or a sum over the entries of a collection, and the effect that compares it with the messages. */
import type { Amount, Observation } from './amounts.ts';
import type { Collection, Entry } from './collection.ts';
import { type Decimal, toNumber } from './decimal.ts';
import { hasChosenKey, hasFreshKey } from './difference.ts';
import { type StateEffect, type Study, withUnit } from './effect.ts';
import { isBookkeeping } from './names.ts';
import { onlyInserts } from './wire.ts';

/** Only the difference between two of its values has a meaning. */
export type Gauge = (collection: Collection) => Decimal;

export function gaugeOf(shareOf: (entry: Entry) => Decimal): Gauge {
  const sum = (entries: readonly Entry[]): Decimal => entries.reduce((total, each) => total + shareOf(each), 0n);
  return ({ entries, replaced }) => sum(entries) - sum(replaced);
}

export function observationsOf({ changes }: Study, gauge: Gauge): Observation[] {
  return changes.map(({ before, after, subjects }) => ({ amount: toNumber(gauge(after) - gauge(before)), subjects }));
}

/** Whether a later message may find one of these entries, and not add its own. */
export function mayRecur({ collection: { schema }, usage }: Study, entries: readonly Entry[]): boolean {
  return entries.some((each) => !hasFreshKey(each, schema) && (hasChosenKey(each, schema) || !onlyInserts(usage)));
}

/** Whether it may have a size limit that learning did not reach. */
export function mayBeTrimmed({ collection, usage }: Study): boolean {
  return usage?.kinds.has('delete') === true || (collection.schema.isOrdered === true && !onlyInserts(usage));
}

type Traits = Pick<StateEffect, 'isTentative' | 'mayAccumulate' | 'isRunningAmount'> & { readonly isCount?: boolean };

export function totalOf(
  { collection }: Study,
  name: string,
  gauge: Gauge,
  amount: Amount,
  { isCount, ...traits }: Traits,
): StateEffect {
  const origin = gauge(collection);
  return {
    ...traits,
    name,
    collection: collection.name,
    store: collection.store,
    perMessage: isCount ? withUnit(amount.text, collection) : amount.text,
    kind: 'total',
    amountOf: amount.of,
    isBookkeeping: isBookkeeping(collection.name, name),
    read: (current) => ({ total: toNumber(gauge(current) - origin) }),
  };
}
