/**
 * Finds the effects that a message has several times without any fault. Learning would take them for the expectation.
 *
 * Two rows, requests or records are identical if they differ only in what each write generates: a key that no other has,
 * or the current time. A debit and a credit differ in more. So do two tickets for a quantity of 2.
 */

import { attempt } from '@mqlab/core/support/errors.ts';
import { groupBy } from '@mqlab/core/support/lists.ts';
import { isColumnOf } from '../judge/columns.ts';
import { isSameTable } from '../rig/background.ts';
import { type EffectSource, nameOf, type Reading } from '../rig/effect-source.ts';
import type { Message } from '../rig/messages.ts';
import { appliedOf, type Readings } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import type { Collection, Entry } from '../stores/collection.ts';
import { toNumber } from '../stores/decimal.ts';
import { collectionIn, entriesOf } from '../stores/effect.ts';

/** A UUID, a long hexadecimal or decimal number, or a ULID. */
const GENERATED = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\b[\da-f]{16,}\b|\b\d[\da-z]{19,}\b/gi;
const TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?|\b1\d{9}(?:\d{3}|\.\d+)?\b/g;
/** Times that are further apart are data, as for two reminders. */
const SAME_TIME_SECONDS = 60;

/** What is compared of one row, request or record. */
interface Content {
  readonly text: string;
  readonly seconds: readonly number[];
}

/** Notes them in the history. */
export function noteIdentical(rig: Rig, messages: readonly Message[], readings: Readings): void {
  // The steps of a sequence share their id, and may be alike.
  if (rig.settings.steps.length > 1) return;
  for (const [source, reading] of readings) {
    const contentsOf = storedContents(source, rig) ?? listedContents(reading);
    // The judge sees those that deviate from what was learned.
    const usual = messages.filter(
      (each) => rig.settings.input !== undefined || appliedOf(each, source, reading, rig).times === 1,
    );
    const counts = usual.map((message) => ({ id: message.id, times: copiesOf(contentsOf(message), message) }));
    const repeated = counts.filter(({ times }) => times > 1);
    const sample = usual.find(({ id }) => id === repeated[0]?.id);
    if (sample !== undefined) excuseMissingCopies(rig, source, contentsOf(sample));
    for (const [, own] of groupBy(repeated, ({ times }) => String(times))) {
      const ids = own.map(({ id }) => id);
      rig.conversation.note('mqlab', { type: 'identical', effect: nameOf(source), ids, times: own[0]!.times });
    }
  }
}

/** @param usual What a message has without faults. */
function excuseMissingCopies(rig: Rig, source: EffectSource, usual: readonly Content[]): void {
  const distinctIn = (contents: readonly Content[]): number => new Set(contents.map(({ text }) => text)).size;
  const lacksOnlyCopies = (message: Message, reading: Reading): boolean => {
    const contents = (storedContents(source, rig) ?? listedContents(reading))(message);
    return contents.length < usual.length && distinctIn(contents) >= distinctIn(usual);
  };
  // An amount is added up over the identical rows.
  const columns = rig.sources.filter((each) => isColumnOf(nameOf(each), nameOf(source)));
  for (const each of [source, ...columns]) each.lacksOnlyCopies = lacksOnlyCopies;
}

/** Whether a source lists the same thing several times for a message. A bare id does not show what it stands for. */
export function listsCopies(source: EffectSource, reading: Reading, message: Message): boolean {
  const isBare = source.flag === '--effects' && reading.get(message)?.every(({ text }) => text.trim() === message.id);
  return !isBare && copiesOf(listedContents(reading)(message), message) > 1;
}

/** The size of the largest group of identical contents, unless the message asks for that many. */
function copiesOf(contents: readonly Content[], message: Message): number {
  const isSimultaneous = (a: Content, b: Content): boolean =>
    a.seconds.every((each, at) => !(Math.abs(each - b.seconds[at]!) > SAME_TIME_SECONDS));
  const groups = [...groupBy(contents, ({ text }) => text).values()];
  const times = Math.max(1, ...groups.map((same) => same.filter((each) => isSimultaneous(same[0]!, each)).length));
  return times > 1 &&
    hasCount(
      attempt(() => JSON.parse(message.value)),
      times,
    )
    ? 1
    : times;
}

function hasCount(value: unknown, count: number): boolean {
  if (typeof value !== 'object' || value === null) return Number(value) === count;
  return (Array.isArray(value) && value.length === count) || Object.values(value).some((each) => hasCount(each, count));
}

/** A value that recurs, or that the message contains, refers to something. */
function generatedAmong(texts: Iterable<string>): (text: string, message: Message) => string {
  const counts = new Map<string, number>();
  for (const text of texts)
    for (const each of new Set(text.match(GENERATED))) counts.set(each, (counts.get(each) ?? 0) + 1);
  return (text, { value }) =>
    text.replace(GENERATED, (each) => (counts.get(each) === 1 && !value.includes(each) ? '' : each));
}

function listedContents(reading: Reading): (message: Message) => Content[] {
  const all = new Map([...reading.values()].flat().map(({ position, text }) => [position, text]));
  const withoutGenerated = generatedAmong(all.values());
  const secondsOf = (time: string): number =>
    time.includes('-') ? Date.parse(`${time.slice(0, 19)}Z`) / 1000 : Number(time.slice(0, 10));
  return (message) =>
    (reading.get(message) ?? []).map(({ text }) => {
      const plain = withoutGenerated(text, message);
      return { text: plain.replace(TIME, ''), seconds: (plain.match(TIME) ?? []).map(secondsOf) };
    });
}

/** Undefined if the source is not in a store. The contents of an amount are the requests that add to it. */
function storedContents(
  source: EffectSource,
  { stores, conversation }: Rig,
): ((message: Message) => Content[]) | undefined {
  const effect = stores?.effects.find(({ name }) => name === nameOf(source));
  if (effect === undefined) return undefined;
  const isOwn = (target: string): boolean => isSameTable(conversation.messages.generalize(target), effect.collection);
  const incrementsOf = (message: Message): Content[] =>
    conversation.finishedSteps
      .incrementsOf(message)
      .flatMap(({ text, targets }) => (targets.some(isOwn) ? { text, seconds: [] } : []));
  const isAmount = effect.kind === 'keyed' && /^[+-][\d.]+$/.test(effect.perMessage);
  if (isAmount || effect.isRunningAmount) return incrementsOf;
  if (!effect.name.endsWith(effect.collection)) return () => [];
  const collection = collectionIn(stores!.latest, effect.store, effect.collection);
  const textsOf = ({ cells }: Entry): string => [...cells.values()].map(({ text }) => text).join(' ');
  const withoutGenerated = generatedAmong(collection.entries.map(textsOf));
  return (message) =>
    entriesOf(collection, message.id)
      // An element without the id is a part of its entry, such as one of two equal coordinates.
      .filter(({ cells }) => [...cells.values()].some(({ kind }) => kind === 'id'))
      .map((entry) => contentOf(entry, collection))
      .map(({ text, seconds }) => ({ text: withoutGenerated(text, message), seconds }));
}

function contentOf({ ids, cells, arrays }: Entry, { schema }: Pick<Collection, 'schema'>): Content {
  const { primaryKey = [], types = {} } = schema;
  // The name of a member or a key is chosen, but a single primary key that is a number comes from a sequence.
  const isSurrogate = (column: string): boolean =>
    types[column] === 'serial' ||
    (primaryKey.length === 1 && primaryKey[0] === column && ['number', 'time'].includes(cells.get(column)!.kind)) ||
    // The id of an entry in a stream.
    (cells.get(column)!.kind === 'text' && /^\d{13}-\d+$/.test(cells.get(column)!.text));
  const own = [...cells].filter(([column]) => !isSurrogate(column));
  const times = own.filter(([, { kind }]) => kind === 'time').map(([, { value }]) => toNumber(value ?? 0n));
  const values = own.map(([column, { kind, text }]) => [column, kind === 'time' ? '' : text]);
  const elements = [...arrays].map(([path, all]) => [path, all.map((each) => contentOf(each, { schema: {} }).text)]);
  return { text: JSON.stringify([ids, values, elements]), seconds: times.map(asSeconds) };
}

/** A store may keep milliseconds, microseconds or nanoseconds since 1970. */
function asSeconds(time: number): number {
  return time > 1e11 ? asSeconds(time / 1000) : time;
}
