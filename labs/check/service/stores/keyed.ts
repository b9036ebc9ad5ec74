/**
 * Learns the effects of a message on the entries that contain its id: their number, their amounts and their values.
 *
 * A column that only repeats the message, or whose value varies, is not an effect of its own. It is checked as a part
 * of its entry: the entry counts as partial if the column is wrong or not set.
 */
import { isSecretName, MASK } from '../protocols/masking.ts';
import { labelOf } from '../protocols/text.ts';
import { type Amount, ARITHMETIC_ERROR, fieldsOf, fitAmount, isAmount } from './amounts.ts';
import type { Collection, Entry } from './collection.ts';
import { type Decimal, ONE, signed, toNumber } from './decimal.ts';
import { columnsIn, hasChosenKey, hasFreshKey, naturalKeyOf } from './difference.ts';
import {
  type Change,
  columnsOf,
  entriesOf,
  guessed,
  type Learned,
  MISSING,
  nameOf,
  placesOf,
  type Reading,
  type StateEffect,
  type Study,
  type Subject,
  setAside,
  unaccounted,
  whyKey,
  withUnit,
} from './effect.ts';
import { Evictions } from './eviction.ts';
import { isBookkeeping, isLock, isOutbox, isStatus, RECORDS_PATH, recordsPath, whyNoAmount } from './names.ts';
import { roundingErrorOf } from './precision.ts';
import { isIncremented, mayAccumulate } from './wire.ts';

/** The entries of one message before and after its batch, and at the end of learning. */
interface Sample {
  readonly subject: Subject;
  /** Undefined in the warm-up, whose entries may have been seeded meanwhile. */
  readonly before: readonly Entry[] | undefined;
  readonly after: readonly Entry[];
  readonly last: readonly Entry[];
}

interface Check {
  readonly column: string;
  readonly kind: 'keyed' | 'value';
  readonly perMessage: string;
  readonly isPartOfEntry: boolean;
  /** It is a value that the next message of a sequence can replace. */
  readonly mayBeOverwritten?: boolean;
  readonly amount?: Amount;
  read(entries: readonly Entry[], subject: Subject): Reading;
}

export interface Keyed extends Learned {
  /** Every message has its own entries, so totals need to cover only the others. */
  readonly ownsEntries: boolean;
  /** Entries of earlier messages were removed. */
  readonly isTransient: boolean;
}

const VARIES = 'its value differs between messages, and follows none of their fields';
const PARTIAL = 0.5;
/** A value that may identify a process or a moment, although it was the same for all messages so far. */
const INCIDENTAL = /\d{3}|[\da-f]{8}|\d:\d\d|worker|instance|consumer|\bnode\b|\bpod\b/i;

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
    collection.entries.length >= Math.max(before.entries.length, newest.length + 1) &&
    newest.every(({ id }) => placesOf(collection, id).length > 0);
  if (everyone.some(isEvicted) && !isCapped) return { ...nothing, isTransient: true };
  const samples = everyone.filter((each) => !isEvicted(each));
  const count = fitNumber(
    samples,
    (entries) => BigInt(entries.length) * ONE,
    () => 0,
  );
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

function learnColumn(
  { collection, usage, isExpected, changes }: Study,
  column: string,
  columns: readonly string[],
  samples: readonly Sample[],
  masked: Learned['masked'],
): Check | undefined {
  const { schema } = collection;
  const name = column === '' ? `${collection.name} (value)` : nameOf(collection, column);
  const mask = (row: Learned): undefined => void masked.push(...row.masked);
  const cells = samples.flatMap(({ after }) => after.flatMap((entry) => entry.cells.get(column) ?? []));
  const textOf = (entries: readonly Entry[]): string => valuesOf(entries, column).join(', ');
  if (samples.every(({ before, after }) => before === undefined || textOf(before) === textOf(after))) return undefined;
  // An existing entry that gets an id keeps the rest of its columns.
  if (column !== '$key' && !changes.some(({ edits }) => edits.some((each) => columnsIn(each).includes(column))))
    return undefined;
  const isNumber = cells.every(({ kind }) => kind === 'number');
  const isTime = cells.some(({ kind }) => kind === 'time');
  const isNamed = isExpected(name);
  const isPath = !isNamed && (column === '' ? isLock(collection.name) : !isNumber && recordsPath(column));
  const guess = isPath
    ? RECORDS_PATH
    : isNumber && !isNamed && !isStatus(column)
      ? whyNoAmount(collection.name, column, columns)
      : undefined;
  if (samples.some(({ after, last }) => textOf(after) !== textOf(last))) {
    const isFlag = samples.every(({ last }) => /^[01]?$/.test(textOf(last)));
    const isHarmless = !isNumber || isFlag || guess || isStatus(column) || isOutbox(collection.name);
    return mask((isHarmless ? setAside : unaccounted)(name, 'it changes again after its message is processed'));
  }
  const isSet =
    samples.every(({ after }) => textOf(after) !== '') && guess !== RECORDS_PATH ? isSetCheck(column) : undefined;
  if (isNumber && whyKey(collection, column)) return isSet;

  const errorOf = (entries: readonly Entry[]): number =>
    roundingErrorOf(entries, column, schema, toNumber(sumOf(entries, column)));
  const fit = cells.every(({ value }) => value !== undefined)
    ? fitNumber(samples, (entries) => sumOf(entries, column), errorOf)
    : undefined;
  const isComputed = isIncremented(usage, column);
  // In a sequence, a status that repeats a field of the message is a value that the next message replaces.
  const isCode = (isStatus(column) || !isNumber) && !isComputed && isCopied(column, samples);
  if (fit === undefined || isCode || !isAmount(fit.amount, isComputed && !isTime)) {
    if (guess !== undefined) return mask(guessed(name, guess)) ?? isSet;
    if (isTime)
      return (
        mask(isComputed ? unaccounted(name, 'each write extends this time') : setAside(name, 'a timestamp')) ?? isSet
      );
    if (!isNumber || (isStatus(column) && !isComputed)) {
      const check = valueCheck(column, samples, isComputed);
      if (check !== undefined || column === '$key' || whyKey(collection, column)) return check ?? isSet;
      return mask((isComputed ? unaccounted : setAside)(name, VARIES)) ?? isSet;
    }
  }
  // Without a unique key on the id, a second delivery most likely inserts a second row.
  const mayUpsert =
    isComputed || (schema.unique?.some((each) => samples[0]!.after[0]?.cells.get(each)?.kind === 'id') ?? true);
  if (fit === undefined) {
    if (cells.every(({ value }) => value === 0n)) return undefined;
    const isRisk =
      isComputed ||
      (mayAccumulate(usage, column) && (usage?.kinds.has('set') || (mayUpsert && !usage?.kinds.has('insert'))));
    return mask((isRisk ? unaccounted : setAside)(name, VARIES)) ?? isSet;
  }
  const mayBeProcessId =
    column === '' && !isNamed && !isComputed && !fit.amount.field && /^\+\d{2,}[1-9]$/.test(fit.amount.text);
  if (mayBeProcessId) return mask(guessed(name, 'a process id')) ?? isSet;
  const isPartOfEntry = column === '' || (!isNamed && !mayUpsert && fit.amount.isCopy && !isBookkeeping('', column));
  return { ...fit, column, kind: 'keyed', perMessage: fit.amount.text, isPartOfEntry };
}

/** Whether a column has the very text of a field with the same sort of name. */
function isCopied(column: string, samples: readonly Sample[]): boolean {
  return samples.every(({ subject, after }) =>
    [...fieldsOf(subject).texts].some(
      ([path, text]) => isStatus(path) === isStatus(column) && text === valuesOf(after, column).join(),
    ),
  );
}

function isSetCheck(column: string): Check {
  const read = (entries: readonly Entry[]): Reading =>
    entries.some(({ cells }) => cells.has(column)) ? { times: 1, actual: 'set' } : { times: 0, actual: 'not set' };
  return { column, kind: 'value', perMessage: 'is set', isPartOfEntry: true, read };
}

/** The same value for every message, or the value of one of its fields. */
function valueCheck(column: string, samples: readonly Sample[], isComputed: boolean): Check | undefined {
  const textOf = (entries: readonly Entry[]): string => valuesOf(entries, column).join(', ');
  const first = samples[0]!;
  const constant = textOf(first.after);
  const isConstant = samples.every(({ after }) => textOf(after) === constant);
  const fields = [...fieldsOf(first.subject).texts];
  const field = fields.find(([path]) =>
    samples.every(({ subject, after }) => fieldsOf(subject).texts.get(path) === textOf(after)),
  )?.[0];
  const isCopy = valuesOf(first.after, column).every(
    (value) => value.includes('{id}') || fields.some(([, text]) => text === value),
  );
  if (field === undefined && (!isConstant || (!isStatus(column) && !isComputed && INCIDENTAL.test(constant))))
    return undefined;
  const shown = (text: string): string => (isSecretName(column) ? MASK : labelOf(text));
  return {
    column,
    kind: 'value',
    perMessage: `= ${isConstant ? shown(constant) : field}`,
    mayBeOverwritten: !constant.includes('{id}'),
    isPartOfEntry:
      column === '' || ((isCopy || field !== undefined) && !isStatus(column)) || /(^|\.)_class$/.test(column),
    read(entries, subject) {
      const actual = textOf(entries);
      const expected = field === undefined ? constant : (fieldsOf(subject).texts.get(field) ?? actual);
      // A field that has the learned value in all messages so far may do so by coincidence.
      const isRight = entries.length > 0 && (actual === expected || (isConstant && actual === constant));
      return { times: isRight ? 1 : 0, actual: entries.length === 0 ? MISSING : shown(actual) || 'not set' };
    },
  };
}

interface Fit {
  readonly amount: Amount;
  read(entries: readonly Entry[], subject: Subject): Reading;
}

/** Fits a number of a message's entries that starts from the same base for every message. */
function fitNumber(
  samples: readonly Sample[],
  numberOf: (entries: readonly Entry[]) => Decimal,
  errorOf: (entries: readonly Entry[]) => number,
): Fit | undefined {
  const bases = new Set(samples.flatMap(({ before }) => (before === undefined ? [] : [numberOf(before)])));
  const [base = 0n] = bases;
  const added = (entries: readonly Entry[]): number => toNumber(numberOf(entries) - base);
  const observations = samples.map(({ subject, after }) => ({ subjects: [subject], amount: added(after) }));
  const error = Math.max(...samples.map(({ after }) => errorOf(after)));
  const amount = bases.size > 1 ? undefined : fitAmount(observations, error);
  if (amount === undefined) return undefined;
  const read = (entries: readonly Entry[], subject: Subject): Reading => {
    const [actual, expected] = [added(entries), amount.of(subject)];
    const ratio = expected === 0 ? (actual === 0 ? 1 : 2) : Math.abs(actual / expected);
    const slack = 4 * (Math.max(error, errorOf(entries)) + ARITHMETIC_ERROR * Math.abs(actual));
    const isWhole = expected === 0 || Math.abs(actual - Math.round(ratio) * expected) <= slack;
    // An amount may be a tiny part of a seeded balance.
    const fraction = ratio > 1 ? Math.max(ratio, 1 + PARTIAL) : Math.min(ratio, PARTIAL);
    return { times: actual * expected < 0 ? 0 : isWhole ? Math.round(ratio) : fraction, actual: signed(actual) };
  };
  return { amount, read };
}

function reader(check: Check, evictions: Evictions, direction: number): StateEffect['read'] {
  return (collection, subjects) => {
    const read = (subject: Subject): Reading => {
      const entries = entriesOf(collection, subject.id);
      const position = positionOf(collection, subject.id, direction);
      return { ...check.read(entries, subject), ...(position === undefined ? {} : { position }) };
    };
    return { byId: evictions.read(collection, subjects, read), isOverwritten: evictions.isOverwritten(collection) };
  };
}

/** The position of a message's first entry. */
function positionOf(collection: Collection, id: string, direction: number): number | undefined {
  const { types = {}, isOrdered } = collection.schema;
  const serial = Object.keys(types).find((column) => types[column] === 'serial');
  const positions = placesOf(collection, id).flatMap((at) => {
    const cell = serial === undefined ? undefined : collection.entries[at]!.cells.get(serial);
    if (cell?.kind === 'number') return [toNumber(cell.value!)];
    return isOrdered ? [direction < 0 ? collection.entries.length - 1 - at : at] : [];
  });
  return positions.length === 0 ? undefined : Math.min(...positions);
}

/** Negative for a list that grows at its head. */
function directionOf(collection: Collection, samples: readonly Sample[]): number {
  const place = ({ subject }: Sample): number => placesOf(collection, subject.id)[0] ?? 0;
  return place(samples.at(-1)!) - place(samples[0]!);
}

function valuesOf(entries: readonly Entry[], column: string): string[] {
  return [...new Set(entries.flatMap(({ cells }) => cells.get(column)?.text ?? []))].sort();
}

function sumOf(entries: readonly Entry[], column: string): Decimal {
  return entries.reduce((sum, { cells }) => sum + (cells.get(column)?.value ?? 0n), 0n);
}
