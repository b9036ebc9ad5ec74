/** The tables, numbers, topics and routes that the service has written since the reference, as totals. */
import { destinationIn } from '../broker-terms.ts';
import { type EffectSource, nameOf, type Reading } from '../rig/effect-source.ts';
import { isIgnored } from '../rig/expectations.ts';
import { readingOf } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import type { Total } from '../rig/totals.ts';
import type { Snapshot } from '../stores/collection.ts';
import { collectionIn, placesOf } from '../stores/effect.ts';
import { isLog, isValuable, mentionsFault } from '../stores/names.ts';
import { judgedNames, whyNoOutput } from './accounting.ts';
import { candidatesOf } from './traffic.ts';

export interface NewTotal extends Total {
  /** See `NewWrite`. */
  readonly isWork: boolean;
  /** Absent for a topic or a route. */
  readonly collection?: string;
}

/** @param since Default: the end of learning. A topic or a route always counts from there. */
export async function newTotalsOf(rig: Rig, since?: Snapshot): Promise<NewTotal[]> {
  const { stores, accounts, settings } = rig;
  const known = [...judgedNames(rig), ...rig.setAside.map(({ effect }) => nameOf(effect))];
  const isNew = (name: string): boolean =>
    !known.includes(name) && !isIgnored(name, settings) && !accounts.deadLetters.has(name);
  const stored = (stores?.newWrites(since) ?? []).map(({ effect, hasIds, isWork }): NewTotal => {
    const { store, collection } = effect;
    const has: Total['has'] = ({ id }) => placesOf(collectionIn(stores!.latest, store, collection), id).length > 0;
    return { ...stores!.totalOf(effect), isWork, collection, ...(hasIds && { has }) };
  });
  const outputs: NewTotal[] = [];
  for (const source of candidatesOf(rig)) {
    const [name, topic] = [nameOf(source), destinationIn(nameOf(source))];
    if (!isNew(name) || accounts.has(name) || (topic !== undefined && whyNoOutput(topic, rig))) continue;
    const reading = await readingOf(source, rig).catch(() => undefined);
    if (reading?.size) outputs.push(outputTotal(rig, source, reading));
  }
  return [...stored.filter(({ name }) => isNew(name)), ...outputs];
}

/** It counts messages, because an output may be sent more than once. */
function outputTotal(rig: Rig, source: EffectSource, first: Reading): NewTotal {
  const name = nameOf(source);
  const { text } = [...first.values()][0]![0]!;
  let reading = first;
  return {
    ...{ name, perMessage: '+0', isBookkeeping: false },
    isWork: !isLog(name) && (isValuable(name) || !mentionsFault(text)),
    refresh: async () => void (reading = await readingOf(source, rig)),
    has: (message) => reading.has(message),
    amountOf: () => 0,
    value: () => reading.size,
  };
}
