/**
 * A TCP proxy between one instance and one dependency. A decoder frames the requests, and those that arrive together
 * are one call.
 *
 * Invariants:
 * - Requests on a connection keep their order. Those behind a held request wait.
 * - A held request is dropped if the instance closes the connection. A forwarded one still completes.
 * - A response is observed to its end, however it is split, also if the instance never gets it.
 * - No byte of a request is forwarded before its guard and the faults have decided.
 * - Nothing is forwarded for a client of Kafka or RabbitMQ.
 * - Bytes pass unchanged, except for injected errors, HTTP's Host and Expect headers, and the negotiation of TLS and
 *   compression.
 */

import { isDeepStrictEqual } from 'node:util';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import type { Clock } from '../clock.ts';
import { brokerGreetedBy } from '../discovery/brokers/greeting.ts';
import { type Listener, NETWORK, type Network, type Socket } from '../network.ts';
import { gatewayError, isKeptAlive } from '../protocols/http-errors.ts';
import { responseBytes, withHost } from '../protocols/http-framing.ts';
import type { CompressionFilter, HttpResponse, Request, TransientError } from '../protocols/protocol.ts';
import { Decoder } from '../stores/detect.ts';
import { PROTOCOLS, protocolNamed } from '../stores/list.ts';
import { type Channel, DependencyCalls, type LastAnchor } from './dependency-calls.ts';
import { terminateTls } from './tls-termination.ts';

/** Clients write the parts of a pipeline or of an opaque request separately. */
const GATHER_MS = 2;
/** After this time, an incomplete request is passed on as it is. */
const INCOMPLETE_MS_MAX = 2000;
/** An HTTP client may compute a body while it sends it. */
const INCOMPLETE_HTTP_MS_MAX = 10_000;
/** A dropped response may be a stream without an end. The client is disconnected this long after its start. */
const DROP_MS_MAX = 2000;
const QUEUED_BYTES_MAX = 1024 * 1024;
/** How long the dependency may work on the last request of a closed connection. */
const LINGER_MS = 1000;
/** The reader of a store that speaks HTTP learns from the response what was written. */
const API_LINGER_MS = 10_000;
/** Any program may speak these. */
const GENERAL_PROTOCOL = /^(http|tls|tcp)/;
const UNAVAILABLE = gatewayError(503);

interface Route extends Channel {
  readonly address: Address;
  /** Default: the real one. */
  readonly network?: Network;
}

export class DependencyProxy {
  readonly name: string;
  readonly #route: Route;
  readonly #clients = new Set<Socket>();
  readonly #shared: LastAnchor = {};
  #listener!: Listener;

  private constructor(route: Route) {
    this.name = route.name;
    this.#route = route;
  }

  static async open(route: Route): Promise<DependencyProxy> {
    const proxy = new DependencyProxy(route);
    proxy.#listener = await (route.network ?? NETWORK).listen((client) => proxy.accept(client), {
      allowHalfOpen: true,
    });
    return proxy;
  }

  get port(): number {
    return this.#listener.port;
  }

  /** Also for a connection that has arrived on another port. */
  accept(client: Socket): void {
    const { name, instance, conversation } = this.#route;
    client.on('error', () => {});
    const call = { instance, channel: name, label: '', points: new Map(), protocol: 'tcp', isRoutine: true } as const;
    const isDown = conversation.outageOf(name, instance)?.mode === 'down';
    const isBystander = (isDown || conversation.upkeep.size > 0) && conversation.strays.isBystander(client, instance);
    if (isDown && isBystander) return void client.resetAndDestroy();
    if (isDown || (!isBystander && conversation.call(call) !== 'pass')) {
      conversation.noteFailure(name, instance);
      conversation.excusesOf(instance).onUnreachable(name);
      return void client.resetAndDestroy();
    }
    this.#clients.add(client.once('close', () => this.#clients.delete(client)));
    new ProxiedConnection(this.#route, client, this.#shared).start();
  }

  /** Closes the connections. New ones are accepted. */
  disconnect(): void {
    const excuses = this.#route.conversation.excusesOf(this.#route.instance);
    for (const client of this.#clients) {
      excuses.onUnreachable(this.name);
      excuses.onStaleConnection();
      client.destroy();
    }
    this.#clients.clear();
  }

  close(): void {
    this.#listener.close();
    for (const client of this.#clients) client.destroy();
  }
}

class ProxiedConnection {
  readonly #route: Route;
  readonly #clock: Clock;
  #client: Socket;
  readonly #decoder: Decoder;
  readonly #calls: DependencyCalls;
  #server!: Socket;
  #queued: Request[] = [];
  #queuedBytes = 0;
  #state: 'idle' | 'gathering' | 'holding' | 'closed' = 'idle';
  /** `declined` means that the client has just been told that the server has no TLS. */
  #start: 'new' | 'declined' | 'started' = 'new';
  #wasDeclined = false;
  #filter: CompressionFilter | undefined;
  #cancelFlush: (() => void) | undefined;
  /** Set while a guard decides, or a request is being parsed. */
  #guarding: Promise<void> | undefined;
  #awaitsResponse = false;
  /** The forwarded requests whose responses may be incomplete. */
  #forwarded: Request[] = [];
  /** Set while responses are dropped. It tells the client when they are over. */
  #endDrop: (() => void) | undefined;
  #cancelDrop: (() => void) | undefined;
  /** The first bytes, while they may still become a request for encryption. */
  #undecided: Buffer | null = null;

  constructor(route: Route, client: Socket, shared: LastAnchor) {
    this.#route = route;
    this.#clock = route.conversation.clock;
    this.#client = client;
    const { name, conversation } = route;
    const { wire } = conversation;
    this.#decoder = new Decoder((text) => conversation.mask(text), wire.apis.get(name), wire.settingsOf(name));
    this.#calls = new DependencyCalls(route, this.#decoder, shared);
  }

  start(): void {
    const client = this.#client;
    client.on('data', (chunk: Buffer) => this.#onRequestBytes(chunk));
    client.on('end', () => this.#onClientEnd()).on('close', () => this.#onClientEnd());
    client.on('close', () => this.#calls.onClientClose());
    client.on('drain', () => this.#server.resume()).on('close', () => this.#server.resume());
    this.#connect();
  }

  #connect(): void {
    this.#server = (this.#route.network ?? NETWORK)
      .connect(this.#route.address)
      .on('error', () => {})
      .on('data', (chunk: Buffer) => this.#onResponseBytes(chunk))
      .on('drain', () => this.#client.resume())
      .on('close', () => this.#calls.onServerClose(this.#endDrop === undefined))
      .on('close', () => this.#endDrop?.())
      // A server may close a connection that is idle only because its request is held.
      .on('close', () => this.#state !== 'holding' && this.#client.destroySoon());
  }

  #onRequestBytes(sent: Buffer): void {
    if (this.#state === 'closed') return;
    const received = attempt(() => this.#filter?.fromClient(sent) ?? sent);
    if (received === undefined) return this.#disconnect();
    const chunk = this.#undecided === null ? received : Buffer.concat([this.#undecided, received]);
    this.#cancelFlush?.();
    this.#undecided = null;
    const offers = this.#start === 'started' ? [] : PROTOCOLS.flatMap(({ encryption }) => encryption ?? []);
    const tlsRequest = this.#start === 'new' ? protocolNamed(this.#decoder.protocol)?.tlsRequest : undefined;
    if ([...offers, tlsRequest].some((each) => each?.matches(chunk) === 'maybe')) {
      this.#undecided = chunk;
      return this.#flushLater();
    }
    const { name, conversation } = this.#route;
    const broker = this.#start === 'new' ? brokerGreetedBy(chunk) : undefined;
    if (broker !== undefined) {
      if (!this.#isStray(chunk)) conversation.traits.brokerDependencies.set(name, broker);
      this.#server.destroy();
      return void this.#client.destroy();
    }
    // A client that only prefers TLS then continues without it.
    const offer = offers.find((each) => each.matches(chunk) === 'yes');
    if (offer !== undefined && !conversation.traits.encryptedDependencies.has(name)) {
      this.#start = 'declined';
      this.#wasDeclined = true;
      return void this.#client.write(offer.refusal);
    }
    const isFirst = this.#start === 'new';
    this.#start = 'started';
    // A filter cannot read TLS that passes through.
    if (tlsRequest?.matches(chunk) === 'yes' && (this.#filter || !conversation.traits.encryptedDependencies.has(name)))
      return void this.#terminateTls(chunk, tlsRequest.size);
    if (!this.#decode(chunk, isFirst)) return;
    if (this.#decoder.pendingBytes > 0) this.#flushLater();
    this.#sendInterim();
  }

  /** Returns false if it has closed the connection of another program. */
  #decode(chunk: Buffer, isFirst: boolean): boolean {
    const requests = this.#decoder.fromClient(chunk);
    if (isFirst && this.#isStray(chunk, requests)) {
      this.#closeServer();
      this.#client.destroy();
      return false;
    }
    this.#enqueue(requests);
    return true;
  }

  #isStray(bytes: Buffer, requests: readonly Request[] = []): boolean {
    const { name: channel, instance, conversation } = this.#route;
    const [{ protocol }, usual] = [this.#decoder, conversation.traits.protocols.get(channel)];
    if (requests.length > 0 && !GENERAL_PROTOCOL.test(protocol) && protocol === (usual ?? protocol)) return false;
    const isUsual = usual === 'tcp' || (usual === protocol && GENERAL_PROTOCOL.test(protocol));
    const isMismatch = protocol === 'tls' || (usual === undefined ? !instance.isReady : !isUsual);
    return conversation.strays.isStray(this.#client, { channel, bytes, isMismatch }, instance);
  }

  #sendInterim(): void {
    const interim = this.#decoder.takeInterim();
    if (interim !== undefined && this.#client.writable) this.#client.write(interim);
  }

  /** If that fails, the client's next connections have TLS with the server itself. */
  async #terminateTls(received: Buffer, requestBytes: number): Promise<void> {
    const { name, instance, conversation } = this.#route;
    const { encryptedDependencies, terminatedTls } = conversation.traits;
    const key = `${instance.service}/${name}`;
    const result = await terminateTls({ client: this.#client, server: this.#server }, received, requestBytes);
    if (typeof result === 'string') {
      if (result === 'refused' || (!terminatedTls.has(key) && !instance.isSignaled)) encryptedDependencies.add(name);
      conversation.excusesOf(instance).onUnreachable(name);
      return this.#disconnect();
    }
    terminatedTls.add(key);
    this.#server = result.server
      .on('data', (chunk: Buffer) => this.#onResponseBytes(chunk))
      .on('drain', () => this.#client.resume());
    this.#client = result.client
      .on('data', (chunk: Buffer) => this.#onRequestBytes(chunk))
      .on('end', () => this.#onClientEnd())
      .on('drain', () => this.#server.resume())
      .resume();
  }

  #flushLater(): void {
    const waitMs = this.#decoder.protocol.startsWith('http') ? INCOMPLETE_HTTP_MS_MAX : INCOMPLETE_MS_MAX;
    // The rest of a request cannot arrive while the proxy does not read.
    this.#cancelFlush = this.#clock.after(waitMs, () => (this.#client.isPaused() ? this.#flushLater() : this.#flush()));
  }

  #flush(): void {
    if (this.#undecided !== null) {
      const [chunk, isFirst] = [this.#undecided, this.#start === 'new'];
      [this.#start, this.#undecided] = ['started', null];
      if (!this.#decode(chunk, isFirst)) return;
    }
    this.#enqueue(this.#decoder.flush());
  }

  #enqueue(requests: readonly Request[]): void {
    const { blocked, messages } = this.#route.conversation;
    for (const request of requests) {
      if (this.#state === 'holding') for (const message of messages.in(request.text)) blocked.add(message);
      this.#queued.push(request);
      this.#queuedBytes += request.bytes.length;
    }
    if (this.#queuedBytes > QUEUED_BYTES_MAX) this.#client.pause();
    if (this.#state !== 'idle' || this.#queued.length === 0) return;
    this.#state = 'gathering';
    if (this.#decoder.servesOneCaller) this.#dispatch();
    else this.#clock.after(GATHER_MS, () => this.#dispatch());
  }

  #dispatch(): void {
    if (this.#state !== 'gathering' || this.#guarding !== undefined) return;
    this.#state = 'idle';
    if (this.#queued.length === 0) return;
    const { name, instance, conversation } = this.#route;
    const requests = this.#queued;
    const guarded =
      this.#decoder.describe(requests)?.then(() => true) ??
      conversation.guards.check(name, requests, this.#decoder.protocol);
    if (guarded !== undefined) {
      this.#state = 'gathering';
      this.#guarding = guarded.then((isAllowed) => {
        this.#guarding = undefined;
        return isAllowed ? this.#dispatch() : this.#disconnect();
      });
      return;
    }
    this.#queued = [];
    this.#queuedBytes = 0;
    let isHeld = false;
    // An interceptor may abort the call before it has returned its promise.
    const abort = (): void => (isHeld ? this.#disconnect() : queueMicrotask(() => isHeld && this.#disconnect()));
    const action = this.#calls.onRequests(requests, abort);
    const outage = conversation.outageOf(name, instance);
    if (outage !== undefined) {
      conversation.noteFailure(name, instance);
      conversation.excusesOf(instance).onUnreachable(name);
      if (outage.mode === 'down') this.#disconnect();
      else this.#refuse(requests, UNAVAILABLE);
    } else if (action instanceof Promise) {
      this.#state = 'holding';
      isHeld = true;
      void action.then(() => {
        isHeld = false;
        this.#release(requests);
      });
    } else if (action === 'disconnect') this.#disconnect();
    else if (action === 'error') this.#refuse(requests, UNAVAILABLE);
    else if (typeof action === 'object') this.#inject(requests, action);
    else {
      if (action === 'drop-response') {
        this.#calls.onFailure(requests);
        this.#endDrop ??= () => this.#closeClient();
      }
      this.#forward(requests);
    }
  }

  #inject(requests: readonly Request[], error: TransientError): void {
    this.#calls.onFailure(requests);
    if (this.#decoder.fail(requests, error)) return this.#forward(requests);
    if (error.lastResponse !== undefined) {
      this.#onResponseBytes(Buffer.from(error.lastResponse));
      this.#client.resume();
      return this.#closeServer();
    }
    const response = this.#decoder.rejectionOf(requests.at(-1)!, error);
    if (response === undefined || !this.#canRespond) {
      const { name, instance, conversation } = this.#route;
      const fact = { type: 'closed-instead', to: name } as const;
      if (!conversation.history.some((each) => each.type === 'fault' && isDeepStrictEqual(each.fact, fact)))
        conversation.noteFault(instance.name, 'connection closed', fact);
      return this.#disconnect();
    }
    if (error.isAfterWork) {
      this.#endDrop = () => this.#respondLast(requests, response);
      this.#forward(requests);
    } else if (requests.every((each) => each.role !== 'session' && isKeptAlive(each))) {
      this.#onResponseBytes(Buffer.concat(requests.map(() => responseBytes(response, 'keep-alive'))));
      this.#client.resume();
    } else this.#refuse(requests, response);
  }

  /** The client would take a response of the proxy for that of an earlier request. */
  get #canRespond(): boolean {
    return this.#decoder.protocol === 'http' && this.#forwarded.every(({ role }) => role === 'session');
  }

  #refuse(requests: readonly Request[], response: HttpResponse): void {
    if (!this.#canRespond) return this.#disconnect();
    this.#calls.onFailure(requests);
    this.#respondLast(requests, response);
    this.#closeServer();
  }

  #respondLast(requests: readonly Request[], response: HttpResponse): void {
    if (!this.#client.writable) return;
    for (const request of requests) this.#calls.onGatewayError(request, response.status);
    this.#client.resume().end(responseBytes(response, 'close'));
  }

  #release(requests: readonly Request[]): void {
    // The close of a killed instance may not have been noticed yet.
    if (this.#state !== 'holding' || !this.#route.instance.isAlive) return;
    if (this.#server.destroyed && this.#decoder.protocol !== 'http') return this.#disconnect();
    if (this.#server.destroyed) this.#connect();
    this.#forward(requests);
    this.#route.conversation.touch(this.#calls.requested);
    this.#state = 'gathering';
    this.#dispatch();
  }

  #forward(requests: readonly Request[]): void {
    const { address } = this.#route;
    const host = addressText(address).replace(/:80$/, '');
    const isHttp = this.#decoder.protocol === 'http';
    this.#awaitsResponse = true;
    for (const request of requests) if (this.#decoder.awaits(request)) this.#forwarded.push(request);
    const bytes = Buffer.concat(
      requests.map((each) => (isHttp ? withHost(this.#decoder.toServer(each), host) : this.#decoder.toServer(each))),
    );
    for (const interim of requests.flatMap((each) => this.#decoder.interimResponseTo(each) ?? []))
      this.#client.write(interim);
    if (this.#server.write(bytes)) this.#client.resume();
    else this.#client.pause();
  }

  #disconnect(): void {
    this.#closeClient();
    this.#closeServer();
  }

  #closeClient(): void {
    if (this.#client.writable && !this.#client.readableEnded) this.#calls.onBreak(this.#queued);
    this.#client.destroy();
  }

  #closeServer(): void {
    this.#state = 'closed';
    this.#cancelFlush?.();
    this.#server.destroy();
  }

  #onResponseBytes(chunk: Buffer): void {
    const toClient = (bytes: Buffer): void => {
      const { name, conversation } = this.#route;
      if (this.#start === 'new' && !conversation.traits.encryptedDependencies.has(name))
        this.#filter ??= protocolNamed(this.#decoder.protocol)?.withoutCompression?.();
      if (!this.#client.write(this.#filter?.toClient(bytes) ?? bytes)) this.#server.pause();
    };
    this.#calls.onResponseBytes(chunk, this.#endDrop === undefined && this.#client.writable ? toClient : undefined);
    this.#forwarded = this.#forwarded.filter((request) => this.#decoder.awaits(request));
    this.#awaitsResponse = this.#forwarded.length > 0;
    if (this.#endDrop !== undefined) {
      if (this.#awaitsResponse) this.#cancelDrop ??= this.#clock.after(DROP_MS_MAX, this.#endDrop);
      else this.#closeServer();
    } else if (this.#state === 'closed' && !this.#awaitsResponse) this.#server.end();
    else this.#sendInterim();
  }

  #onClientEnd(): void {
    if (this.#state === 'closed') return;
    const { name, instance, conversation } = this.#route;
    const isOwnChoice = instance.isAlive && conversation.outageOf(name, instance) === undefined;
    // A dependency that has had a request has accepted a login without encryption.
    const mayNeedTls = this.#wasDeclined && this.#decoder.mayNeedEncryption && !conversation.traits.protocols.has(name);
    if ((this.#start === 'declined' || mayNeedTls) && isOwnChoice) conversation.traits.encryptedDependencies.add(name);
    if (this.#state === 'holding' && isOwnChoice) {
      conversation.noteFault(instance.name, 'gives up', { type: 'gave-up', to: name });
      // A call that a shutdown cancels has not failed.
      if (!instance.isSignaled) this.#calls.onBreak(this.#queued);
    }
    // A server may respond to a connection that closes without a request. That is no result of the held one.
    if (this.#state === 'holding' && this.#canRespond) this.#server.destroy();
    // Bytes that were sent before the close still arrive, unless they are held or only a part of an HTTP request.
    this.#cancelFlush?.();
    if (this.#decoder.protocol !== 'http') this.#flush();
    this.#dispatch();
    if (this.#guarding !== undefined) return void this.#guarding.then(() => this.#onClientEnd());
    this.#state = 'closed';
    this.#calls.onClientClose();
    // Some servers cancel a request when the connection closes.
    if (!this.#awaitsResponse) this.#server.end();
    this.#clock.after(conversation.wire.apis.has(name) ? API_LINGER_MS : LINGER_MS, () => this.#server.destroy());
  }
}
