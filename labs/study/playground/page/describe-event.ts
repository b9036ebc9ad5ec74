/** Turns the events of a session into sentences. */
import { shortValue } from '@mqlab/reports/cluster-view/short.ts';
import { CONTROLLER, PRODUCER } from '../plan.ts';
import type { PlayEvent } from '../snapshot.ts';
import type { Words } from './words.ts';

const MERGED: readonly PlayEvent['kind'][] = ['sent', 'acknowledged', 'refused', 'unanswered'];

/** Returns the events that have a sentence. A `send` command has none, because the `sent` event follows it. */
export function describeEvents(events: readonly PlayEvent[], words: Words): (PlayEvent & { sentence: string })[] {
  return merged(events).flatMap((event) => {
    const sentence = sentenceOf(event, words);
    return sentence === undefined ? [] : [{ ...event, sentence }];
  });
}

function sentenceOf({ kind, who, values = [], partition, text = '', nodes = [] }: PlayEvent, words: Words) {
  const name = who === undefined ? '' : nameOf(String(who), words);
  if (kind === 'command') return words.commands[text]?.(words.inSentence(name));
  const sentence = words.events[kind]({
    who: name,
    orders: words.orders(values.map(shortValue)),
    partition: partition === undefined ? '' : words.partition(partition),
    list: words.list(nodes),
    text: kind === 'setting' || kind === 'not-set' ? settingText(text, words) : text,
  });
  return words.capitalize(sentence);
}

export function nameOf(who: string, words: Words): string {
  if (who === PRODUCER) return words.producer;
  if (who === String(CONTROLLER)) return words.controller;
  return who.startsWith('c') ? words.consumer(who.slice(1)) : words.broker(Number(who));
}

/** Translates the token form of a setting, such as `minInSync=2`. */
export function settingText(text: string, words: Words): string {
  const [name = '', value = ''] = text.split('=');
  return `${words.settings[name as keyof Words['settings']] ?? name} = ${words.values[value] ?? value}`;
}

/** Merges consecutive events of the same kind and time, so that five orders sent at once become one sentence. */
function merged(events: readonly PlayEvent[]): PlayEvent[] {
  const result: PlayEvent[] = [];
  for (const event of events) {
    const last = result.at(-1);
    if (
      MERGED.includes(event.kind) &&
      last?.kind === event.kind &&
      last.text === event.text &&
      Math.abs(last.at - event.at) < 1
    )
      result[result.length - 1] = { ...last, values: [...(last.values ?? []), ...(event.values ?? [])] };
    else result.push(event);
  }
  return result;
}
