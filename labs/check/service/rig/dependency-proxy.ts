/**
 * A TCP proxy between one instance and one dependency. It knows no protocol: the bytes that arrive together are one
 * request, and they concern the messages whose ids they contain.
 *
 * Invariants:
 * - Requests on a connection keep their order. Those behind a held request wait.
 * - A held request is dropped if the instance closes the connection. A forwarded one still completes.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { Address } from '@mqlab/core/ports/network.ts';
import type { Action, Conversation } from './conversation.ts';
import type { Instance } from './instance.ts';
import type { Message } from './messages.ts';
import { isHttp, requestLabel } from './request-label.ts';

/** Clients often write the header and the body of a request separately. */
const GATHER_MS = 2;
const QUEUED_BYTES_MAX = 1024 * 1024;
/** More requests without an id than this belong to something else, such as a poll. */
const FOLLOWING_MAX = 6;
/** A ping or a goodbye in the protocols of PostgreSQL and MySQL. */
const EMPTY_PACKET_BYTES = 5;
/** How long the dependency may work on the last request of a closed connection. */
const LINGER_MS = 1000;
/** Requests that only set up a connection or a transaction. They can contain a password. */
const SESSION = /^(AUTH|HELLO|CLIENT|PING|INFO|SELECT|BEGIN|START)\b/i;
const UNAVAILABLE = 'HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n';

interface Route {
  readonly name: string;
  readonly address: Address;
  readonly instance: Instance;
  readonly conversation: Conversation;
}

export class DependencyProxy {
  readonly #server: Server;
  readonly #clients = new Set<Socket>();

  private constructor(route: Route) {
    this.#server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
      this.#clients.add(client.once('close', () => this.#clients.delete(client)));
      new ProxiedConnection(route, client).start();
    });
  }

  static async open(route: Route): Promise<DependencyProxy> {
    const proxy = new DependencyProxy(route);
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  close(): void {
    this.#server.close();
    for (const client of this.#clients) client.destroy();
  }
}

class ProxiedConnection {
  readonly #route: Route;
  readonly #client: Socket;
  #server!: Socket;
  #queued: Buffer[] = [];
  #state: 'idle' | 'gathering' | 'holding' | 'closed' = 'idle';
  #awaitsResponse = false;
  #dropsResponse = false;
  /** The points of the last request or response with ids, and the number of requests since. */
  #anchor: ReadonlyMap<Message, string> = new Map();
  #following = 0;
  #requested: readonly Message[] = [];

  constructor(route: Route, client: Socket) {
    this.#route = route;
    this.#client = client;
  }

  start(): void {
    const client = this.#client;
    client.on('error', () => {});
    client.on('data', (chunk: Buffer) => this.#onRequestBytes(chunk));
    client.on('end', () => this.#onClientEnd()).on('close', () => this.#onClientEnd());
    client.on('drain', () => this.#server.resume());
    this.#connect();
  }

  #connect(): void {
    this.#server = connect({ ...this.#route.address, noDelay: true, autoSelectFamily: true })
      .on('error', () => {})
      .on('data', (chunk: Buffer) => this.#onResponseBytes(chunk))
      .on('drain', () => this.#client.resume())
      // A server may close a connection that is idle only because its request is held.
      .on('close', () => this.#state !== 'holding' && this.#client.destroySoon());
  }

  #onRequestBytes(chunk: Buffer): void {
    if (this.#state === 'closed') return;
    this.#queued.push(chunk);
    if (this.#queued.reduce((bytes, each) => bytes + each.length, 0) > QUEUED_BYTES_MAX) this.#client.pause();
    if (this.#state !== 'idle') return;
    this.#state = 'gathering';
    setTimeout(() => this.#dispatch(), GATHER_MS);
  }

  #dispatch(): void {
    if (this.#state !== 'gathering') return;
    this.#state = 'idle';
    if (this.#queued.length === 0) return;
    const request = Buffer.concat(this.#queued);
    this.#queued = [];
    const action = this.#report(request.toString('utf8'));
    if (action instanceof Promise) {
      this.#state = 'holding';
      void action.then(() => this.#release(request));
    } else if (action === 'error' || action === 'disconnect') this.#fail(action);
    else {
      this.#dropsResponse ||= action === 'drop-response';
      this.#forward(request);
    }
  }

  #report(text: string): Action {
    const { name, instance, conversation } = this.#route;
    this.#requested = conversation.messages.in(text);
    if (text.length <= EMPTY_PACKET_BYTES && this.#requested.length === 0) return 'pass';
    const points = this.#pointsOfRequest();
    const isOpaque = !conversation.traits.readableDependencies.has(name);
    const label = isOpaque ? '' : requestLabel(text);
    for (const { id } of isOpaque ? [] : points.keys()) {
      const sentence = label === '' ? `sent a request for ${id} to ${name}` : `sent "${label}" to ${name}`;
      conversation.note(instance.name, { type: 'store', text: sentence, value: id, to: name, label: label || id });
    }
    // The handler's first request need not contain the id.
    const isLeading = points.size === 0 && this.#requested.length === 0 && instance.positions.size > 0;
    if (isLeading && label !== '' && !SESSION.test(label) && conversation.firstDeliveryAtMs !== null) {
      const isFirst = conversation.count(`leading ${instance.name} ${name}`) === 1;
      if (isFirst)
        conversation.note(instance.name, { type: 'store', text: `sent "${label}" to ${name}`, to: name, label });
    }
    return conversation.call({ instance, channel: name, label, points, protocol: isHttp(text) ? 'http' : 'unknown' });
  }

  #pointsOfRequest(): ReadonlyMap<Message, string> {
    const { name, conversation } = this.#route;
    if (this.#requested.length > 0) return this.#anchorAt(this.#requested);
    if (!conversation.traits.readableDependencies.has(name)) {
      if (conversation.firstDeliveryAtMs === null) return new Map();
      const point = `${name}#0+${conversation.count(name)}`;
      return new Map([...conversation.batch].map((message) => [message, point]));
    }
    if (++this.#following > FOLLOWING_MAX) return new Map();
    const current = [...this.#anchor].filter(([message]) => conversation.batch.has(message));
    return new Map(current.map(([message, point]) => [message, `${point}+${this.#following}`]));
  }

  #anchorAt(messages: readonly Message[]): ReadonlyMap<Message, string> {
    const { name, conversation } = this.#route;
    conversation.traits.readableDependencies.add(name);
    conversation.touch(messages);
    this.#anchor = conversation.pointsOf(name, messages);
    this.#following = 0;
    return this.#anchor;
  }

  #release(request: Buffer): void {
    // The close of a killed instance may not have been noticed yet.
    if (this.#state !== 'holding' || !this.#route.instance.isAlive) return;
    if (this.#server.destroyed && !isHttp(request.toString('latin1'))) return this.#fail('disconnect');
    if (this.#server.destroyed) this.#connect();
    this.#forward(request);
    this.#route.conversation.touch(this.#requested);
    this.#state = 'gathering';
    this.#dispatch();
  }

  #forward(request: Buffer): void {
    this.#awaitsResponse = true;
    if (this.#server.write(request)) this.#client.resume();
    else this.#client.pause();
  }

  #fail(how: 'error' | 'disconnect'): void {
    this.#state = 'closed';
    if (how === 'error') this.#client.end(UNAVAILABLE);
    else this.#client.destroy();
    this.#server.destroy();
  }

  #onResponseBytes(chunk: Buffer): void {
    this.#awaitsResponse = false;
    if (this.#dropsResponse) return this.#fail('disconnect');
    // A poller learns its messages from a response.
    const found = this.#route.conversation.messages.in(chunk.toString('utf8'));
    if (found.some((message) => !this.#requested.includes(message))) this.#anchorAt(found);
    if (!this.#client.destroyed && !this.#client.write(chunk)) this.#server.pause();
    if (this.#state === 'closed') this.#server.end();
  }

  #onClientEnd(): void {
    if (this.#state === 'closed') return;
    const { name, instance, conversation } = this.#route;
    if (this.#state === 'holding' && instance.isAlive) {
      conversation.noteFault(
        instance.name,
        'gives up',
        `${instance.name} closed its connection to ${name} without a response.`,
      );
    }
    // Bytes that were sent before the close still arrive, unless they are held.
    this.#dispatch();
    this.#state = 'closed';
    // Some servers cancel a request when the connection closes.
    if (!this.#awaitsResponse) this.#server.end();
    setTimeout(() => this.#server.destroy(), LINGER_MS).unref();
  }
}
