/** What exists in the namespace of one rig: the check's listeners, the allowed addresses, and a way to the service. */
import type { Socket as TcpSocket } from 'node:net';
import { resolve } from 'node:path';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { isLoopbackHost } from '../discovery/addresses.ts';
import { listeningPorts } from '../discovery/connections.ts';
import { HERE, type Listener, NETWORK, type Network, networkOn, type Site, type Socket, splice } from '../network.ts';
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import { allowedIn, allowedSockets } from './allowed.ts';
import type { Recipe } from './availability.ts';
import { Namespace } from './namespace.ts';
import { OWN_ADDRESSES } from './routes.ts';
import { reachableSockets } from './unix-sockets.ts';

const CONNECTIONS_MAX = 1000;

export class Isolation {
  /** Its listeners have the same port inside and outside. It connects outside. */
  readonly network: Network;
  /** Its listeners are only inside, where the user's own servers do not have the port. */
  readonly inside: Network;
  /** The allowed addresses to which a connection was relayed. */
  readonly reached = new Set<string>();
  readonly hidesSockets: boolean;
  /** The hidden Unix sockets to which the service tried to connect. `close` sets it. */
  blockedSockets: readonly string[] = [];
  readonly #namespace: Namespace;
  /** Those on loopback that mqlab has served. A refusal there is not due to the isolation. */
  readonly #served = new Set<number>();
  /** The same for those that belong to the service. */
  readonly #ofService = new Set<number>();
  readonly #relays = new Map<string, Listener>();
  readonly #published = new Map<number, Promise<Listener | undefined>>();
  readonly #sockets = new Set<Socket>();

  private constructor(namespace: Namespace, hidesSockets: boolean) {
    const site: Site = (server, address) => {
      if (isLoopbackHost(address.host)) this.#served.add(address.port);
      return namespace.listen(server, address);
    };
    this.#namespace = namespace;
    this.hidesSockets = hidesSockets;
    this.network = networkOn(HERE, site);
    this.inside = networkOn(site);
  }

  /** @throws CheckSetupError */
  static async open(recipe: Recipe, options: Pick<ServiceCheck, 'allow' | 'cwd'>): Promise<Isolation> {
    const isolation = new Isolation(await Namespace.open(recipe), recipe.hidesSockets);
    try {
      for (const address of allowedIn(options)) await isolation.#allow(address);
      const sockets = recipe.hidesSockets ? reachableSockets(allowedSockets(options), options.cwd ?? '.') : [];
      if (sockets.length > 0)
        await isolation.#namespace.call('hide', sockets).catch(({ message }: Error) => {
          throw new CheckSetupError(
            `Cannot hide a Unix socket from the service. --allow PATH leaves it open. ${message}`,
          );
        });
    } catch (error) {
      await isolation.close();
      throw error;
    }
    return isolation;
  }

  /** A process in the namespace. */
  get pid(): number {
    return this.#namespace.pid;
  }

  enter(command: string | readonly string[], cwd = '/'): string[] {
    return this.#namespace.enter(command, resolve(cwd));
  }

  /** The service gets this port to listen on. */
  assign(port: number): number {
    this.#ofService.add(port);
    return port;
  }

  isListening(port: number): Promise<boolean> {
    return this.#namespace.call('connect', port).catch(() => false);
  }

  /** Lets a command outside reach the ports on which the service now listens, unless another program has them there. */
  async publishPorts(): Promise<void> {
    const ports = listeningPorts(this.pid).filter((port) => !this.#served.has(port));
    for (const port of this.#published.keys()) if (!ports.includes(port)) void this.#withdraw(port);
    for (const port of ports.filter((each) => !this.#published.has(each))) {
      const relay = (client: Socket): void =>
        void this.#namespace.call('connect', port, client as TcpSocket).catch(() => client.destroy());
      const listening = NETWORK.listen(relay, { port, pauseOnConnect: true });
      this.#published.set(
        port,
        listening.catch(() => undefined),
      );
    }
    await Promise.all(this.#published.values());
  }

  /** Returns the addresses to which a connection was blocked, if mqlab could see them. */
  async close(): Promise<Address[] | undefined> {
    const refused = await this.#namespace.call('refused', null).catch(() => null);
    this.blockedSockets = await this.#namespace.call('triedSockets', null).catch(() => []);
    await Promise.all([...this.#published.keys()].map((port) => this.#withdraw(port)));
    for (const relay of this.#relays.values()) relay.close();
    for (const socket of this.#sockets) socket.destroy();
    await this.#namespace.close();
    const isOwn = (port: number): boolean => this.#served.has(port) || this.#ofService.has(port);
    return refused?.filter(({ host, port }) => !(OWN_ADDRESSES.includes(host) && isOwn(port)));
  }

  async #withdraw(port: number): Promise<void> {
    const listening = this.#published.get(port);
    this.#published.delete(port);
    (await listening)?.close();
  }

  /** The relay reads nothing, so TLS works from end to end. */
  async #allow(address: Address): Promise<void> {
    const { port } = address;
    const relay = (client: Socket): void => {
      this.reached.add(addressText(address));
      splice(client, NETWORK.connect(address), this.#sockets);
    };
    const hosts = await this.#namespace.call('addressesOf', address.host);
    const keyOf = (host: string): string => addressText({ host, port });
    let problem = '';
    for (const host of hosts) {
      if (this.#relays.has(keyOf(host))) continue;
      await this.inside.listen(relay, { host, port, allowHalfOpen: true, connectionsMax: CONNECTIONS_MAX }).then(
        (listener) => this.#relays.set(keyOf(host), listener),
        ({ message }: Error) => (problem = message),
      );
    }
    // One is enough, because the machine may have no IPv6.
    if (!hosts.some((host) => this.#relays.has(keyOf(host))))
      throw new CheckSetupError(`--allow ${addressText(address)}: cannot serve it in the namespace (${problem}).`);
  }
}
