/**
 * The link between an application process and an external cluster. Each broker address is reached through a TCP proxy
 * that belongs to this process, so faults affect only its connections.
 *
 * The proxy is inserted in the network port, so the advertised addresses do not change. This works only for the mqlab
 * client, because third-party clients open their own sockets. Active faults also apply to proxies that are opened
 * later.
 */
import type { Address, Connection, Network } from '@mqlab/core/ports/network.ts';
import { NetworkError } from '@mqlab/core/ports/network.ts';
import { TcpProxy } from './tcp-proxy.ts';

export type LinkDirection = 'both' | 'to-broker' | 'to-app';

export class AppLink {
  readonly network: Network;
  readonly #proxies = new Map<string, Promise<TcpProxy>>();
  readonly #opened = new Map<string, TcpProxy>();
  /** By address. `null` means all addresses. */
  readonly #cuts = new Map<string | null, LinkDirection>();
  readonly #isEncrypted: boolean;
  #losesAnswer = false;
  #isDead = false;

  constructor(network: Network) {
    this.#isEncrypted = network.isEncrypted === true;
    this.network = {
      listen: (address, onConnection) => network.listen(address, onConnection),
      connect: (address, timeoutMs) => this.#connect(network, address, timeoutMs),
    };
  }

  cut(direction: LinkDirection, address?: Address): void {
    const key = address === undefined ? null : keyOf(address);
    this.#cuts.set(key, direction);
    for (const proxy of this.#proxiesOf(key)) proxy.cut(direction);
  }

  heal(address?: Address): void {
    const key = address === undefined ? null : keyOf(address);
    if (key === null) {
      this.#cuts.clear();
      this.#losesAnswer = false;
    } else this.#cuts.delete(key);
    for (const proxy of this.#proxiesOf(key)) proxy.heal();
  }

  /** Drops the next response from any broker. The other responses arrive. */
  loseNextAnswer(): void {
    this.#losesAnswer = true;
    for (const proxy of this.#opened.values()) this.#loseAnswerOf(proxy);
  }

  breakAll(): void {
    for (const proxy of this.#opened.values()) proxy.breakAll();
  }

  /** Closes all connections and rejects new ones. */
  kill(): void {
    this.#isDead = true;
    for (const proxy of this.#opened.values()) proxy.kill();
  }

  async close(): Promise<void> {
    this.kill();
    const proxies = await Promise.all(this.#proxies.values());
    await Promise.all(proxies.map((proxy) => proxy.close()));
  }

  async #connect(network: Network, address: Address, timeoutMs: number): Promise<Connection> {
    const proxy = await this.#proxyTo(address);
    if (this.#isDead) throw new NetworkError('ECONNREFUSED', 'the application process is gone');
    const connection = await network.connect(
      { host: '127.0.0.1', port: proxy.port, certifiedHost: address.host },
      timeoutMs,
    );
    return this.#isEncrypted ? this.#losing(connection) : connection;
  }

  /** Drops responses at the client's end, if a proxy cannot distinguish them from a handshake. */
  #losing(connection: Connection): Connection {
    const start = connection.start.bind(connection);
    connection.start = (receiver) =>
      start({
        onDrain: () => receiver.onDrain?.(),
        onClose: (error) => receiver.onClose(error),
        onData: (chunk) => {
          if (!this.#losesAnswer) return receiver.onData(chunk);
          this.#losesAnswer = false;
          connection.destroy();
        },
      });
    return connection;
  }

  #proxyTo(address: Address): Promise<TcpProxy> {
    const key = keyOf(address);
    const known = this.#proxies.get(key);
    if (known !== undefined) return known;
    const opening = TcpProxy.open(address).then((proxy) => {
      this.#opened.set(key, proxy);
      for (const cut of [this.#cuts.get(null), this.#cuts.get(key)]) if (cut !== undefined) proxy.cut(cut);
      if (this.#losesAnswer) this.#loseAnswerOf(proxy);
      if (this.#isDead) proxy.kill();
      return proxy;
    });
    this.#proxies.set(key, opening);
    return opening;
  }

  #loseAnswerOf(proxy: TcpProxy): void {
    if (this.#isEncrypted) return;
    proxy.dropNextResponse(() => {
      this.#losesAnswer = false;
      for (const other of this.#opened.values()) if (other !== proxy) other.keepNextResponse();
    });
  }

  #proxiesOf(key: string | null): readonly TcpProxy[] {
    if (key === null) return [...this.#opened.values()];
    const proxy = this.#opened.get(key);
    return proxy === undefined ? [] : [proxy];
  }
}

function keyOf({ host, port }: Address): string {
  return `${host}:${port}`;
}
