/**
 * Compares bursts with the reference. One message is also one batch, so the reference cannot tell what the service does
 * for each message from what it does for each batch. The requests of a burst can.
 */

import { isAnonymous, shapeOf } from '../judge/failed-calls.ts';
import { eventsOf } from '../judge/history.ts';
import { deviationOf } from '../judge/total.ts';
import { nameOf } from '../rig/effect-source.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import { finalTextOf, readingOf } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { collectionIn, entriesOf, NOT_SET, type StateEffect, usageIn } from '../stores/effect.ts';
import { growthOf, isInDoubt, learn, measure } from '../stores/learn.ts';
import { isStatus } from '../stores/names.ts';
import type { Sample } from './sampler.ts';
import { candidatesOf } from './traffic.ts';

/** `isBatching`: a correct service can differ in this way. */
type Difference = { readonly name: string; readonly isBatching: boolean; readonly isColumn?: boolean };

/** An effect in one burst. If it counts the entries or outputs of each message, `absent` are those that have none. */
type Compared = Difference & { readonly isSame: boolean; readonly absent?: readonly Message[] };

export async function differencesOf(rig: Rig, reference: Sample[], bursts: readonly Sample[]): Promise<Difference[]> {
  const { settings } = rig;
  const isValid = ({ deadLetter }: Message): boolean => deadLetter === undefined || settings.input === undefined;
  const valid = (sample: Sample): Sample => ({ ...sample, subjects: sample.subjects.filter(isValid) });
  const singles = reference.map(valid).filter(({ subjects }, at) => at === 0 || subjects.length > 0);
  const effects = rig.stores === undefined || singles.length < 2 ? [] : learn(singles, rig.stores.options).effects;
  const found: Difference[] = [];
  for (const burst of bursts.map(valid)) {
    const stored = effects.map((each) => compareStored(rig, each, singles, burst));
    const all = [...stored, ...(await compareOutputs(rig, singles, burst))].filter(
      ({ name }) => !isIgnored(name, settings),
    );
    // Beside the work for each message, a record of a batch may name only its last one.
    const last = burst.subjects.toSorted((a, b) => a.seenAtMs - b.seenAtMs).at(-1)!;
    const isOfBatch = ({ name, absent = [] }: Compared): boolean => {
      const hasSize = all.some((each) => each.name.startsWith(`${name}.`) && !each.isSame && each.isBatching);
      const isBeside = all.some((each) => each.isSame && !each.name.startsWith(name));
      return absent.length > 0 && (sharesWork(rig) || hasSize || (isBeside && !absent.includes(last)));
    };
    for (const each of all) if (!each.isSame) found.push({ ...each, isBatching: each.isBatching || isOfBatch(each) });
  }
  return found;
}

/** Whether one request or transaction has had several messages. */
function sharesWork({ conversation: { traits, history } }: Rig): boolean {
  return (
    traits.batchingServices.size > 0 || eventsOf(history, 'request').some((each) => !isAnonymous(each) && each.ids[1])
  );
}

function compareStored(rig: Rig, effect: StateEffect, singles: readonly Sample[], burst: Sample): Compared {
  const { name, kind, store, collection, isRunningAmount } = effect;
  const writesOf = ({ before, after, subjects }: Sample): number =>
    ((usageIn(after, store, collection)?.writes ?? 0) - (usageIn(before, store, collection)?.writes ?? 0)) /
    subjects.length;
  const [usual, writes] = [Math.min(...singles.slice(1).map(writesOf)), writesOf(burst)];
  const isCombined = !isRunningAmount && (writes < usual || usual === 0);
  const isVague = effect.isBookkeeping || isInDoubt(effect, 'lost', burst.after);
  const { byId, error } = measure(effect, burst.after, burst.subjects);
  if (kind === 'total') {
    const isSame = !deviationOf({ actual: growthOf(effect, [burst]), error }, burst.subjects.map(effect.amountOf), []);
    return { name, isSame, isBatching: isVague || isCombined };
  }
  const own = ({ id }: Message) => entriesOf(collectionIn(burst.after, store, collection), id);
  const isColumn = !name.endsWith(collection);
  const wrong = burst.subjects.filter((each) => byId!.get(each.id)!.times !== 1 && (!isColumn || own(each).length > 0));
  const isExplained = (message: Message): boolean => {
    const { times, actual } = byId!.get(message.id)!;
    if (own(message).some(({ ids }) => ids.length > 1)) return true;
    // Such as the name of a thread, or the reason for a flush.
    const isAlike = /[a-z]/i.test(actual) && shapeOf(`= ${actual}`) === shapeOf(effect.perMessage);
    const isLabel = actual !== NOT_SET && !isStatus(name.slice(collection.length + 1)) && sharesWork(rig);
    if (kind === 'value') return isAlike || isLabel;
    // Such as the size of the batch, or the steps of a sequence that became one write.
    return times > 1 ? isColumn && writes <= usual : times > 0 && isCombined && rig.settings.sequence !== undefined;
  };
  const absent = wrong.filter((each) => own(each).length === 0);
  return { name, isSame: wrong.length === 0, isBatching: isVague || wrong.every(isExplained), absent, isColumn };
}

async function compareOutputs(rig: Rig, singles: readonly Sample[], { subjects }: Sample): Promise<Compared[]> {
  const compared: Compared[] = [];
  for (const source of new Set([...rig.sources, ...candidatesOf(rig)])) {
    const reading = await readingOf(source, rig).catch(() => undefined);
    const isState = source.flag === '--effects';
    const outcomeOf = (each: Message) =>
      isState ? finalTextOf(reading?.get(each) ?? [], rig) : reading?.get(each)?.length;
    const [usual, ...others] = new Set(singles.flatMap((each) => each.subjects.map(outcomeOf)));
    if (!usual || others.length > 0) continue;
    const wrong = subjects.filter((each) => outcomeOf(each) !== usual);
    const absent = wrong.filter((each) => !reading!.has(each));
    const isBatching = rig.settings.sequence !== undefined && !isState && absent.length === 0;
    compared.push({ name: nameOf(source), isSame: wrong.length === 0, isBatching, absent });
  }
  return compared;
}
