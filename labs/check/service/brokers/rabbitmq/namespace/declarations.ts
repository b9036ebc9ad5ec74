/**
 * Turns a request about queues, exchanges or bindings into the requests that do the same inside the namespace.
 *
 * Invariants:
 * - Every name in a resulting request is one of this check. An argument is copied only if it is known to name nothing.
 * - Every queue has a dead-letter exchange, and every exchange an alternate exchange, if only one that does not exist.
 *   An argument takes precedence over a policy, so no policy of the server routes a message out of the namespace.
 * - Every queue is exclusive or has `x-expires`. Every exchange is auto-delete, because RabbitMQ has no TTL for one.
 *   A binding to the anchor queue, which matches no message, keeps it until that queue expires.
 */
import { randomBytes } from 'node:crypto';
import { encodeTable, entriesFor, entriesOf, type Table, tableOf } from '../fields.ts';
import type { Known, MethodOf } from '../methods.ts';
import { Refusal } from '../refusal.ts';
import { BUILT_IN_EXCHANGES } from '../topology.ts';
import type { Names } from './names.ts';

export type Declaration = Extract<
  Known,
  { readonly name: `${'queue' | 'exchange'}.${string}`; readonly ticket: number }
>;

/** The response to one request, the main one, goes to the service. Each request has a response. */
export interface Plan {
  readonly before?: readonly Known[];
  readonly main: Known;
  readonly after?: readonly Known[];
  /** Called when all of them have succeeded. */
  onDone?(): void;
}

export interface Leased {
  readonly isQuorum: boolean;
  /** False if the service's own `x-expires` is shorter than the lease. */
  readonly isRenewed: boolean;
}

interface Exchange {
  readonly isFanout: boolean;
  readonly isAutoDelete: boolean;
  isDeleted?: boolean;
}

/** A quorum queue is renewed only by taking a message, so that should be rare. */
export const QUORUM_LEASES = 10;
const NAMES_MAX = 10_000;
const LEFT_OUT_MAX = 20;
const NO_ARGUMENTS = Buffer.alloc(0);
const QUEUE_ARGUMENT =
  /^x-(message-ttl|max-(length|length-bytes|priority|in-memory-(length|bytes))|overflow|queue-(mode|version)|single-active-consumer|consumer-timeout|delivery-limit|delayed-retry-\w+|dead-letter-(routing-key|strategy)|quorum-initial-group-size|message-deduplication)$/;
const EXCHANGE_ARGUMENT = /^hash-(header|property)$/;
const MATCHING_TYPES = ['direct', 'fanout', 'topic', 'headers'];
/** Each binding of these gets a share of the messages, so they cannot have an anchor. */
const SPREADING_TYPES = ['x-consistent-hash', 'x-modulus-hash', 'x-random', 'x-local-random'];
const BUILT_IN = 'a built-in exchange cannot be changed';
const OWN_SERVER = 'which mqlab does not allow on your server. Use --broker rabbitmq';

export class Declarations {
  /** By name on the server, what may exist there. An exclusive queue ends with its connection, and is left out. */
  readonly queues = new Map<string, Leased>();
  readonly exchanges = new Map<string, Exchange>();
  /** The arguments of the service that the server has not received. */
  readonly leftOut = new Set<string>();
  readonly #names: Names;
  readonly #leaseMs: number;
  /** By exchange, the exchanges that it has ever been bound to. */
  readonly #destinations = new Map<string, Set<string>>();

  constructor(names: Names, leaseMs: number) {
    this.#names = names;
    this.#leaseMs = leaseMs;
  }

  /** @param request An empty queue name has been replaced, if the channel has declared a queue. @throws Refusal */
  planOf(request: Declaration): Plan {
    const { onServer } = this.#names;
    if ('queue' in request && request.queue === '') return this.#fail('no previously declared queue');
    switch (request.name) {
      case 'queue.declare':
        return this.#declareQueue(request);
      case 'queue.purge':
      case 'queue.delete':
        return { main: { ...request, queue: onServer(request.queue), nowait: false } };
      case 'exchange.declare':
        return this.#declareExchange(request);
      case 'exchange.delete':
        return this.#deleteExchange(request);
      case 'queue.bind':
      case 'queue.unbind':
        return this.#changeBinding({ ...request, queue: onServer(request.queue) });
      case 'exchange.bind':
      case 'exchange.unbind':
        if (request.destination === '') return this.#fail(BUILT_IN);
        if (request.name === 'exchange.bind') this.#requireNoCycle(request.exchange, request.destination);
        return this.#changeBinding({ ...request, destination: onServer(request.destination) });
    }
  }

  /** Declares a queue that is known to be allowed, and binds it to the namespace's default exchange. */
  createQueue(request: MethodOf<'queue.declare'>): Plan {
    const { onServer } = this.#names;
    const given = tableOf(request.table);
    const queue = onServer(request.queue);
    // `../server-defaults.ts` has added the default type to the service's queues.
    // A stream cannot expire. The service may only publish to one, so a classic queue can take its place.
    const isQuorum = given['x-queue-type'] === 'quorum';
    const leaseMs = this.#leaseMs * (isQuorum ? QUORUM_LEASES : 1);
    const expiresMs = Math.min(Math.ceil(Number(given['x-expires'])) || leaseMs, leaseMs);
    const table = encodeTable([
      ...entriesOf(request.table).filter(([name]) => QUEUE_ARGUMENT.test(name)),
      ...entriesFor({
        'x-queue-type': isQuorum ? 'quorum' : 'classic',
        'x-dead-letter-exchange': this.#exchangeIn(given['x-dead-letter-exchange']),
        ...((!request.exclusive || 'x-expires' in given) && { 'x-expires': Math.max(0, expiresMs) }),
      }),
    ]);
    this.#noteLeftOut(given, table);
    if (!isQuorum && (given['x-queue-type'] ?? 'classic') !== 'classic') this.leftOut.add('x-queue-type');
    const leased = { isQuorum, isRenewed: expiresMs === leaseMs };
    const binding = { ticket: 0, queue, exchange: onServer(''), routingKey: request.queue, table: NO_ARGUMENTS };
    return {
      main: { ...request, queue, table, nowait: false },
      after: [{ name: 'queue.bind', ...binding, nowait: false }],
      ...(!request.exclusive && { onDone: record(this.queues, queue, leased, 'queues') }),
    };
  }

  /** The same for an exchange. */
  createExchange(request: MethodOf<'exchange.declare'>): Plan {
    const given = tableOf(request.table);
    const exchange = this.#names.onServer(request.exchange);
    const isDelayed = request.type === 'x-delayed-message';
    const routing = isDelayed ? String(given['x-delayed-type']) : request.type;
    if (![...MATCHING_TYPES, ...SPREADING_TYPES].includes(routing))
      throw new Refusal(`declares the exchange ${request.exchange} with the type ${routing}, ${OWN_SERVER}`);
    // A fanout exchange would route to its anchor. A headers exchange also matches everything, if a binding has no arguments.
    const type = routing === 'fanout' ? 'headers' : routing;
    const table = encodeTable([
      ...entriesOf(request.table).filter(([name]) => EXCHANGE_ARGUMENT.test(name)),
      ...entriesFor({
        'alternate-exchange': this.#exchangeIn(given['alternate-exchange']),
        ...(isDelayed && { 'x-delayed-type': type }),
      }),
    ]);
    this.#noteLeftOut(given, table);
    if (this.exchanges.get(exchange)?.isDeleted) this.exchanges.delete(exchange);
    const known = { isFanout: routing === 'fanout', isAutoDelete: request.autoDelete };
    return {
      main: { ...request, exchange, type: isDelayed ? request.type : type, autoDelete: true, table, nowait: false },
      after: MATCHING_TYPES.includes(routing) ? [this.#anchor('queue.bind', exchange)] : [],
      onDone: record(this.exchanges, exchange, known, 'exchanges'),
    };
  }

  #declareQueue(request: MethodOf<'queue.declare'>): Plan {
    const queue = this.#names.onServer(request.queue);
    return request.passive || isReserved(request.queue)
      ? { main: { ...request, queue, passive: true, table: NO_ARGUMENTS, nowait: false } }
      : this.createQueue(request);
  }

  #declareExchange(request: MethodOf<'exchange.declare'>): Plan {
    if (request.exchange === '') return this.#fail(BUILT_IN);
    const exchange = this.#names.onServer(request.exchange);
    const isBuiltIn = Object.hasOwn(BUILT_IN_EXCHANGES, request.exchange);
    return request.passive || (isReserved(request.exchange) && !isBuiltIn)
      ? { main: { ...request, exchange, passive: true, table: NO_ARGUMENTS, nowait: false } }
      : this.createExchange({ ...request, autoDelete: request.autoDelete && !isBuiltIn });
  }

  #deleteExchange(request: MethodOf<'exchange.delete'>): Plan {
    if (request.exchange === '' || isReserved(request.exchange)) return this.#fail(BUILT_IN);
    const exchange = this.#names.onServer(request.exchange);
    const known = this.exchanges.get(exchange);
    if (known !== undefined) known.isDeleted = true;
    return {
      before: request.ifUnused ? [this.#anchor('queue.unbind', exchange)] : [],
      main: { ...request, exchange, nowait: false },
    };
  }

  #changeBinding(request: MethodOf<'queue.bind' | 'queue.unbind' | 'exchange.bind' | 'exchange.unbind'>): Plan {
    if (request.exchange === '') return this.#fail(BUILT_IN);
    const exchange = this.#names.onServer(request.exchange);
    const { isFanout, isAutoDelete } = this.exchanges.get(exchange) ?? {};
    const main = { ...request, exchange, table: isFanout ? NO_ARGUMENTS : request.table, nowait: false };
    // From now on, an exchange that the service has declared as auto-delete depends on the service's bindings.
    return {
      main,
      after: isAutoDelete && request.name.endsWith('.bind') ? [this.#anchor('queue.unbind', exchange)] : [],
    };
  }

  /** Exchanges that are bound to each other would never be deleted. */
  #requireNoCycle(source: string, destination: string): void {
    const reached = new Set([destination]);
    for (const each of reached) for (const next of this.#destinations.get(each) ?? []) reached.add(next);
    if (reached.has(source)) throw new Refusal(`binds the exchange ${source} in a cycle, ${OWN_SERVER}`);
    if (this.exchanges.has(this.#names.onServer(source)) && this.exchanges.has(this.#names.onServer(destination)))
      this.#destinations.set(source, (this.#destinations.get(source) ?? new Set()).add(destination));
  }

  #noteLeftOut(given: Table, table: Buffer): void {
    const sent = tableOf(table);
    for (const name of Object.keys(given))
      if (!Object.hasOwn(sent, name) && this.leftOut.size < LEFT_OUT_MAX) this.leftOut.add(name);
  }

  #exchangeIn(argument: unknown): string {
    return typeof argument === 'string' ? this.#names.onServer(argument) : this.#names.root;
  }

  #anchor(name: 'queue.bind' | 'queue.unbind', exchange: string): Known {
    const { root } = this.#names;
    const table = encodeTable(entriesFor({ 'x-match': 'all', [root]: root }));
    return { name, ticket: 0, queue: root, exchange, routingKey: root, table, nowait: false };
  }

  /** Makes RabbitMQ close the channel, as it would for the request. Its error names an exchange that does not exist. */
  #fail(reason: string): Plan {
    const exchange = this.#names.onServer(`amq.* (${reason})`);
    return { main: { ...DURABLE_EXCHANGE, exchange, type: 'direct', passive: true } };
  }
}

const FLAGS = { ticket: 0, passive: false, durable: true, autoDelete: false, nowait: false, table: NO_ARGUMENTS };
export const DURABLE_EXCHANGE = { name: 'exchange.declare', ...FLAGS, internal: false } as const;
export const DURABLE_QUEUE = { name: 'queue.declare', ...FLAGS, exclusive: false } as const;

/** A name such as RabbitMQ generates. */
export function generatedName(start: string): string {
  return start + randomBytes(16).toString('base64url');
}

/** RabbitMQ lets a client use these names, but not create them. */
function isReserved(name: string): boolean {
  return name.startsWith('amq.');
}

/**
 * Notes a declaration before it is sent, so that the cleanup cannot miss it. One that conflicts with an earlier one
 * fails, so it replaces that only when the returned function is called.
 */
function record<T>(known: Map<string, T>, name: string, value: T, kind: string): () => void {
  if (!known.has(name)) {
    if (known.size >= NAMES_MAX) throw new Refusal(`declares more than ${NAMES_MAX} ${kind}, ${OWN_SERVER}`);
    known.set(name, value);
  }
  return () => void known.set(name, value);
}
