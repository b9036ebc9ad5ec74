/**
 * The exchanges, queues and bindings that the service has declared, and the routing that follows from them.
 *
 * AMQP has no request that lists them. What was declared elsewhere is known only from `--definitions`.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Table } from './fields.ts';

interface Queue {
  readonly isDurable: boolean;
  readonly isExclusive: boolean;
  readonly isAutoDelete: boolean;
  readonly table: Table;
}

export interface Binding {
  readonly exchange: string;
  readonly routingKey: string;
  readonly table: Table;
  /** A queue, or with `isToExchange` another exchange. */
  readonly to: string;
  readonly isToExchange?: boolean;
}

export interface Route {
  readonly exchange: string;
  readonly routingKey: string;
  readonly headers: Table;
}

export const BUILT_IN_EXCHANGES = {
  'amq.direct': 'direct',
  'amq.fanout': 'fanout',
  'amq.topic': 'topic',
  'amq.headers': 'headers',
  'amq.match': 'headers',
};

export class Topology {
  readonly exchanges = new Map<string, { readonly type: string; readonly table: Table }>(
    Object.entries(BUILT_IN_EXCHANGES).map(([name, type]) => [name, { type, table: {} }]),
  );
  readonly queues = new Map<string, Queue>();
  #bindings: Binding[] = [];

  bind(binding: Binding): void {
    this.unbind(binding);
    this.#bindings.push(binding);
  }

  unbind(binding: Binding): void {
    this.#bindings = this.#bindings.filter((each) => !isDeepStrictEqual(each, binding));
  }

  deleteQueue(name: string): void {
    this.queues.delete(name);
    this.#bindings = this.#bindings.filter(({ to, isToExchange }) => isToExchange || to !== name);
  }

  bindingsOf(queue: string): Binding[] {
    return this.#bindings.filter(({ to, isToExchange }) => !isToExchange && to === queue);
  }

  /** The exchange of the delayed message plugin routes like another type. */
  typeOf(exchange: string): string | undefined {
    const { type, table } = this.exchanges.get(exchange) ?? {};
    return (table?.['x-delayed-type'] as string | undefined) ?? type;
  }

  /** The bindings of a queue that select this key. A fanout or a headers exchange does not look at it. */
  bindingsFor(queue: string, routingKey: string): Binding[] {
    return this.bindingsOf(queue).filter((each) => {
      const type = this.typeOf(each.exchange);
      return type !== 'fanout' && type !== 'headers' && matches(type, each, { ...each, routingKey, headers: {} });
    });
  }

  /** The queues that get a message. */
  route(route: Route): string[] {
    return this.#follow(route, true, new Set());
  }

  /** The queues that get it through alternate exchanges, while the queues that usually get it are not bound. */
  alternateRoute(route: Route): string[] {
    return route.exchange === '' ? [] : this.#follow(route, false, new Set());
  }

  #follow(route: Route, areQueuesBound: boolean, visited: Set<string>): string[] {
    const { exchange, routingKey } = route;
    if (exchange === '') return this.queues.has(routingKey) ? [routingKey] : [];
    if (visited.has(exchange)) return [];
    visited.add(exchange);
    const matching = this.#bindings.filter(
      (each) =>
        each.exchange === exchange &&
        (areQueuesBound || each.isToExchange) &&
        matches(this.typeOf(exchange), each, route),
    );
    const alternate = this.exchanges.get(exchange)?.table['alternate-exchange'];
    if (matching.length === 0 && typeof alternate === 'string')
      return this.#follow({ ...route, exchange: alternate }, true, visited);
    const queues = matching.flatMap(({ to, isToExchange }) =>
      isToExchange ? this.#follow({ ...route, exchange: to }, areQueuesBound, visited) : to,
    );
    return [...new Set(queues)];
  }

  /** How a queue republishes a message that is rejected or has expired, if it has a dead-letter exchange. */
  deadLetterRoute(queue: string, route: Route): Route | undefined {
    const table = this.queues.get(queue)?.table ?? {};
    const { 'x-dead-letter-exchange': exchange, 'x-dead-letter-routing-key': routingKey = route.routingKey } = table;
    if (exchange === undefined) return undefined;
    return { ...route, exchange: String(exchange), routingKey: String(routingKey) };
  }

  /** These queues, and every queue that dead-lettering can take the message to from them. */
  reach(queues: readonly string[], route: Route, found = new Set<string>()): Set<string> {
    for (const queue of queues.filter((each) => !found.has(each))) {
      found.add(queue);
      const next = this.deadLetterRoute(queue, route);
      if (next !== undefined) this.reach(this.route(next), next, found);
    }
    return found;
  }
}

function matches(type: string | undefined, binding: Binding, { routingKey, headers }: Route): boolean {
  switch (type) {
    case 'fanout':
      return true;
    case 'headers': {
      const wanted = Object.entries(binding.table).filter(([name]) => !name.startsWith('x-'));
      const has = ([name, value]: [string, unknown]): boolean =>
        Object.hasOwn(headers, name) && (value === null || isDeepStrictEqual(headers[name], value));
      return String(binding.table['x-match']).startsWith('any') ? wanted.some(has) : wanted.every(has);
    }
    case 'direct':
      return binding.routingKey === routingKey;
    // An exchange that was declared elsewhere has wildcards in its bindings only if it is a topic exchange.
    default:
      return matchesTopic(wordsOf(binding.routingKey), wordsOf(routingKey));
  }
}

function wordsOf(key: string): string[] {
  return key === '' ? [] : key.split('.');
}

/** `*` stands for one word, and `#` for any number. */
function matchesTopic(pattern: readonly string[], words: readonly string[]): boolean {
  // For each count of words: whether the pattern so far matches that many.
  let reached = [true, ...words.map(() => false)];
  for (const part of pattern) {
    const [before, first] = [reached, reached.indexOf(true)];
    reached = before.map((_, count) =>
      part === '#'
        ? first >= 0 && count >= first
        : before[count - 1] === true && [words[count - 1], '*'].includes(part),
    );
  }
  return reached.at(-1)!;
}
