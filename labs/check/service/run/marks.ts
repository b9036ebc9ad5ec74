/** Tells a message that the service has decided differently from one that it has left unfinished. */

import type { Write } from '../judge/context.ts';
import { hasFailed } from '../judge/disturbances.ts';
import { isCall } from '../judge/failed-calls.ts';
import { eventsOf, type History, scenarioOf } from '../judge/history.ts';
import { redeliveredIdsIn } from '../judge/overlap.ts';
import { labelOf } from '../protocols/text.ts';
import { isSameTable } from '../rig/background.ts';
import { type EffectSource, nameOf } from '../rig/effect-source.ts';
import type { Message } from '../rig/messages.ts';
import type { Marks, Outcome } from '../rig/outcomes.ts';
import { lacksEffect, measuredOf, type Readings } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import type { Total } from '../rig/totals.ts';
import {
  collectionIn,
  nameOf as columnNameOf,
  entriesOf,
  NOT_SET,
  placesOf,
  type StateEffect,
} from '../stores/effect.ts';
import { isOutbox, isRefusal, mentionsFault } from '../stores/names.ts';
import { newTotalsOf } from './new-writes.ts';

export type Example = Omit<Outcome, 'amounts'>;

/** Those of some messages that have marks, and fit no known outcome. */
export async function examplesIn(rig: Rig, messages: readonly Message[], readings: Readings): Promise<Example[]> {
  const fresh = await newTotalsOf(rig);
  const isNew = (marks: Marks): boolean => rig.outcomes.known.every((each) => marksText(each) !== marksText(marks));
  return messages
    .filter((each) => !each.isPoison && each.deadLetter === undefined && !rig.conversation.earlyUpdates.has(each))
    .map((example) => ({ ...marksOf(rig, example, readings, fresh), example, isLater: false }))
    .filter((each) => isMarked(each) && isNew(each));
}

/** Whether some of the messages lack an effect, and look as if the service had decided so. */
export async function hasDecisions(rig: Rig, messages: readonly Message[], readings: Readings): Promise<boolean> {
  const lacking = messages.filter((each) => lacksEffect(each, readings, rig));
  if (lacking.length === 0 || rig.settings.sequence !== undefined || rig.settings.isBrief) return false;
  return (await examplesIn(rig, lacking, readings)).some((each) => !isFailure(each));
}

/** Those of the messages of a run whose processing its fault may have changed. The others are its controls. */
export function touchedIn(history: History, messages: readonly Message[]): Message[] {
  const failed = history.filter(isCall).filter(hasFailed);
  const named = [...eventsOf(history, 'fault'), ...failed].flatMap(({ ids = [] }) => ids);
  const ids = new Set([scenarioOf(history).target, ...named, ...redeliveredIdsIn(history)]);
  return messages.filter(({ id, hasFailedCall, isPoison }) => !isPoison && (hasFailedCall || ids.has(id)));
}

export function isFailure({ values, places }: Marks): boolean {
  return [...values.values(), ...places.map(nameOf)].some(mentionsFault);
}

/** Such as `orders.status = rejected`, even if that column is not judged. */
export function refusalOf({ stores, masks }: Rig, { id, value }: Message): string | undefined {
  if (isRefusal(value)) return undefined;
  for (const collection of stores?.latest.collections ?? [])
    for (const [column, { text }] of entriesOf(collection, id).flatMap(({ cells }) => [...cells]))
      if (isRefusal(text) && !mentionsFault(text))
        return `${columnNameOf(collection, column)} = ${labelOf(masks.text(text))}`;
  return undefined;
}

/** The service has rejected it, unlike the first message, and no known outcome covers that. */
export function isNewlyRejected(rig: Rig, message: Message): boolean {
  const refusal = refusalOf(rig, message);
  if (refusal === undefined || rig.settings.sequence !== undefined || message.deadLetter !== undefined) return false;
  return (
    !message.isPoison && rig.outcomes.of(message) === undefined && refusal !== refusalOf(rig, rig.stores!.subjects[0]!)
  );
}

function isMarked({ values, places }: Marks): boolean {
  return values.size + places.length > 0;
}

/**
 * @param fresh The places that are not judged yet.
 * @param isFinished The message is known to have had all of its effects.
 */
export function marksOf(
  rig: Rig,
  message: Message,
  readings: Readings,
  fresh: readonly Total[],
  isFinished = false,
): Marks {
  const [values, times] = [new Map<EffectSource, string>(), new Map<EffectSource, number>()];
  for (const [source, reading] of readings) {
    const { times: count, actual = NOT_SET } = measuredOf(message, source, reading, rig);
    if (count === 1) continue;
    const effect = storedEffectOf(rig, source);
    const entries = effect && placesOf(collectionIn(rig.stores!.latest, effect.store, effect.collection), message.id);
    const isCount = /^\d+ [a-z]+$/.test(actual) && !source.isValue;
    const isValue = Boolean(entries?.length) && !isCount && !actual.endsWith(NOT_SET);
    if (isValue && (isFinished || isRefusal(actual) || isFinal(rig, message, effect!.collection, count)))
      values.set(source, actual);
    else times.set(source, count);
  }
  return { values, times, places: [...rig.totals.effects, ...fresh].filter((each) => each.has?.(message)) };
}

export function storedEffectOf({ stores }: Rig, source: EffectSource): StateEffect | undefined {
  return stores?.effects.find(({ name }) => name === nameOf(source));
}

/** A value is final after the usual number of writes. After fewer it is a step on the way, such as `pending`. */
function isFinal(rig: Rig, { writes }: Message, collection: string, times: number): boolean {
  const { settings, routine } = rig;
  const [own, usual] = [writesTo(rig, writes, collection), usualWritesTo(rig, collection)];
  const isMultiple = times > 1 && Number.isInteger(times);
  if (usual > 0) return isMultiple ? own === usual : own >= usual;
  // No proxy has seen the writes.
  const hasSteps = settings.setup !== undefined || settings.services.length > 1 || settings.sequence !== undefined;
  return !hasSteps && !isMultiple && !(routine.isDeferred && isOutbox(collection));
}

export function writesTo({ conversation }: Rig, writes: readonly Write[], collection: string): number {
  const isIt = (target: string): boolean => isSameTable(conversation.messages.generalize(target), collection);
  return writes.filter(({ targets }) => targets.some(isIt)).length;
}

export function usualWritesTo(rig: Rig, collection: string): number {
  const counts = [...rig.outcomes.reference.values()].map((writes) => writesTo(rig, writes, collection));
  return counts.length === 0 ? 0 : Math.min(...counts);
}

/** Such as `reservations.status = rejected`. */
export function marksText({ values, places }: Marks): string {
  const parts = [...values].map(([source, value]) => `${nameOf(source)} = ${value.replace(/^\+/, '')}`);
  return [...parts, ...places.map(({ name }) => `a write to ${name}`)].join(', ');
}
