/** Reads the effects, and finds the messages that they belong to. */

import { isChangelog } from '../brokers/kafka/bodies.ts';
import type { Applied } from '../judge/history.ts';
import { mayBeHeld } from '../judge/holding.ts';
import { deviationOf } from '../judge/total.ts';
import { READ_INTERVAL_MS_MAX } from '../timing.ts';
import { counted, type Effect, type EffectSource, nameOf } from './effect-source.ts';
import { guaranteeOf } from './expectations.ts';
import type { Message } from './messages.ts';
import type { Rig } from './rig.ts';
import type { Total } from './totals.ts';

const TOLERANCE = 1e-6;
const TEXT_CHARACTERS_MAX = 80;

/** The effects of each message in one source, with their positions in it. */
export type Reading = ReadonlyMap<Message, readonly (Effect & { readonly position: number })[]>;

export interface Readings extends ReadonlyMap<EffectSource, Reading> {
  /** How much each total has grown since its checkpoint. */
  readonly growth?: ReadonlyMap<Total, number>;
  /** A total lacks something, with or without the messages that may still be held. */
  readonly shortfall?: { readonly withHeld: boolean; readonly withoutHeld: boolean };
}

export async function readEffects(rig: Rig): Promise<Readings> {
  const readings = new Map<EffectSource, Reading>();
  await rig.stores?.refresh();
  for (const source of rig.sources) readings.set(source, await readingOf(source, rig));
  await rig.readDeadLetters();
  for (const total of rig.totals.effects) await total.refresh?.();
  const growth = rig.totals.growth();
  const due = [...rig.totals.open].filter((each) => isDue(each) && !lacksEffect(each, readings, rig));
  const isShort = (messages: readonly Message[]): boolean =>
    [...growth].some(([total, actual]) => {
      const required = new Set(messages);
      const optional = [...rig.totals.open].filter((each) => !required.has(each));
      const deviation = deviationOf(
        { actual, error: total.error?.() },
        messages.map(total.amountOf),
        optional.map(total.amountOf),
      );
      const isRequired = guaranteeOf(total.name, rig.settings) !== 'at-most-once';
      return isRequired && deviation?.kind === 'lost';
    });
  const unheld = growth.size === 0 ? [] : due.filter((each) => !isHeld(each, readings, rig));
  return Object.assign(readings, { growth, shortfall: { withHeld: isShort(due), withoutHeld: isShort(unheld) } });
}

export async function readingOf(source: EffectSource, { conversation }: Rig): Promise<Reading> {
  const reading = new Map<Message, (Effect & { position: number })[]>();
  const effects = await source.read().catch((error: Error) => {
    throw new Error(`${source.flag} ${error.message}`);
  });
  effects.forEach((effect, position) => {
    for (const message of conversation.messages.in(effect.text)) {
      if (!reading.has(message)) reading.set(message, []);
      reading.get(message)!.push({ ...effect, position });
    }
  });
  return reading;
}

/** What a source shows for a message, relative to the run without faults. */
export function appliedOf(message: Message, source: EffectSource, reading: Reading, rig: Rig): Applied {
  const effects = reading.get(message) ?? [];
  const [first] = effects;
  if (first === undefined) return { times: 0 };
  if (first.applied !== undefined) return first.applied;
  const times = effects.length / (source.countPerMessage ?? 1);
  if (source.finalText !== undefined && times === 1) {
    const text = finalTextOf(effects, rig);
    return { times: Number(text === source.finalText), actual: text.slice(0, TEXT_CHARACTERS_MAX) };
  }
  // A caller has no key, so the record's key orders its messages.
  const lane = `${rig.conversation.offsets.inputs.size === 0 ? (first.key ?? '') : ''} ${first.partition}`;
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

function isDue({ isAcknowledged, isPoison, deadLetter }: Message): boolean {
  return isAcknowledged && !isPoison && deadLetter === undefined;
}

function timesOf(message: Message, readings: Readings, rig: Rig): number[] {
  return [...readings].map(([source, reading]) => appliedOf(message, source, reading, rig).times);
}

export function hasEffect(message: Message, readings: Readings, rig: Rig): boolean {
  return timesOf(message, readings, rig).some((times) => times > 0);
}

/** Whether an effect with its id is absent, whatever the guarantee and the dead letters. */
export function lacksEffect(message: Message, readings: Readings, rig: Rig): boolean {
  return timesOf(message, readings, rig).some((times) => times < 1 - TOLERANCE);
}

/**
 * Whether an effect is due and missing. A message that was not acknowledged must have all its effects or none.
 *
 * @param isStrict Also counts effects whose guarantee allows a loss.
 */
export function isMissing(message: Message, readings: Readings, rig: Rig, isStrict = true): boolean {
  if (message.isPoison || message.deadLetter !== undefined) return false;
  const isAbsent = [...readings].some(
    ([source, reading]) =>
      (isStrict || guaranteeOf(nameOf(source), rig.settings) !== 'at-most-once') &&
      appliedOf(message, source, reading, rig).times < 1 - TOLERANCE,
  );
  if (isAbsent) return message.isAcknowledged || hasEffect(message, readings, rig);
  if (!readings.shortfall?.withHeld || !message.isAcknowledged || !rig.totals.open.has(message)) return false;
  return readings.shortfall.withoutHeld || isHeld(message, readings, rig);
}

/** Whether an outbox or a retry topic may still have a message. */
export function isHeld(message: Message, readings: Readings, rig: Rig): boolean {
  const { offsets, traits } = rig.conversation;
  const isInRetryTopic = message.places.some(
    (place) =>
      !offsets.pipeline.has(place.topic) &&
      traits.fetchedTopics.has(place.topic) &&
      !isChangelog(place.topic) &&
      !rig.isDeadLetterTopic(place.topic) &&
      !offsets.isPast(place),
  );
  const isPartlyApplied = readings.size > 1 && hasEffect(message, readings, rig) && lacksEffect(message, readings, rig);
  const { polledDependencies: polled, tracksOutput } = traits;
  const isSequence = rig.settings.sequence !== undefined;
  const evidence = { writes: message.writes, isInRetryTopic, isPartlyApplied, polled, tracksOutput, isSequence };
  return mayBeHeld(evidence, rig.routine);
}

/** Waits until no message is missing. Returns when that was last seen to be otherwise, or null after `msMax`. */
export async function awaitEffects(rig: Rig, messages: readonly Message[], msMax: number): Promise<number | null> {
  const beganMs = rig.now();
  let busyAtMs = 0;
  for (let at = beganMs; at < beganMs + msMax; at = rig.now()) {
    const readings = await readEffects(rig).catch(() => null);
    if (readings !== null && !messages.some((each) => isMissing(each, readings, rig))) return busyAtMs;
    busyAtMs = at;
    // A reading can cost a process, so a long wait takes few.
    await rig.wait(Math.min(READ_INTERVAL_MS_MAX, (rig.now() - beganMs) / 8));
  }
  return null;
}
