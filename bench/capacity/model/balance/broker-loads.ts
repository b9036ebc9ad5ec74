/**
 * Adds up the load of each broker, with all brokers up and after the failure that is worst for it.
 *
 * When a leader fails, the next replica in the assignment leads. Several failures count as the sum of single ones.
 */
import { maxBy, sum } from '@mqlab/core/support/lists.ts';
import { type ConstraintName, failedOf, sustainedCores, usableLink } from '../constraints.ts';
import type { Question } from '../question.ts';
import {
  type Broker,
  type Disk,
  ledBy,
  type PartitionLoad,
  type Placement,
  partitionLoads,
  type Replica,
} from './placement.ts';

export type Resource = Exclude<ConstraintName, 'availability'>;

export interface BrokerUsage {
  readonly name: Resource;
  /** The broker ID, or the name of a scrape target. */
  readonly broker: number | string;
  readonly demand: number;
  readonly capacity: number;
  /** The highest utilization that is allowed. */
  readonly limit: number;
  /** For `disk-size`, the log directory if the broker has several disks, and the size of its logs today. */
  readonly directory?: string | null;
  readonly logBytes?: number;
}

/** Above 1, the limit is exceeded. */
export function pressureOf({ demand, capacity, limit }: Pick<BrokerUsage, 'demand' | 'capacity' | 'limit'>): number {
  return demand / capacity / limit;
}

type Rates = Record<'inbound' | 'outbound' | 'disk' | 'cores', number>;
const noRates = (): Rates => ({ inbound: 0, outbound: 0, disk: 0, cores: 0 });

export interface DiskLoad extends Disk {
  plannedBytes: number;
  logBytes: number;
}

export interface BrokerLoad extends Broker {
  readonly disks: readonly DiskLoad[];
  readonly rates: Rates;
  /** The brokers of one failure domain fail together. */
  readonly domain: number | string;
  /** How the rates change if another domain fails. */
  readonly changes: Map<number | string, Rates>;
  replicas: number;
}

export class BrokerLoads {
  readonly byId = new Map<number, BrokerLoad>();
  readonly #question: Question;
  readonly #failures: number;

  /** Starts without partitions. A broker that is down counts toward the tolerated failure. */
  constructor(question: Question, { brokers, down }: Pick<Placement, 'brokers' | 'down'>) {
    const isByRack = question.tolerate === 'zone' && new Set(brokers.map(({ rack }) => rack)).size > 1;
    const tolerated = isByRack ? 1 : failedOf(question, brokers.length + down.length);
    this.#question = question;
    this.#failures = Math.max(0, tolerated - down.length);
    for (const each of brokers) {
      const disks = each.disks.map((disk) => ({ ...disk, plannedBytes: 0, logBytes: 0 }));
      const domain = (isByRack && each.rack) || each.id;
      this.byId.set(each.id, { ...each, disks, domain, rates: noRates(), changes: new Map(), replicas: 0 });
    }
  }

  /** Undefined if the broker is down, or the directory is offline. */
  diskOf({ broker, directory, isOffline }: Replica): DiskLoad | undefined {
    if (isOffline) return undefined;
    return this.byId.get(broker)?.disks.find(({ path }) => path === null || path === directory);
  }

  /**
   * @param replicas The leader comes first.
   * @param sign With -1, the partition is removed.
   */
  add(load: PartitionLoad, replicas: readonly Replica[], sign: 1 | -1 = 1): void {
    const { ingress, reads, diskReads } = load;
    const count = (rates: Rates, inbound: number, outbound: number, disk: number): void => {
      rates.inbound += sign * inbound;
      rates.outbound += sign * outbound;
      rates.disk += sign * disk;
      rates.cores += sign * (inbound + outbound) * load.coresPerByte;
    };
    const without = ({ domain }: BrokerLoad, { changes }: BrokerLoad): Rates =>
      changes.get(domain) ?? changes.set(domain, noRates()).get(domain)!;
    const brokers: BrokerLoad[] = [];
    for (const replica of replicas) {
      const [broker, disk] = [this.byId.get(replica.broker), this.diskOf(replica)];
      if (broker === undefined || disk === undefined) continue;
      disk.plannedBytes += sign * load.bytes;
      disk.logBytes += sign * load.partition.logBytes;
      broker.replicas += sign;
      brokers.push(broker);
    }
    const [leader] = brokers;
    if (leader === undefined) return;
    if (this.#question.hardware.rated !== undefined) {
      // A provider's rating counts only the clients' traffic, and allows for a failure.
      count(leader.rates, ingress, reads, 0);
      return;
    }
    for (const { rates } of brokers) count(rates, ingress, 0, ingress);
    count(leader.rates, 0, reads + ingress * (brokers.length - 1), diskReads);
    const heirs = brokers.filter(({ domain }) => domain !== leader.domain);
    for (const each of heirs) count(without(each, leader), 0, -ingress, 0);
    if (heirs.length > 0) count(without(leader, heirs[0]!), 0, reads + ingress * (heirs.length - 1), diskReads);
  }

  /** One for each disk, and one for each other resource. */
  usagesOf(broker: number): BrokerUsage[] {
    const { hardware, diskFill, targetUtilization: limit } = this.#question;
    const { disks, rates, changes, replicas } = this.byId.get(broker)!;
    const usage = (name: Resource, rate: keyof Rates, capacity: number): BrokerUsage => {
      const worst: number[] = Array(this.#failures).fill(0);
      for (const change of changes.values()) {
        if (!(change[rate] > worst[0]!)) continue;
        worst[0] = change[rate];
        if (worst.length > 1) worst.sort((a, b) => a - b);
      }
      return { name, broker, demand: rates[rate] + sum(worst), capacity, limit };
    };
    const link = usableLink(this.#question);
    const directions = [
      usage('network', 'inbound', hardware.rated?.ingress ?? link),
      usage('network', 'outbound', hardware.rated?.egress ?? link),
    ];
    return [
      ...disks.map(({ path: directory, bytes: capacity, plannedBytes: demand, logBytes }): BrokerUsage => {
        return { name: 'disk-size', broker, demand, capacity, limit: diskFill, directory, logBytes };
      }),
      usage('disk-throughput', 'disk', hardware.diskBytesPerSecond),
      maxBy(directions, pressureOf),
      usage('cpu', 'cores', hardware.rated === undefined ? sustainedCores(hardware) : Infinity),
      { name: 'partitions', broker, demand: replicas, capacity: hardware.partitionsMax, limit: 1 },
    ];
  }

  usages(): BrokerUsage[] {
    return [...this.byId.keys()].flatMap((id) => this.usagesOf(id));
  }
}

/** The load with today's replicas and leaders. */
export function currentLoads(question: Question, placement: Placement): BrokerLoads {
  const brokers = new BrokerLoads(question, placement);
  for (const each of partitionLoads(question, placement))
    brokers.add(each, ledBy(each.partition, each.partition.leader));
  return brokers;
}
