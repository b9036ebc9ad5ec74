/** The types that learning and measuring share, and the lookups in a snapshot that both need. */
import { labelOf } from '../protocols/text.ts';
import { append, assemble, type Collection, type Entry, type Snapshot, type Usage, withArrays } from './collection.ts';
import type { Edit } from './difference.ts';

/** The value of an entry that does not exist. */
export const MISSING = 'missing';
/** That of an entry that the service has removed again, as it does with old ones. */
export const EVICTED = 'removed';
/** That of a column that is null or empty. */
export const NOT_SET = 'not set';

export interface Subject {
  readonly id: string;
  /** The message, usually JSON. */
  readonly value: string;
  readonly isAcknowledged?: boolean;
  readonly isPoison?: boolean;
}

/** Messages that were processed without faults, with the state before and after. */
export interface Batch {
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly subjects: readonly Subject[];
}

export interface Reading {
  /** 0 if missing, 1 if as learned, 2 if applied twice, and a fraction if partial. A value gives 1 or 0. */
  readonly times: number;
  /** Such as `2 rows`, `+10` or `paid`. */
  readonly actual: string;
  /** The insertion order, if the store has one. Comparable within one snapshot. */
  readonly position?: number;
}

export interface Measurement {
  /** For a total: its growth since learning ended. */
  readonly total?: number;
  /** How far rounding can move it with each message, and whether that can hide one. */
  readonly error?: number;
  readonly isTooCoarse?: boolean;
  /** The entries of earlier messages have been replaced by those of others. */
  readonly isOverwritten?: boolean;
  readonly byId?: Map<string, Reading>;
}

export interface StateEffect {
  /** Such as `payments`, `accounts.balance` or `order:{id}.total`. */
  readonly name: string;
  readonly collection: string;
  /** The name of the dependency. */
  readonly store: string;
  /** Such as `+1 row`, `+5` or `= shipped`. */
  readonly perMessage: string;
  readonly kind: 'keyed' | 'value' | 'total';
  /** What this message adds. */
  amountOf(subject: Subject): number;
  /** It looks like an audit table or an attempt counter. */
  readonly isBookkeeping: boolean;
  /** Each message of learning had its own entry. It may stop growing when a key repeats or a size limit is reached. */
  readonly isTentative?: boolean;
  /** A second write to an entry may add to it. */
  readonly mayAccumulate?: boolean;
  /** It is known to add up a field of the messages. */
  readonly isRunningAmount?: boolean;
  /** What some messages of learning had in place of the usual value, because the service had rejected them. */
  readonly otherValues?: readonly string[];
  /** Measures it in the current state of its collection. */
  read(collection: Collection, subjects: readonly Subject[]): Measurement;
}

/** Something that the service writes, and that is not judged. */
export interface Masked {
  readonly name: string;
  readonly reason: string;
  /** Nothing shows that it is harmless, so a pass is inconclusive. */
  readonly isUnaccounted: boolean;
  /** The reason comes from its name alone. */
  readonly isGuess?: boolean;
}

export interface Learned {
  readonly effects: StateEffect[];
  readonly masked: Masked[];
}

/** One collection in one batch. */
export interface Change {
  readonly before: Collection;
  readonly after: Collection;
  readonly subjects: readonly Subject[];
  readonly edits: readonly Edit[];
}

/** What learning knows about one collection. */
export interface Study {
  /** Its state at the end. */
  readonly collection: Collection;
  /** The batches after the warm-up. */
  readonly changes: readonly Change[];
  /** Undefined if no decoded request names it, as with a trigger or SQLite. */
  readonly usage: Usage | undefined;
  readonly isSequence: boolean;
  /** See `LearnOptions`. */
  readonly hasOutcomes?: boolean;
  /** The entries that `setup` creates for an id. */
  readonly prepared?: readonly Entry[] | undefined;
  isExpected(name: string): boolean;
}

export const AT_STARTUP = 'written only at startup or for the first messages';
export const INSERTED_ONLY = 'a number that follows no field of the message, and is never updated';
export const UNSTEADY = 'it stopped following the first messages, even without a fault';
export const NOTHING: Learned = { effects: [], masked: [] };

/** Stands for blank text in the name or the value of an effect. */
export const EMPTY = "''";

/** A column of a fixed width pads empty text with spaces or zero bytes. */
export function isBlank(text: string): boolean {
  return /^[\s\0]*$/.test(text);
}

export function setAside(name: string, reason: string): Learned {
  return { effects: [], masked: [{ name, reason, isUnaccounted: false }] };
}

export function guessed(name: string, reason: string): Learned {
  return { effects: [], masked: [{ name, reason, isUnaccounted: false, isGuess: true }] };
}

export function unaccounted(name: string, reason: string): Learned {
  return { effects: [], masked: [{ name, reason, isUnaccounted: true }] };
}

export function merged(all: readonly Learned[]): Learned {
  return { effects: all.flatMap(({ effects }) => effects), masked: all.flatMap(({ masked }) => masked) };
}

export function usageIn({ usages }: Snapshot, store: string, name: string): Usage | undefined {
  return usages?.find((each) => each.store === store && each.name === name);
}

const indexes = new WeakMap<Collection, Map<string, number[]>>();

/** A collection that does not exist is empty. */
export function collectionIn({ collections }: Snapshot, store: string, name: string): Collection {
  const candidates = collections.filter((each) => each.store === store && name.startsWith(each.name));
  const isNamed = (each: Collection): boolean => each.name === name;
  return candidates.find(isNamed) ?? candidates.flatMap(withArrays).find(isNamed) ?? assemble(store, name, {}, []);
}

/** The indexes of the entries of a message. */
export function placesOf(collection: Collection, id: string): readonly number[] {
  let index = indexes.get(collection);
  if (index === undefined) {
    indexes.set(collection, (index = new Map()));
    for (const [at, { ids }] of collection.entries.entries()) for (const each of ids) append(index, each, at);
  }
  return index.get(id) ?? [];
}

export function entriesOf(collection: Collection, id: string): Entry[] {
  return placesOf(collection, id).map((at) => collection.entries[at]!);
}

export function isSameList<T>(a: readonly T[], b: readonly T[]): boolean {
  return a === b || (a.length === b.length && a.every((each, at) => each === b[at]));
}

export function columnsOf(entries: readonly Entry[]): string[] {
  const columns = new Set<string>();
  for (const { cells } of entries) for (const column of cells.keys()) columns.add(column);
  return [...columns];
}

/** @param key Names a single entry. */
export function nameOf({ name, schema }: Collection, column: string, key?: string): string {
  if (key !== undefined && schema.hasNamedEntries)
    return labelOf([schema.unit === 'key' ? '' : name, key, column].filter(Boolean).join('.'));
  return `${column === '' ? name : `${name}.${column}`}${key === undefined ? '' : `[${labelOf(key)}]`}`;
}

/** Why the schema rules out that a column is an amount. */
export function whyKey({ schema }: Collection, column: string): string | undefined {
  const type = schema.types?.[column];
  if (type === 'serial') return 'a sequence';
  return type === 'reference' || schema.primaryKey?.includes(column) ? 'a key' : undefined;
}

export function withUnit(amount: string, { schema }: Collection): string {
  const unit = schema.unit ?? 'row';
  return `${amount} ${/^[+-]?1$/.test(amount) ? unit : `${unit.replace(/ry$/, 'rie')}s`}`;
}
