/**
 * The simulated network: hosts, directed links, listeners, connections and their faults.
 *
 * A host has the name of its process, and `localhost`, `127.0.0.1` and `0.0.0.0` mean the host itself. As in TCP, bytes
 * arrive in order or the connection closes.
 *
 * A cut link drops packets, so connections stall until it heals or they fail with ETIMEDOUT. The peers of a crashed
 * process get ECONNRESET, and a host without power is silent. Each link draws latencies from a separate random stream.
 */
import type { Address, Connection, Listener, Network, NetworkMetrics } from '../network.ts';
import { NetworkError } from '../network.ts';
import { SimConnection } from './connection.ts';
import { ProcessEnded, type SimLife } from './process.ts';
import type { SimRandom } from './random.ts';
import { EVENT_NETWORK, type SimWorld } from './world.ts';

/** The retry interval for an unreachable host. */
const CONNECT_RETRY_MS = 1000;
const EPHEMERAL_PORT_MIN = 49_152;

export interface LinkSettings {
  /** The one-way latency. */
  readonly latencyMs?: readonly [min: number, max: number];
  /** Null means unlimited. */
  readonly bytesPerMs?: number | null;
  /** The probability that a chunk is split in two at a random byte. */
  readonly splitChance?: number;
}

/** One direction between two hosts. */
export interface Link {
  readonly from: string;
  readonly to: string;
  readonly random: SimRandom;
  latencyMs: readonly [min: number, max: number];
  bytesPerMs: number | null;
  splitChance: number;
  cut: boolean;
  busyUntilMs: number;
}

export interface NetworkEvent {
  readonly kind: 'connect' | 'send';
  readonly from: string;
  readonly to: string;
  readonly timeMs: number;
  /** 0 for a connect. */
  readonly connectionId: number;
  /** Which side of the connection is sending. The client is the side that opened it. */
  readonly side: 'client' | 'server';
  /** The index of this send on this side of the connection, from 0. */
  readonly sequence: number;
  readonly bytes: number;
  /** Returns a copy of the data. */
  data(): Buffer;
}

/** `drop-connection-before` breaks the connection before the bytes arrive, and `drop-connection-after` just after. */
export type NetworkVerdict =
  'deliver' | 'drop-connection-before' | 'drop-connection-after' | { readonly delayMs: number };

type NetworkInterceptor = (event: NetworkEvent) => NetworkVerdict;

interface SimNetworkSettings {
  /** The bytes that a sender can have outstanding before the receiver reads them. */
  windowBytes: number;
  /** How long data can go unacknowledged before the connection fails with ETIMEDOUT. */
  retransmitTimeoutMs: number;
}

interface Host {
  readonly name: string;
  readonly listeners: Map<number, SimListener>;
  up: boolean;
  nextPort: number;
}

interface SimListener {
  readonly life: SimLife;
  readonly onConnection: (connection: Connection) => void;
}

interface Counters {
  bytesReceived: number;
  bytesSentFromMemory: number;
  bytesSentBySendfile: number;
  bytesSentByCopy: number;
}

export class SimNetwork {
  readonly world: SimWorld;
  readonly settings: SimNetworkSettings = { windowBytes: 512 * 1024, retransmitTimeoutMs: 20_000 };
  readonly metrics: NetworkMetrics & Counters = {
    bytesReceived: 0,
    bytesSentFromMemory: 0,
    bytesSentBySendfile: 0,
    bytesSentByCopy: 0,
  };
  readonly #defaults: Required<LinkSettings>;
  readonly #hosts = new Map<string, Host>();
  /** By source host, then by destination host. */
  readonly #links = new Map<string, Map<string, Link>>();
  readonly #ends = new Set<SimConnection>();
  readonly #interceptors = new Set<NetworkInterceptor>();
  #connectionCount = 0;

  constructor(world: SimWorld, defaults: LinkSettings = {}) {
    this.world = world;
    this.#defaults = { latencyMs: [0.05, 0.5], bytesPerMs: null, splitChance: 0.1, ...defaults };
  }

  /** Settings of both directions between two hosts. */
  link(a: string, b: string, settings: LinkSettings): void {
    for (const link of [this.linkBetween(a, b), this.linkBetween(b, a)]) {
      if (settings.latencyMs !== undefined) link.latencyMs = settings.latencyMs;
      if (settings.bytesPerMs !== undefined) link.bytesPerMs = settings.bytesPerMs;
      if (settings.splitChance !== undefined) link.splitChance = settings.splitChance;
    }
  }

  /** Packets from `a` to `b` are dropped, and unless `oneWay` those from `b` to `a`. */
  cut(a: string, b: string, options: { readonly oneWay?: boolean } = {}): void {
    this.linkBetween(a, b).cut = true;
    if (options.oneWay !== true) this.linkBetween(b, a).cut = true;
  }

  /** Cuts a host off from all others. */
  isolate(name: string): void {
    for (const other of this.#hosts.keys()) if (other !== name) this.cut(name, other);
  }

  /** Restores the default latency and bandwidth between two hosts. */
  reset(a: string, b: string): void {
    for (const link of [this.linkBetween(a, b), this.linkBetween(b, a)]) {
      link.latencyMs = this.#defaults.latencyMs;
      link.bytesPerMs = this.#defaults.bytesPerMs;
    }
  }

  heal(a: string, b: string): void {
    for (const link of [this.linkBetween(a, b), this.linkBetween(b, a)]) link.cut = false;
    this.#retransmit();
  }

  /** Heals every cut, and restores the default latency and bandwidth of every link. */
  healAll(): void {
    for (const links of this.#links.values()) {
      for (const link of links.values()) {
        link.cut = false;
        link.latencyMs = this.#defaults.latencyMs;
        link.bytesPerMs = this.#defaults.bytesPerMs;
      }
    }
    this.#retransmit();
  }

  /** Resets the connections between two hosts, losing data in flight. Returns their number. */
  break(a: string, b: string): number {
    let count = 0;
    for (const end of [...this.#ends]) {
      if (end.link.from !== a || end.link.to !== b) continue;
      end.breakBoth();
      count += 1;
    }
    return count;
  }

  /**
   * Calls `interceptor` for every connect and send. The last verdict other than `deliver` wins. Returns a function that
   * removes it.
   */
  intercept(interceptor: NetworkInterceptor): () => void {
    this.#interceptors.add(interceptor);
    return () => this.#interceptors.delete(interceptor);
  }

  // The remaining methods are for processes and connections.

  addHost(name: string): void {
    this.#hosts.set(name, { name, listeners: new Map(), up: true, nextPort: EPHEMERAL_PORT_MIN });
  }

  setHostUp(name: string, up: boolean): void {
    this.#hosts.get(name)!.up = up;
    if (up) this.#retransmit();
  }

  /** Whether a packet on this link arrives. */
  reaches(link: Link): boolean {
    return !link.cut && this.#hosts.get(link.to)?.up === true && this.#hosts.get(link.from)?.up === true;
  }

  linkBetween(from: string, to: string): Link {
    let links = this.#links.get(from);
    if (links === undefined) this.#links.set(from, (links = new Map()));
    let link = links.get(to);
    if (link === undefined) {
      const { latencyMs, bytesPerMs, splitChance } = this.#defaults;
      const random = this.world.random(`link:${from}>${to}`);
      link = { from, to, random, latencyMs, bytesPerMs, splitChance, cut: false, busyUntilMs: 0 };
      links.set(to, link);
    }
    return link;
  }

  /** Returns the delay of `bytes` sent over the link now. */
  delayOf(link: Link, bytes: number): number {
    const latencyMs = link.random.between(link.latencyMs[0], link.latencyMs[1]);
    if (link.bytesPerMs === null || bytes === 0) return latencyMs;
    link.busyUntilMs = Math.max(link.busyUntilMs, this.world.timeMs) + bytes / link.bytesPerMs;
    return link.busyUntilMs - this.world.timeMs + latencyMs;
  }

  verdict(event: NetworkEvent): NetworkVerdict {
    let verdict: NetworkVerdict = 'deliver';
    for (const interceptor of this.#interceptors) {
      const opinion = interceptor(event);
      if (opinion !== 'deliver') verdict = opinion;
    }
    return verdict;
  }

  get isIntercepted(): boolean {
    return this.#interceptors.size > 0;
  }

  forget(end: SimConnection): void {
    this.#ends.delete(end);
  }

  /** Called when a process dies. Peers get a reset after a crash, but nothing after a power loss. */
  lifeEnded(life: SimLife, how: 'crash' | 'power'): void {
    const host = this.#hosts.get(life.process.name)!;
    for (const [port, listener] of host.listeners) if (listener.life === life) host.listeners.delete(port);
    for (const end of [...this.#ends]) if (end.life === life) end.lifeEnded(how);
  }

  portOf(life: SimLife): Network {
    return {
      listen: (address, onConnection) => this.#listen(life, address, onConnection),
      connect: (address, timeoutMs) => this.#connect(life, address, timeoutMs),
    };
  }

  #listen(life: SimLife, address: Address, onConnection: (connection: Connection) => void): Promise<Listener> {
    if (!life.alive) return Promise.reject(new ProcessEnded(life.process.name));
    const host = this.#hosts.get(life.process.name)!;
    if (this.#resolve(life, address.host) !== host) {
      return Promise.reject(
        new NetworkError('EADDRNOTAVAIL', `listen ${address.host}: not an address of ${host.name}`),
      );
    }
    const port = address.port === 0 ? this.#freePort(host) : address.port;
    if (host.listeners.has(port)) {
      return Promise.reject(new NetworkError('EADDRINUSE', `listen ${address.host}:${port}: the port is in use`));
    }
    const listener: SimListener = { life, onConnection };
    host.listeners.set(port, listener);
    const close = () => {
      if (host.listeners.get(port) === listener) host.listeners.delete(port);
      return Promise.resolve();
    };
    return Promise.resolve({ address: { host: address.host, port }, close });
  }

  #connect(life: SimLife, address: Address, timeoutMs: number): Promise<Connection> {
    const world = this.world;
    const from = life.process.name;
    return new Promise((resolve, reject) => {
      if (!life.alive) throw new ProcessEnded(from);
      const target = this.#resolve(life, address.host);
      const where = `connect ${address.host}:${address.port}`;
      let settled = false;
      const settle = (action: () => void) => {
        if (settled) return;
        settled = true;
        world.cancel(timer);
        action();
      };
      const fail = (code: string, text: string) =>
        world.schedule(0, life, EVENT_NETWORK, () => settle(() => reject(new NetworkError(code, `${where}: ${text}`))));
      const timer = world.schedule(timeoutMs, life, EVENT_NETWORK, () =>
        settle(() => reject(new NetworkError('ETIMEDOUT', `${where}: no answer in ${timeoutMs} ms`))),
      );
      if (target === null) {
        fail('ENOTFOUND', 'no such host');
        return;
      }
      const there = this.linkBetween(from, target.name);
      const back = this.linkBetween(target.name, from);
      /** Crosses the link, retrying while it is cut. */
      const travel = (link: Link, extraMs: number, arrive: () => void) => {
        world.schedule(this.delayOf(link, 0) + extraMs, null, EVENT_NETWORK, () => {
          if (settled || !life.alive) return;
          if (this.reaches(link)) arrive();
          else travel(link, CONNECT_RETRY_MS, arrive);
        });
      };
      const verdict = this.verdict({
        kind: 'connect',
        from,
        to: target.name,
        timeMs: world.timeMs,
        connectionId: 0,
        side: 'client',
        sequence: 0,
        bytes: 0,
        data: () => Buffer.alloc(0),
      });
      if (verdict === 'drop-connection-before' || verdict === 'drop-connection-after') {
        travel(there, 0, () => fail('ECONNRESET', 'reset by the peer'));
        return;
      }
      travel(there, typeof verdict === 'object' ? verdict.delayMs : 0, () => {
        const listener = target.listeners.get(address.port);
        if (listener === undefined) {
          travel(back, 0, () => fail('ECONNREFUSED', 'nobody listens'));
          return;
        }
        const client = this.#pair(life, listener, address.port);
        travel(back, 0, () => {
          world.schedule(0, life, EVENT_NETWORK, () => {
            if (settled) client.destroy();
            else settle(() => resolve(client));
          });
        });
      });
    });
  }

  /** Creates both ends. The server accepts its end in an event of its own process. */
  #pair(clientLife: SimLife, listener: SimListener, serverPort: number): SimConnection {
    this.#connectionCount += 1;
    const id = this.#connectionCount;
    const clientHost = this.#hosts.get(clientLife.process.name)!;
    const clientAddress = { host: clientHost.name, port: this.#freePort(clientHost) };
    const serverAddress = { host: listener.life.process.name, port: serverPort };
    const client = new SimConnection(this, clientLife, id, 'client', clientAddress, serverAddress);
    const server = new SimConnection(this, listener.life, id, 'server', serverAddress, clientAddress);
    client.peer = server;
    server.peer = client;
    this.#ends.add(client);
    this.#ends.add(server);
    this.world.schedule(0, listener.life, EVENT_NETWORK, () => listener.onConnection(server));
    return client;
  }

  #retransmit(): void {
    for (const end of this.#ends) end.retransmit();
  }

  #resolve(life: SimLife, name: string): Host | null {
    const own = ['localhost', '127.0.0.1', '::1', '0.0.0.0', '::', ''].includes(name);
    return this.#hosts.get(own ? life.process.name : name) ?? null;
  }

  #freePort(host: Host): number {
    const port = host.nextPort;
    host.nextPort = port >= 65_535 ? EPHEMERAL_PORT_MIN : port + 1;
    return host.listeners.has(port) ? this.#freePort(host) : port;
  }
}
