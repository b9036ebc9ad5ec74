/**
 * TCP in memory. Its sockets are Node.js streams, so the real proxies and `node:http` run on them unchanged.
 *
 * Invariants: what a socket sends arrives in order, and never in the same event. The sockets of a process that has
 * ended are closed for their peers, and emit nothing themselves.
 */
import { Duplex } from 'node:stream';
import type { Address } from '@mqlab/core/ports/network.ts';
import type { Random } from '@mqlab/core/ports/random.ts';
import type { SimLife } from '@mqlab/core/ports/sim/process.ts';
import type { Listener, Network, Socket } from '../../service/network.ts';
import type { VirtualClock } from './virtual-clock.ts';

const FIRST_PORT = 20_000;

interface End {
  /** Null for mqlab and its servers. */
  readonly owner?: SimLife | null;
  readonly allowHalfOpen?: boolean;
  /** It carries decoded requests in place of bytes. */
  readonly objectMode?: boolean;
}

interface Server extends End {
  onConnection(socket: Socket): void;
  tap?: Tap;
}

type Tap = (chunk: unknown) => void;
type Send = (to: MemorySocket, arrive: () => void) => void;

export class MemoryNetwork implements Network {
  readonly #servers = new Map<number, Server>();
  readonly #sockets = new Set<MemorySocket>();
  readonly #send: Send;
  #lastPort = FIRST_PORT;

  /** @param latencyMs The mean time of one hop. A request through a proxy and its response take four. */
  constructor(clock: VirtualClock, random: Random, latencyMs: number) {
    this.#send = (to, arrive) => {
      to.arriving.push(arrive);
      clock.schedule(latencyMs * (0.5 + random.float()), to.owner, () => to.arriving.shift()!());
    };
  }

  freePort(): number {
    return ++this.#lastPort;
  }

  async listen(
    onConnection: Server['onConnection'],
    options: End & { readonly port?: number } = {},
  ): Promise<Listener> {
    const port = options.port || this.freePort();
    if (this.#servers.has(port)) throw errorOf('listen', 'EADDRINUSE');
    this.#servers.set(port, { ...options, onConnection });
    return { port, close: () => void this.#servers.delete(port) };
  }

  /** Shows what arrives at the server on this port, on the connections that it accepts from now on. */
  tap(port: number, tap: Tap): void {
    this.#servers.get(port)!.tap = tap;
  }

  connect({ port }: Pick<Address, 'port'>, end: End = {}): Socket {
    const server = this.#servers.get(port);
    const client = this.#socketAt(end);
    if (server === undefined) {
      this.#send(client, () => client.destroy(errorOf('connect', 'ECONNREFUSED')));
      return client;
    }
    const accepted = this.#socketAt(server);
    accepted.tap = server.tap;
    [client.peer, accepted.peer] = [accepted, client];
    this.#send(accepted, () => server.onConnection(accepted));
    this.#send(client, () => client.emit('connect'));
    return client;
  }

  /** Does what the kernel does for a process that has ended. */
  release(owner: SimLife): void {
    for (const [port, server] of this.#servers) if (server.owner === owner) this.#servers.delete(port);
    for (const socket of this.#sockets) if (socket.owner === owner && this.#sockets.delete(socket)) socket.hangUp();
  }

  #socketAt(end: End): MemorySocket {
    const socket = new MemorySocket(end, this.#send);
    if (socket.owner !== null) this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)));
    return socket;
  }
}

class MemorySocket extends Duplex implements Socket {
  readonly owner: SimLife | null;
  readonly arriving: (() => void)[] = [];
  peer: MemorySocket | undefined;
  tap: Tap | undefined;
  readonly #send: Send;
  #hasHungUp = false;

  constructor({ owner = null, allowHalfOpen = false, objectMode = false }: End, send: Send) {
    super({ allowHalfOpen, objectMode });
    this.owner = owner;
    this.#send = send;
  }

  /** Sends FIN. */
  hangUp(): void {
    this.#toPeer((peer) => {
      peer.push(null);
      peer.read(0);
    });
    this.#hasHungUp = true;
  }

  resetAndDestroy(): void {
    this.#toPeer((peer) => peer.destroy(errorOf('read', 'ECONNRESET')));
    this.#hasHungUp = true;
    this.destroy();
  }

  destroySoon(): void {
    this.end(() => this.destroy());
  }

  override _read(): void {}

  override _write(chunk: unknown, _encoding: unknown, done: () => void): void {
    this.#toPeer((peer) => {
      peer.tap?.(chunk);
      peer.push(chunk);
    });
    done();
  }

  override _final(done: () => void): void {
    this.hangUp();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.hangUp();
    done(error);
  }

  #toPeer(arrive: (peer: MemorySocket) => void): void {
    const { peer } = this;
    if (peer === undefined || this.#hasHungUp) return;
    this.#send(peer, () => peer.destroyed || arrive(peer));
  }
}

function errorOf(call: string, code: string): Error {
  return Object.assign(new Error(`${call} ${code}`), { code });
}
