import type { Address } from '../ports/network.ts';
import { numberedName } from '../protocol/numbered-name.ts';
import { Link, type LinkOptions, type LinkPorts } from '../rpc/link.ts';
import { canonicalBootstrap } from './canonical-bootstrap.ts';
import { addressOf, type CommonConfig } from './client-config.ts';
import { securityOf } from './client-security.ts';

/** The clock, random source and network that a client uses. `realPorts()` returns those of the current process. */
export type ClientPorts = LinkPorts;

export interface BrokerAddress extends Address {
  readonly nodeId: number;
}

/**
 * The client's connections, by broker ID. Bootstrap addresses are used while no broker is known or reachable.
 *
 * With metadata.recovery.strategy=rebootstrap (KIP-899), once all known brokers are down, other bootstrap addresses are
 * tried first, because the cluster may have moved. `rebootstrap` drops the known brokers immediately (KIP-1102).
 *
 * A channel is a separate connection to the same broker. A broker handles one request at a time per connection, so
 * heartbeats must not share one with a long poll.
 */
export class Connections {
  private readonly ports: ClientPorts;
  private readonly bootstrapPorts: ClientPorts;
  private readonly options: LinkOptions;
  private readonly bootstrap: Map<string, Link>;
  private readonly recovers: boolean;
  private readonly links = new Map<string, Link>();
  private brokers = new Map<number, BrokerAddress>();
  private closed = false;

  constructor(ports: ClientPorts, config: CommonConfig, inFlightMax = 100) {
    const { network, login } = securityOf(config, ports);
    this.ports = network === ports.network ? ports : { ...ports, network };
    // Simulated hosts have no aliases.
    const environment = config['client.dns.lookup'] === 'use_all_dns_ips' ? undefined : ports.environment;
    this.bootstrapPorts =
      environment === undefined ? this.ports : { ...ports, network: canonicalBootstrap(network, environment) };
    this.options = {
      login,
      clientId: config['client.id'],
      inFlightMax,
      requestTimeoutMs: config['request.timeout.ms'],
      reconnectBackoffMs: config['reconnect.backoff.ms'],
      reconnectBackoffMsMax: config['reconnect.backoff.max.ms'],
      setupTimeoutMs: config['socket.connection.setup.timeout.ms'],
      setupTimeoutMsMax: config['socket.connection.setup.timeout.max.ms'],
      idleMsMax: config['connections.max.idle.ms'],
    };
    this.recovers = config['metadata.recovery.strategy'] === 'rebootstrap';
    this.bootstrap = new Map(config['bootstrap.servers'].map((server) => [server, this.bootstrapLink(server)]));
  }

  /** Replaces the known brokers, and closes the links to those that were removed or changed address. */
  updateBrokers(brokers: readonly BrokerAddress[]): void {
    if (this.closed || brokers.length === 0) return;
    this.brokers = new Map(brokers.map((broker) => [broker.nodeId, broker]));
    this.dropMoved();
    for (const [server, link] of this.bootstrap) {
      if (link.openCount > 0 || link.ready === null) continue;
      link.close();
      this.bootstrap.set(server, this.bootstrapLink(server));
    }
  }

  /** Adds brokers that a response named along with a new leader, ahead of the next metadata update. */
  addBrokers(brokers: readonly BrokerAddress[]): void {
    if (this.closed) return;
    for (const broker of brokers) this.brokers.set(broker.nodeId, broker);
    this.dropMoved();
  }

  private dropMoved(): void {
    for (const [key, link] of this.links) {
      const broker = this.brokers.get(Number(key.split(':')[0]));
      if (broker === undefined) {
        if (link.openCount > 0) continue;
      } else if (broker.host === link.address.host && broker.port === link.address.port) continue;
      link.close();
      this.links.delete(key);
    }
  }

  /** Returns the link to a broker, or null if the broker is unknown. */
  link(nodeId: number, channel = 'main'): Link | null {
    const key = numberedName(channel, nodeId);
    const existing = this.links.get(key);
    if (existing !== undefined) return existing;
    const broker = this.brokers.get(nodeId);
    if (broker === undefined || this.closed) return null;
    const link = this.make({ host: broker.host, port: broker.port });
    this.links.set(key, link);
    return link;
  }

  /** Returns the link to a broker whose address came in a response, such as a coordinator. */
  linkTo(broker: BrokerAddress, channel: string): Link {
    const key = numberedName(channel, broker.nodeId);
    const existing = this.links.get(key);
    if (existing !== undefined) {
      if (existing.address.host === broker.host && existing.address.port === broker.port) return existing;
      existing.close();
    }
    const link = this.make({ host: broker.host, port: broker.port });
    this.links.set(key, link);
    return link;
  }

  /**
   * Picks a broker: the least busy connected one, else a random one that is not backing off, else the one whose backoff
   * ends first. Ties are broken randomly, because a broker that is cut off from its cluster returns stale metadata.
   */
  any(): Link {
    const known = [...this.brokers.keys()].map((nodeId) => this.link(nodeId)).filter((link) => link !== null);
    const usable = known.filter(isUsable);
    const elsewhere = this.elsewhere(known);
    const others = this.recovers || known.length === 0 ? this.bootstrap.values() : [];
    const candidates = elsewhere.length > 0 ? elsewhere : usable.length > 0 ? usable : [...known, ...others];
    const ready = candidates.filter((link) => link.ready !== null);
    if (ready.length > 0) {
      const openCount = Math.min(...ready.map((link) => link.openCount));
      return this.oneOf(ready.filter((link) => link.openCount === openCount));
    }
    const now = candidates.filter((link) => link.backoffLeftMs === 0);
    if (now.length > 0) return now[this.ports.random.integer(now.length)]!;
    return candidates.reduce((a, b) => (b.backoffLeftMs < a.backoffLeftMs ? b : a));
  }

  /** If every known broker is down, returns the bootstrap links with other addresses. */
  private elsewhere(known: readonly Link[]): readonly Link[] {
    if (!this.recovers || known.length === 0 || !known.every((link) => link.isDown)) return [];
    const textOf = ({ address }: Link) => `${address.host}:${address.port}`;
    const tried = new Set(known.map(textOf));
    return [...this.bootstrap.values()].filter((link) => isUsable(link) && !tried.has(textOf(link)));
  }

  /** Drops all known brokers. Requests in flight fail, and the next request goes to a bootstrap address. */
  rebootstrap(): void {
    if (this.closed || !this.recovers) return;
    for (const link of this.links.values()) link.close();
    this.links.clear();
    this.brokers.clear();
    for (const [server, link] of this.bootstrap) {
      link.close();
      this.bootstrap.set(server, this.bootstrapLink(server));
    }
  }

  private oneOf(links: readonly Link[]): Link {
    return links.length === 1 ? links[0]! : links[this.ports.random.integer(links.length)]!;
  }

  nodeIds(): readonly number[] {
    return [...this.brokers.keys()];
  }

  close(): void {
    this.closed = true;
    for (const link of this.links.values()) link.close();
    for (const link of this.bootstrap.values()) link.close();
  }

  private bootstrapLink(server: string): Link {
    return new Link(this.bootstrapPorts, addressOf(server), this.options);
  }

  private make(address: Address): Link {
    return new Link(this.ports, address, this.options);
  }
}

function isUsable(link: Link): boolean {
  return link.ready !== null || link.backoffLeftMs === 0;
}
