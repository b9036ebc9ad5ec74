/** The HTTP requests that change something, by route. Each route may turn out to be an effect. */
import { append } from '../stores/collection.ts';
import { CollectedEffects } from './effect-source.ts';
import type { Message, Messages } from './messages.ts';
import { putUrlIn } from './overwrites.ts';

const ROUTES_MAX = 100;
const KEYS_MAX = 200_000;
/** Such as `17`, `user-3` or `cus_NffrFeU2`, but not a version such as `v1beta1` or `2010-04-01`. */
const IDENTIFIER =
  /^(?!v\d|\d{4}-\d\d-\d\d$)(?:(?:\w+[_-])?\d+|[\da-f-]{16,}|(?=.*\d)[\w-]{10,}|[a-z]+_(?=.*[A-Z])\w{10,})$/;
const FURTHER = '(further HTTP routes)';

class RouteEffects extends CollectedEffects {
  readonly allowsDuplicates = 'default';
}

export class HttpRoutes {
  readonly sources = new Map<string, RouteEffects>();
  /** The requests other than `PUT` and `DELETE` that did not count because of their key. */
  repeatedKeys = 0;
  readonly #messages: Messages;
  readonly #keys = new Set<string>();
  /** By URL and key, the first message that used it. */
  readonly #owners = new Map<string, Message>();
  readonly #onSharedKey: (route: string) => void;
  /** By URL and id: how to take back each PUT. */
  readonly #puts = new Map<string, (() => void)[]>();
  readonly #routes = new Map<Message, Set<string>>();

  /** @param onSharedKey Gets a route at which different messages have had the same key. */
  constructor(messages: Messages, onSharedKey: (route: string) => void = () => {}) {
    this.#onSharedKey = onSharedKey;
    this.#messages = messages;
  }

  routesOf(message: Message): ReadonlySet<string> {
    return this.#routes.get(message) ?? new Set();
  }

  /** Notes that messages have reached a route. A mail server counts as one. */
  include(source: RouteEffects, messages: readonly Message[]): void {
    this.sources.set(source.name, source);
    for (const each of messages) this.#routes.set(each, new Set(this.routesOf(each)).add(source.name));
  }

  /** @param key The requests of a message with the same key count once. */
  add(path: string, text: string, key?: string): void {
    const general = this.#messages
      .generalize(path)
      .replace(/(?<=\/)[^/]+/g, (part) => (IDENTIFIER.test(part) || this.#messages.entities.has(part) ? '*' : part));
    const route = this.sources.has(general) || this.sources.size < ROUTES_MAX ? general : FURTHER;
    const messages = this.#messages.in(text);
    const source = this.sources.get(route) ?? new RouteEffects(route, route, 'request');
    this.include(source, messages);
    const scoped = `${route} ${key} ${messages.map(({ id }) => id)}`;
    if (key !== undefined) {
      if (this.#keys.has(scoped)) {
        if (!/\b(PUT|DELETE) \//.test(route)) this.repeatedKeys++;
        return;
      }
      if (this.#keys.size < KEYS_MAX) this.#keys.add(scoped);
      this.#noteOwner(route, `${route} ${text.split(/\s/, 2)} ${key}`, messages);
    }
    const [effect, url] = [{ text }, putUrlIn(text)];
    source.add(effect);
    const remove = (): void => {
      source.remove(effect);
      this.#keys.delete(scoped);
    };
    if (url !== undefined && !source.isFull)
      for (const each of messages) append(this.#puts, `${url} ${each.id}`, remove);
    // A key that is not kept would make its retry look like a duplicate.
    if (key !== undefined && this.#keys.size >= KEYS_MAX) source.markFull();
  }

  #noteOwner(route: string, key: string, messages: readonly Message[]): void {
    if (messages.length === 0) return;
    if (!this.#owners.has(key) && this.#owners.size < KEYS_MAX) this.#owners.set(key, messages[0]!);
    if (!messages.includes(this.#owners.get(key) ?? messages[0]!)) this.#onSharedKey(route);
  }

  /** A later PUT has replaced what these messages had at a URL. */
  overwrite(url: string, messages: readonly Message[]): void {
    for (const { id } of messages) for (const remove of this.#puts.get(`${url} ${id}`)?.splice(0) ?? []) remove();
  }
}
