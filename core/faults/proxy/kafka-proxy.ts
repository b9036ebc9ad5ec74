/**
 * A proxy that applies fault rules in front of any Kafka cluster.
 *
 *     client ──▶ bootstrap listener ──▶ any broker that accepts the connection
 *     client ──▶ listener of broker N ──▶ broker N
 *
 * Invariants:
 * - Responses advertise only the proxy's listeners, so no client connects past it.
 * - Each client connection has one broker connection, and they close together.
 * - The listeners are plaintext and bound to loopback. TLS and SASL apply between the proxy and the cluster.
 * - With credentials for the cluster, the listeners serve only the user who started the proxy.
 */
import { addressText } from '../../ports/address.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Address, Connection, Listener, Network } from '../../ports/network.ts';
import { Metadata } from '../../protocol/messages/03-metadata.ts';
import { RpcClient } from '../../rpc/rpc-client.ts';
import type { SaslLogin } from '../../security/sasl-login.ts';
import { messageOf } from '../../support/errors.ts';
import { FaultEngine } from '../fault-engine.ts';
import { type LinkDirection, Links } from '../link/links.ts';
import { BrokerRoutes, PROXY_HOST, type Route } from './broker-routes.ts';
import { ProxySession } from './proxy-session.ts';
import { ResponseRewriter } from './response-rewriter.ts';
import type { Translator } from './translator.ts';

const CONNECTIONS_MAX = 10_000;
const CONNECT_MS_MAX = 5000;
/** The node id of a bootstrap server that is not a known broker. */
const UNKNOWN_NODE = -1;

export interface KafkaProxyOptions {
  /** For the listeners. */
  readonly ports: { readonly clock: Clock; readonly network: Network };
  /** For connections to the cluster, with its TLS and SASL settings. Default: `ports`. */
  readonly clusterPorts?: KafkaProxyOptions['ports'] & {
    readonly login?: SaslLogin | undefined;
    readonly hasCredentials?: boolean;
  };
  readonly bootstrap: readonly Address[];
  /** The port of the bootstrap listener. Default: a free port. The listeners of the brokers always use free ports. */
  readonly port?: number | undefined;
  /** Default: a new engine without a request log. */
  readonly engine?: FaultEngine | undefined;
  readonly translator?: Translator;
  /** Receives the reason when the proxy closes a connection because of an error. */
  readonly onLog?: (message: string) => void;
}

interface ProxiedBroker {
  readonly nodeId: number;
  /** The address that the broker advertises. */
  readonly upstream: Address;
  /** The address that clients of the proxy see. */
  readonly address: Address;
  /** Whether the latest Metadata response listed the broker. */
  readonly isLive: boolean;
  readonly isCut: boolean;
}

type Destination = Pick<Route, 'nodeId' | 'upstream'>;

export class KafkaProxy {
  readonly engine: FaultEngine;
  /** Byte-level faults between the clients and the brokers, by node id. */
  readonly links: Links;
  readonly hasCredentials: boolean;
  private readonly network: Pick<Network, 'listen'>;
  private readonly options: KafkaProxyOptions;
  private readonly clusterPorts: NonNullable<KafkaProxyOptions['clusterPorts']>;
  private readonly routes: BrokerRoutes;
  private readonly rewriter: ResponseRewriter;
  private readonly sessions = new Set<ProxySession>();
  private listener: Listener | null = null;
  private nextSessionId = 0;
  private isClosed = false;

  /** Opens no listener. Use `start`, or `addressFor` if the brokers are known. */
  constructor(options: KafkaProxyOptions) {
    const { ports } = options;
    this.options = options;
    this.clusterPorts = options.clusterPorts ?? ports;
    this.engine = options.engine ?? new FaultEngine(ports.clock);
    this.links = new Links(ports.clock);
    this.hasCredentials = this.clusterPorts.hasCredentials === true || this.clusterPorts.login !== undefined;
    const { listenForOwnUser } = ports.network;
    if (!this.hasCredentials) this.network = ports.network;
    else if (listenForOwnUser !== undefined) this.network = { listen: listenForOwnUser };
    else throw new Error('A proxy with credentials needs a network that can reject other users');
    this.routes = new BrokerRoutes(this.network, (connection, route) => this.accept(connection, [route]));
    this.rewriter = new ResponseRewriter(this.routes, options.translator);
  }

  /**
   * Discovers the brokers and opens the listeners.
   *
   * @throws RpcError if no bootstrap server responds or authentication fails, and NetworkError if the port is in use.
   * @example
   * const proxy = await KafkaProxy.start({ ports: realPorts(), bootstrap: [{ host: 'localhost', port: 9092 }] });
   * proxy.engine.add({ api: 'Produce', action: 'drop-response' });
   */
  static async start(options: KafkaProxyOptions): Promise<KafkaProxy> {
    const proxy = new KafkaProxy(options);
    try {
      await proxy.refresh();
      proxy.listener = await proxy.network.listen({ host: PROXY_HOST, port: options.port ?? 0 }, (connection) =>
        proxy.accept(connection, proxy.anyBroker()),
      );
    } catch (error) {
      await proxy.close();
      throw error;
    }
    return proxy;
  }

  /** The address for `bootstrap.servers`. */
  get address(): Address {
    if (this.listener === null) throw new Error('The proxy has no bootstrap listener');
    return this.listener.address;
  }

  /** Every broker that a response has named so far, ordered by node id. */
  brokers(): ProxiedBroker[] {
    return this.routes
      .all()
      .flatMap(({ address, ...route }) =>
        address === null ? [] : { ...route, address, isCut: this.links.isCut(route.nodeId) },
      );
  }

  /** Requests the list of brokers from the cluster. The responses to clients keep it current as well. */
  async refresh(): Promise<void> {
    const metadata = await this.firstOf(this.anyBroker(), async ({ upstream }) => {
      const settings = { clientId: 'mqlab-proxy', connectTimeoutMs: CONNECT_MS_MAX, requestTimeoutMs: CONNECT_MS_MAX };
      const client = await RpcClient.connect(this.clusterPorts, upstream, settings);
      return client.send(Metadata, { topics: [] }).finally(() => client.close());
    });
    await this.rewriter.replaceAddresses(Metadata, metadata);
  }

  /** The proxy's address for a broker. Opens its listener if necessary. */
  async addressFor(nodeId: number, upstream: Address): Promise<Address> {
    return this.routes.addressFor(nodeId, upstream);
  }

  /** Blocks all traffic between the clients and a broker. Connections stay open. Throws for an unknown node id. */
  cut(nodeId: number, direction: LinkDirection = 'both'): void {
    this.links.cut(direction, this.known(nodeId));
  }

  /** Ends the cut of one broker, or of all. The data that was blocked is then delivered. */
  heal(nodeId?: number): void {
    this.links.heal(nodeId === undefined ? null : this.known(nodeId));
  }

  /** Closes the listeners and all connections. No request is forwarded afterward. */
  async close(): Promise<void> {
    this.isClosed = true;
    for (const session of [...this.sessions]) session.abort();
    await Promise.all([this.listener?.close(), this.routes.close()]);
  }

  private known(nodeId: number): number {
    const ids = this.routes.all().map((route) => route.nodeId);
    if (!ids.includes(nodeId)) throw new RangeError(`Unknown broker ${nodeId}; the brokers are ${ids.join(', ')}`);
    return nodeId;
  }

  /** The destinations to try for a bootstrap connection, best first. */
  private anyBroker(): Destination[] {
    const rank = ({ nodeId, isLive }: Route): number => (this.links.isCut(nodeId) ? 2 : 0) + (isLive ? 0 : 1);
    const known = this.routes.all().sort((a, b) => rank(a) - rank(b));
    return [...known, ...this.options.bootstrap.map((upstream) => ({ nodeId: UNKNOWN_NODE, upstream }))];
  }

  /** Returns the first result, or throws the first error if all destinations fail. */
  private async firstOf<T>(destinations: readonly Destination[], attempt: (to: Destination) => Promise<T>): Promise<T> {
    let failure: unknown;
    for (const destination of destinations) {
      try {
        return await attempt(destination);
      } catch (error) {
        failure ??= error;
        if (this.isClosed) break;
      }
    }
    throw failure ?? new Error('The proxy needs at least one bootstrap server');
  }

  private accept(connection: Connection, destinations: readonly Destination[]): void {
    const { translator, onLog } = this.options;
    const log = (reason: string): void => onLog?.(`${addressText(connection.remote)}: closed: ${reason}`);
    if (this.isClosed || this.links.isKilled) return connection.destroy();
    if (this.sessions.size >= CONNECTIONS_MAX) {
      log(`the proxy already has ${CONNECTIONS_MAX} connections`);
      return connection.destroy();
    }
    const client = this.links.attach(connection, 'app');
    const session: ProxySession = new ProxySession(client, {
      clusterPorts: this.clusterPorts,
      faults: this.engine,
      rewriter: this.rewriter,
      translator,
      id: this.nextSessionId++,
      connect: () =>
        this.firstOf(destinations, async ({ nodeId, upstream }) => {
          const toBroker = await this.clusterPorts.network.connect(upstream, CONNECT_MS_MAX);
          this.links.assign(client, nodeId);
          return { connection: toBroker, nodeId };
        }),
      onError: (error) => log(messageOf(error)),
      onClosed: () => this.sessions.delete(session),
    });
    this.sessions.add(session);
  }
}
