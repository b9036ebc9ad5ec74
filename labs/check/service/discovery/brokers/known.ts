/** Where brokers are: at the address that the check was given, in Compose's containers, and on the standard ports. */
import type { Address } from '@mqlab/core/ports/network.ts';
import { type BrokerName, KAFKA, namesRabbitmq, RABBITMQ } from '../../broker-terms.ts';
import type { ServiceCheck } from '../../options.ts';
import { isLoopbackHost } from '../addresses.ts';
import type { Project } from '../compose/project.ts';
import { brokerIn } from '../compose/roles.ts';

export const DEFAULT_PORTS: Readonly<Record<BrokerName, number>> = { [KAFKA]: 9092, [RABBITMQ]: 5672 };
const STANDARD_PORTS = new Map<number, BrokerName>([
  [9092, KAFKA],
  [5671, RABBITMQ],
  [5672, RABBITMQ],
]);
/** Further listeners of common setups. Other programs use these ports too. */
const CUSTOMARY_PORTS = new Map<number, BrokerName>([
  ...[9093, 9094, 9096, 9098, 19092, 19093, 29092, 29093].map((port) => [port, KAFKA] as const),
  ...[5551, 5552, 5673].map((port) => [port, RABBITMQ] as const),
]);
const MANAGEMENT_PORTS = [15671, 15672];
/** The ports of a broker's container for REST, metrics and JMX. */
const SIDE_PORT = /^(8\d{3}|18\d{3}|156\d\d|9644|9101|999\d)$/;
/** A lower port, such as 443, is shared by many hosts. */
const DISTINCT_PORT_MIN = 1024;

export type BrokerOptions = Pick<ServiceCheck, 'broker' | 'bootstrapServer' | 'port' | 'dependencyPorts'>;

interface Listener extends Address {
  readonly broker: BrokerName;
  readonly isSidePort?: boolean;
}

export class KnownBrokers {
  /** The broker of the check. */
  readonly own: BrokerName;
  /** The check serves a hard-coded port of its broker. */
  readonly hasFixedPort: boolean;
  readonly #served: readonly (number | undefined)[];
  readonly #given: Listener[];
  readonly #published: Listener[] = [];
  /** By host name. Undefined if the container is not a broker. */
  readonly #containers = new Map<string, BrokerName | undefined>();
  readonly #otherPorts = new Set<number>();

  constructor(options: BrokerOptions, projects: readonly Project[]) {
    this.own = namesRabbitmq(options.broker) ? RABBITMQ : KAFKA;
    this.hasFixedPort = options.port !== undefined;
    this.#served = [options.port, ...Object.values(options.dependencyPorts ?? {})];
    this.#given = givenIn(options);
    for (const service of projects.flatMap(({ services, inactive }) => [...services, ...inactive])) {
      const broker = brokerIn(service);
      for (const name of service.hostNames().filter((each) => !isLoopbackHost(each)))
        this.#containers.set(name.toLowerCase(), this.container(name) ?? broker);
      for (const { target, published } of service.ports().ports) {
        if (published === undefined) continue;
        if (broker === undefined) this.#otherPorts.add(published.port);
        else this.#published.push({ ...published, broker, isSidePort: SIDE_PORT.test(String(target)) });
      }
    }
  }

  /** Adds an address whose scheme has shown a broker, because another setting may have it without one. */
  learn(broker: BrokerName, address: Address): void {
    if (this.#exactly(address) === undefined) this.#published.push({ ...address, broker });
  }

  /** Whether one of mqlab's proxies listens there. */
  isServed({ host, port }: Address): boolean {
    return this.#served.includes(port) && /^(localhost|127\.0\.0\.1)$/i.test(host);
  }

  container(host: string): BrokerName | undefined {
    return this.#containers.get(host.toLowerCase());
  }

  /** The broker on a host that is given without a port. */
  onHost(host: string): BrokerName | undefined {
    if (isLocalHost(host)) return undefined;
    return this.container(host) ?? this.#given.find((each) => each.host.toLowerCase() === host.toLowerCase())?.broker;
  }

  /** A host has many names, so a broker's port counts under any of them. */
  onPort(port: number): BrokerName | undefined {
    const listener = [...this.#given, ...this.#published].find((each) => each.port === port && !each.isSidePort);
    return (port >= DISTINCT_PORT_MIN ? listener?.broker : undefined) ?? STANDARD_PORTS.get(port);
  }

  /** @param isVouchedFor The user has named it as a dependency, which outweighs a port that is only customary. */
  at(address: Address, isVouchedFor = false): BrokerName | undefined {
    const { host, port } = address;
    const isOther = isVouchedFor || this.#containers.has(host.toLowerCase()) || this.#otherPorts.has(port);
    return this.#exactly(address) ?? this.onPort(port) ?? (isOther ? undefined : CUSTOMARY_PORTS.get(port));
  }

  /** The broker whose HTTP API is there. */
  apiAt(address: Address): BrokerName | undefined {
    return this.#exactly(address) ?? (MANAGEMENT_PORTS.includes(address.port) ? RABBITMQ : undefined);
  }

  #exactly({ host, port }: Address): BrokerName | undefined {
    const isSame = (each: Listener): boolean =>
      each.port === port &&
      (each.host.toLowerCase() === host.toLowerCase() || (isLocalHost(each.host) && isLocalHost(host)));
    return this.container(host) ?? [...this.#given, ...this.#published].find(isSame)?.broker;
  }
}

export function isLocalHost(host: string): boolean {
  return host === '' || isLoopbackHost(host) || /^host\.(docker|containers)\.internal$/.test(host);
}

function givenIn({ broker = '', bootstrapServer }: BrokerOptions): Listener[] {
  if (/^amqp:/i.test(broker.trim()) && URL.canParse(broker)) {
    const { hostname, port } = new URL(broker);
    return [
      { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || DEFAULT_PORTS[RABBITMQ]), broker: RABBITMQ },
    ];
  }
  return (bootstrapServer?.split(',') ?? []).map((each) => {
    const [, host = '', port = DEFAULT_PORTS[KAFKA]] = /^(?:\w+:\/\/)?\[?(.*?)\]?(?::(\d+))?$/.exec(each.trim()) ?? [];
    return { host, port: Number(port), broker: KAFKA };
  });
}

/** Whether an error may be about any broker. The name of a listener's class or thread says nothing about its cause. */
export function mentionsBroker(error: string): boolean {
  const cause = error.slice(error.lastIndexOf('\n') + 1);
  return /kafka|rabbit|amqp|broker|bootstrap.?server|\b(\d?909\d|567[12])\b/i.test(cause);
}
