/**
 * The brokers that the proxy knows, each with a listener on loopback.
 *
 * Invariant: a node id keeps its listener until the proxy closes. Clients therefore keep a valid address while a broker
 * is down, or after it has moved to another host or port.
 */
import type { Address, Connection, Listener, Network } from '../../ports/network.ts';

export const PROXY_HOST = '127.0.0.1';
const BROKERS_MAX = 1000;

export interface Route {
  readonly nodeId: number;
  /** The address that the broker advertises. */
  upstream: Address;
  /** The proxy's listener. Null while it opens. */
  address: Address | null;
  /** Whether the latest Metadata response listed the broker. */
  isLive: boolean;
}

export class BrokerRoutes {
  private readonly network: Pick<Network, 'listen'>;
  private readonly accept: (connection: Connection, route: Route) => void;
  private readonly routes = new Map<number, { readonly route: Route; readonly listener: Promise<Listener> }>();
  private isClosed = false;

  constructor(network: Pick<Network, 'listen'>, accept: (connection: Connection, route: Route) => void) {
    this.network = network;
    this.accept = accept;
  }

  /** Ordered by node id. */
  all(): Route[] {
    return [...this.routes.values()].map(({ route }) => route).sort((a, b) => a.nodeId - b.nodeId);
  }

  /** Records where a broker is, and returns the proxy's address for it. That is a promise while the listener opens. */
  addressFor(nodeId: number, upstream: Address): Address | Promise<Address> {
    const { route, listener } = this.routes.get(nodeId) ?? this.open(nodeId, upstream);
    route.upstream = upstream;
    return route.address ?? listener.then(({ address }) => address);
  }

  setLive(nodeIds: readonly number[]): void {
    for (const { route } of this.routes.values()) route.isLive = nodeIds.includes(route.nodeId);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.allSettled([...this.routes.values()].map(async ({ listener }) => (await listener).close()));
  }

  private open(nodeId: number, upstream: Address) {
    if (this.isClosed) throw new Error('The proxy is closed');
    if (this.routes.size >= BROKERS_MAX) throw new Error(`The proxy supports at most ${BROKERS_MAX} brokers`);
    const route: Route = { nodeId, upstream, address: null, isLive: true };
    const listener = this.network.listen({ host: PROXY_HOST, port: 0 }, (connection) => this.accept(connection, route));
    listener.then(
      ({ address }) => {
        route.address = address;
      },
      () => this.routes.delete(nodeId),
    );
    this.routes.set(nodeId, { route, listener });
    return { route, listener };
  }
}
