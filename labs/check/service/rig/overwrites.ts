/**
 * Remembers, over all runs, which messages were last put at each URL or object key.
 *
 * A write for other messages replaces them. That is intended where a location holds a current state: it is the only
 * one of its route, or it names something in the message, such as its customer.
 */
import type { Message } from './messages.ts';

const LOCATIONS_MAX = 200_000;

export class Overwrites {
  readonly #routes = new Map<string, Map<string, readonly Message[]>>();
  #locations = 0;

  /**
   * Returns the messages that this write has replaced.
   * @param route The location without the parts that vary.
   */
  put(route: string, location: string, messages: readonly Message[]): Message[] {
    const stored = this.#routes.get(route) ?? new Map<string, readonly Message[]>();
    const earlier = stored.get(location);
    if (messages.length === 0 || (earlier === undefined && ++this.#locations > LOCATIONS_MAX)) return [];
    this.#routes.set(route, stored.set(location, messages));
    if (earlier === undefined || stored.size === 1) return [];
    // A word that every message has, such as a constant amount, names nothing.
    const isEntity = (word: string): boolean =>
      allHave([...earlier, ...messages], word) && [...stored.values()].some((others) => !allHave(others, word));
    return wordsIn(location).some(isEntity) ? [] : earlier.filter((each) => !messages.includes(each));
  }
}

/** @param text That of an effect, which starts with the method. */
export function putUrlIn(text: string): string | undefined {
  return /^PUT (\S+)/.exec(text)?.[1];
}

function allHave(messages: readonly Message[], word: string): boolean {
  return messages.every(({ key, value }) => wordsIn(`${key} ${value}`).includes(word));
}

function wordsIn(text: string): string[] {
  return text.match(/[\p{L}\d]+/gu) ?? [];
}
