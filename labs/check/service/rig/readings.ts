/** Reads the effects, and finds the messages that they belong to. */

import { isChangelog } from '../broker-terms.ts';
import type { Applied } from '../judge/history.ts';
import { mayBeHeld } from '../judge/holding.ts';
import * as tally from '../judge/tally.ts';
import { append } from '../stores/collection.ts';
import { counted } from '../text/words.ts';
import { READ_INTERVAL_MS_MAX, readPauseMsOf } from '../timing.ts';
import { type Effect, type EffectSource, nameOf, type Reading } from './effect-source.ts';
import { guaranteeOf } from './expectations.ts';
import type { Message } from './messages.ts';
import type { Rig } from './rig.ts';
import { isTotal, type Total } from './totals.ts';

const TEXT_CHARACTERS_MAX = 80;

export interface Readings extends ReadonlyMap<EffectSource, Reading> {
  /** How much each total has grown since its checkpoint. */
  readonly growth?: ReadonlyMap<Total, number>;
  readonly shortfall?: tally.Shortfall;
  /** The same for the effects that are not judged. */
  readonly setAside?: Readings;
}

/** The effects could not be read, so nothing can be said about the run. */
export class UnreadableError extends Error {}

export function unreadable({ message }: Error): never {
  throw new UnreadableError(message);
}

/** @param isStale Keeps the latest snapshot of the stores. */
export async function readEffects(rig: Rig, isStale = false): Promise<Readings> {
  const readings = new Map<EffectSource, Reading>();
  await rig.broker.refresh?.();
  if (!isStale) await rig.stores?.refresh();
  for (const source of rig.sources) readings.set(source, await readingOf(source, rig));
  await rig.readDeadLetters();
  for (const total of rig.totals.effects) await total.refresh?.();
  if (rig.outcomes.known.length > 0) assignOutcomes(rig, readings);
  const setAside = await readSetAside(rig);
  const growth = new Map(rig.totals.effects.map((each) => [each, rig.totals.growthOf(each)]));
  const sums = [...growth]
    .filter(([{ name }]) => guaranteeOf(name, rig.settings) !== 'at-most-once')
    .map(([total, actual]) => ({
      actual,
      error: total.error?.(),
      amountOf: (each: Message) => rig.totals.amountOf(total, each),
    }));
  const shortfall = tally.shortfallOf(sums, [...rig.totals.open], tallyOf(readings, rig));
  return Object.assign(readings, { growth, shortfall, setAside });
}

function assignOutcomes(rig: Rig, readings: Readings): void {
  const { outcomes, totals, stores } = rig;
  outcomes.assign(stores!.subjects, (message, source) =>
    readings.has(source) ? measuredOf(message, source, readings.get(source)!, rig) : undefined,
  );
  totals.others = outcomes.amounts;
}

/** One that cannot be read is left out from then on, because it must not end the check. */
async function readSetAside(rig: Rig): Promise<Readings> {
  const [readings, growth] = [new Map<EffectSource, Reading>(), new Map<Total, number>()];
  for (const each of [...rig.setAside]) {
    const { effect } = each;
    try {
      if (isTotal(effect)) {
        await effect.refresh?.();
        growth.set(effect, rig.totals.growthOf(effect));
      } else readings.set(effect, await readingOf(effect, rig));
    } catch {
      if (rig.setAside.includes(each)) rig.setAside.splice(rig.setAside.indexOf(each), 1);
    }
  }
  return Object.assign(readings, { growth });
}

const latest = new WeakMap<EffectSource, { readonly effects: readonly Effect[]; readonly reading: Reading }>();

/** Looks for ids only from the first effect that differs from the previous read. */
export async function readingOf(source: EffectSource, { conversation: { messages } }: Rig): Promise<Reading> {
  const effects = await source.read().catch((error: Error) => {
    throw new Error(`${source.flag} ${error.message}`);
  });
  const known = latest.get(source) ?? { effects: [], reading: new Map() as Reading };
  let same = 0;
  while (same < effects.length && effects[same] === known.effects[same]) same++;
  if (same === effects.length && same === known.effects.length) return known.reading;
  const reading = new Map(same === 0 ? [] : known.reading);
  for (const [message, own] of same < known.effects.length ? reading : []) {
    if (own[0]!.position >= same) reading.delete(message);
    else if (own.at(-1)!.position >= same)
      reading.set(
        message,
        own.filter(({ position }) => position < same),
      );
  }
  const added = new Map<Message, (Effect & { position: number })[]>();
  for (const [at, effect] of effects.slice(same).entries())
    for (const message of messages.in(effect.text)) append(added, message, { ...effect, position: same + at });
  for (const [message, own] of added) reading.set(message, reading.get(message)?.concat(own) ?? own);
  latest.set(source, { effects: [...effects], reading });
  return reading;
}

/** What a source shows for a message, relative to what its outcome has without faults. */
export function appliedOf(message: Message, source: EffectSource, reading: Reading, rig: Rig): Applied {
  const applied = rig.outcomes.relative(message, source, measuredOf(message, source, reading, rig));
  const isShort = applied.times > 0 && applied.times < 1;
  return isShort && source.lacksOnlyCopies?.(message, reading) ? { ...applied, times: 1 } : applied;
}

/** The same, relative to the reference. */
export function measuredOf(message: Message, source: EffectSource, reading: Reading, rig: Rig): Applied {
  const effects = reading.get(message) ?? [];
  const [first] = effects;
  if (first === undefined) return { times: 0 };
  if (first.applied !== undefined) return first.applied;
  const times = effects.length / (source.countPerMessage ?? 1);
  if (source.finalText !== undefined && times === 1) {
    const text = finalTextOf(effects, rig);
    return { times: Number(text === source.finalText), actual: rig.mask(text).slice(0, TEXT_CHARACTERS_MAX) };
  }
  // A caller has no key, so the record's key orders its messages.
  const lane = `${rig.conversation.consumption.inputs.size === 0 ? (first.key ?? '') : ''} ${first.partition}`;
  const { key, partition, position } = first;
  const isScattered = effects.some((each) => each.key === key && each.partition !== partition);
  const record = { ...(key !== undefined && { key }), ...(isScattered && { isScattered }) };
  return { times, actual: counted(effects.length, source.unit ?? 'line'), position, lane, ...record };
}

export function finalTextOf(effects: readonly Effect[], { conversation }: Rig): string {
  return effects
    .map(({ text }) => conversation.messages.generalize(text.trim()))
    .sort()
    .join(', ');
}

function tallyOf(readings: Readings, rig: Rig): tally.Tally<Message> {
  return {
    timesOf: (message, isStrict) =>
      [...readings]
        .filter(([source]) => isStrict || guaranteeOf(nameOf(source), rig.settings) !== 'at-most-once')
        .map(([source, reading]) => appliedOf(message, source, reading, rig).times),
    isHeld: (message) => isHeld(message, readings, rig),
    isInTotals: (message) => rig.totals.open.has(message),
    shortfall: readings.shortfall,
  };
}

export function hasEffect(message: Message, readings: Readings, rig: Rig): boolean {
  return tally.hasEffect(message, tallyOf(readings, rig));
}

/** Starts the totals from these readings. A dead letter in a store may still get the rest of its effects. */
export function checkpoint(rig: Rig, readings: Readings): void {
  rig.totals.checkpoint((each) =>
    each.isStoredAside ? !lacksEffect(each, readings, rig) : hasEffect(each, readings, rig),
  );
}

/** Whether an effect with its id is absent, whatever the guarantee and the dead letters. */
export function lacksEffect(message: Message, readings: Readings, rig: Rig): boolean {
  return tally.lacksEffect(message, tallyOf(readings, rig));
}

/**
 * Whether an effect is due and missing. A message that was not acknowledged must have all its effects or none.
 *
 * @param isStrict Also counts effects whose guarantee allows a loss.
 */
export function isMissing(message: Message, readings: Readings, rig: Rig, isStrict = true): boolean {
  return tally.isMissing(message, tallyOf(readings, rig), isStrict);
}

export function isInRetryTopic(message: Message, rig: Rig): boolean {
  const { consumption, traits } = rig.conversation;
  return message.places.some(
    (place) =>
      !consumption.pipeline.has(place.topic) &&
      traits.fetchedTopics.has(place.topic) &&
      !isChangelog(place.topic) &&
      !rig.deadLetters.has(place.topic) &&
      !consumption.isPast(place),
  );
}

/** Whether the service has replaced a message by a copy in its own input, and has not finished that copy. */
export function isRescheduled({ places, forwardedTo }: Message, { conversation: { consumption } }: Rig): boolean {
  const own = places.filter(({ topic }) => consumption.inputs.has(topic) && forwardedTo.has(topic));
  return own.some((place) => consumption.isPast(place)) && own.some((place) => !consumption.isPast(place));
}

/** Whether an outbox or a retry topic may still have a message. */
export function isHeld(message: Message, readings: Readings, rig: Rig): boolean {
  const isPartlyApplied = tally.isPartlyApplied(message, tallyOf(readings, rig));
  const { polledDependencies: polled, tracksOutput } = rig.conversation.traits;
  const isSequence = rig.settings.sequence !== undefined;
  const evidence = { writes: message.writes, isPartlyApplied, polled, tracksOutput, isSequence };
  return mayBeHeld(
    { ...evidence, isInRetryTopic: isInRetryTopic(message, rig) || isRescheduled(message, rig) },
    rig.routine,
  );
}

/**
 * Waits until no message is missing. Returns when that was last seen to be otherwise, or null after `msMax`.
 *
 * @param givesUp Gets the number of missing messages after each reading, and can end the wait.
 */
export async function awaitEffects(
  rig: Rig,
  messages: readonly Message[],
  msMax: number,
  givesUp?: (missing: number) => boolean,
): Promise<number | null> {
  const beganMs = rig.now();
  let busyAtMs = 0;
  for (let at = beganMs; at < beganMs + msMax; at = rig.now()) {
    const readings = await readEffects(rig).catch(() => null);
    if (readings !== null && !messages.some((each) => isMissing(each, readings, rig))) return busyAtMs;
    if (givesUp?.(messages.filter((each) => readings === null || isMissing(each, readings, rig)).length)) return null;
    busyAtMs = at;
    // A reading can cost a process, and its time grows with the messages, so a long wait takes few.
    await rig.wait(Math.min(Math.max(READ_INTERVAL_MS_MAX, readPauseMsOf(messages.length)), (rig.now() - beganMs) / 8));
  }
  return null;
}
