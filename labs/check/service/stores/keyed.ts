/**
 * Learns the effects of a message on the entries that contain its id: their number, their amounts and their values.
 *
 * A column that only repeats the message, or whose value varies, is not an effect of its own. It is checked as a part
 * of its entry: the entry counts as partial if the column is wrong or not set.
 */
import type { Collection, Entry } from './collection.ts';
import { ONE, toNumber } from './decimal.ts';
import { hasChosenKey, hasFreshKey, naturalKeyOf } from './difference.ts';
import {
  type Change,
  columnsOf,
  entriesOf,
  isSameList,
  type Learned,
  nameOf,
  placesOf,
  type Reading,
  type StateEffect,
  type Study,
  type Subject,
  withUnit,
} from './effect.ts';
import { Evictions } from './eviction.ts';
import { type Check, type Fit, fitNumber, learnColumn, PARTIAL, type Sample } from './keyed-column.ts';
import { isBookkeeping } from './names.ts';
import { isIncremented } from './wire.ts';

interface Keyed extends Learned {
  /** Every message has its own entries, so totals need to cover only the others. */
  readonly ownsEntries: boolean;
  /** Entries of earlier messages were removed. */
  readonly isTransient: boolean;
}

export function learnKeyed(study: Study, warmUp: Change): Keyed {
  const { collection, isSequence, usage } = study;
  const changes = [warmUp, ...study.changes];
  const everyone = changes.flatMap(({ before, after, subjects }, index) =>
    subjects.map((subject) => ({
      subject,
      before: index === 0 ? undefined : entriesOf(before, subject.id),
      after: entriesOf(after, subject.id),
      last: entriesOf(collection, subject.id),
    })),
  );
  const nothing = { effects: [], masked: [], ownsEntries: false, isTransient: false };
  if (everyone.every(({ before = [], after }) => before.length + after.length === 0)) return nothing;
  const isEvicted = ({ after, last }: Sample): boolean => last.length < after.length;
  const { before, subjects: newest } = changes.at(-1)!;
  // A capped list has lost its oldest entries, and still has more than the newest batch.
  const isCapped =
    collection.schema.isOrdered &&
    // An element that has its id only from its entry loses it with the entry's next message.
    collection.entries.some(({ cells }) => [...cells.values()].some(({ kind }) => kind === 'id')) &&
    collection.entries.length >= Math.max(before.entries.length, newest.length + 1) &&
    newest.every(({ id }) => placesOf(collection, id).length > 0);
  if (everyone.some(isEvicted) && !isCapped) return { ...nothing, isTransient: true };
  const samples = everyone.filter((each) => !isEvicted(each));
  const count = fitNumber(samples, (entries) => BigInt(entries.length) * ONE);
  const existed = samples.every(({ before, after }) => after.length > 0 && (before ?? after).length === after.length);
  // The totals decide whether it is irregular.
  if (count === undefined && !existed) return nothing;

  const masked: Learned['masked'] = [];
  const entries = samples.flatMap(({ after }) => after);
  const isExclusive = entries.every(({ ids }) => ids.length === 1);
  const columns = isExclusive ? columnsOf(entries) : [];
  const checks = columns.flatMap((column) => learnColumn(study, column, columns, samples, masked) ?? []);
  const mayOverwrite =
    usage === undefined || (!usage.kinds.has('insert') && (usage.kinds.has('set') || usage.kinds.has('script')));
  const hasSharedKey =
    naturalKeyOf(collection.schema).length === 1 && entries.some((each) => hasChosenKey(each, collection.schema));
  const isTentative =
    mayOverwrite && !isCapped && hasSharedKey && !entries.some((each) => hasFreshKey(each, collection.schema));
  const effectOf = (check: Check): StateEffect => ({
    name: nameOf(collection, check.column),
    collection: collection.name,
    store: collection.store,
    perMessage: check.perMessage,
    kind: check.kind,
    amountOf: (subject) => check.amount?.of(subject) ?? 1,
    isBookkeeping: isBookkeeping(collection.name, check.column),
    isTentative,
    ...(check.otherValues && { otherValues: check.otherValues }),
    isRunningAmount: [check, ...parts].some(
      ({ amount, column }) => amount?.field !== undefined && isIncremented(usage, column),
    ),
    read: reader(check, new Evictions(everyone[0]!.subject.id, collection), directionOf(collection, samples)),
  });
  const isSingle = samples.every(({ after }) => after.length === 1);
  const isState = ({ mayBeOverwritten }: Check): boolean => isSequence && isSingle && mayBeOverwritten === true;
  const parts = checks.filter((check) => check.isPartOfEntry && count !== undefined && !isState(check));
  const own = checks.filter((check) => !parts.includes(check));
  // The value of a plain key has the name of its entry, and stands for it.
  const all =
    count === undefined || own.some(({ column }) => column === '')
      ? own
      : [entryCheck(collection, count, parts), ...own];
  return { effects: all.map(effectOf), masked, ownsEntries: isExclusive, isTransient: false };
}

function entryCheck(collection: Collection, count: Fit, parts: readonly Check[]): Check {
  const plain = parts.find(({ column, amount }) => column === '' && amount !== undefined);
  const isPlainNumber = plain !== undefined && collection.schema.unique === undefined;
  return {
    column: '',
    kind: 'keyed',
    perMessage: isPlainNumber ? plain.perMessage : withUnit(count.amount.text, collection),
    isPartOfEntry: false,
    amount: count.amount,
    read(entries, subject) {
      const whole = { times: count.read(entries, subject).times, actual: withUnit(String(entries.length), collection) };
      if (whole.times !== 1 || entries.length === 0) return whole;
      for (const part of parts) {
        const { times, actual } = part.read(entries, subject);
        if (times !== 1) return { times: times || PARTIAL, actual: `${part.column} ${actual}`.trim() };
      }
      return isPlainNumber ? plain.read(entries, subject) : whole;
    },
  };
}

function reader(check: Check, evictions: Evictions, direction: number): StateEffect['read'] {
  // Each read covers every message so far, and readers keep the entries that have not changed.
  const known = new WeakMap<Subject, { readonly entries: readonly Entry[]; readonly reading: Reading }>();
  return (collection, subjects) => {
    const positionOf = positionsIn(collection, direction);
    const read = (subject: Subject): Reading => {
      const entries = entriesOf(collection, subject.id);
      let last = known.get(subject);
      if (last === undefined || !isSameList(last.entries, entries))
        known.set(subject, (last = { entries, reading: check.read(entries, subject) }));
      const position = positionOf(subject.id);
      return position === undefined ? last.reading : { ...last.reading, position };
    };
    return { byId: evictions.read(collection, subjects, read), isOverwritten: evictions.isOverwritten(collection) };
  };
}

/** Gives the position of a message's first entry. */
function positionsIn(collection: Collection, direction: number): (id: string) => number | undefined {
  const { types = {}, isOrdered } = collection.schema;
  const serial = Object.keys(types).find((column) => types[column] === 'serial');
  if (serial === undefined && !isOrdered) return () => undefined;
  return (id) => {
    const positions: number[] = [];
    for (const at of placesOf(collection, id)) {
      const cell = serial === undefined ? undefined : collection.entries[at]!.cells.get(serial);
      if (cell?.kind === 'number') positions.push(toNumber(cell.value!));
      else if (isOrdered) positions.push(direction < 0 ? collection.entries.length - 1 - at : at);
    }
    return positions.length === 0 ? undefined : Math.min(...positions);
  };
}

/** Negative for a list that grows at its head. */
function directionOf(collection: Collection, samples: readonly Sample[]): number {
  const place = ({ subject }: Sample): number => placesOf(collection, subject.id)[0] ?? 0;
  return place(samples.at(-1)!) - place(samples[0]!);
}
