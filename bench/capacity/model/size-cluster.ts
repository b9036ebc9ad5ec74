/** Sizes an Apache Kafka cluster, or finds the load that a given cluster sustains. Both functions are pure. */
import {
  CONSTRAINT_NAMES,
  type ConstraintName,
  failedOf,
  partitionsOf,
  survivorsOf,
  type Usage,
  usageOf,
} from './constraints.ts';
import { type Demand, demandOf, sum } from './demand.ts';
import { type Question, scaled } from './question.ts';
import { drainByBrokersOf, drainOf, type Recovery, rebuildOf } from './recovery.ts';

export interface Constraint extends Usage {
  /** The fewest brokers that satisfy this constraint alone. */
  readonly brokers: number;
}

/** US dollars per month. */
export interface Cost {
  /** Null if the price of a broker is unknown. `total` is then null too. */
  readonly brokers: number | null;
  /** Null if the price of a disk is unknown. `total` is then null too. */
  readonly disks: number | null;
  readonly tieredStorage: number;
  /** Without replication, if that is free of charge. */
  readonly crossZone: number;
  readonly total: number | null;
}

export interface Headroom {
  /** The highest multiple of the load that satisfies every constraint except availability. */
  readonly factor: number;
  readonly limitedBy: ConstraintName;
}

export interface ClusterPlan {
  readonly brokers: number;
  /** The brokers that are left after the tolerated failure. */
  readonly survivors: number;
  /** The constraint that needs the most brokers. For a given cluster, the first to fail as the load grows. */
  readonly bottleneck: ConstraintName;
  readonly constraints: readonly Constraint[];
  /** Null if there is no load to multiply. */
  readonly headroom: Headroom | null;
  readonly partitions: number;
  readonly cost: Cost;
  readonly rebuild: Recovery | null;
  /** Limited by the brokers or by the consumers, whichever are slower. */
  readonly drain: Recovery | null;
  /** The drain if the consumers were infinitely fast. */
  readonly drainByBrokers: Recovery | null;
  readonly demand: Demand;
}

const GIB = 2 ** 30;
export const MONTH_HOURS = 730;
const SEARCH_MAX = 2 ** 50;

/**
 * Returns the smallest cluster that satisfies every constraint and has the same number of brokers in each zone.
 *
 * @throws RangeError if no number of brokers satisfies a constraint.
 * @example
 * const { brokers, bottleneck } = sizeCluster({ ...DEFAULT_POLICY, topics, hardware, prices, constants });
 */
export function sizeCluster(question: Question): ClusterPlan {
  checkZones(question);
  const demand = demandOf(question);
  const needed = Math.max(...CONSTRAINT_NAMES.map((name) => fewestBrokers(name, question, demand)));
  const plan = assessCluster(question, Math.ceil(needed / question.zones) * question.zones);
  // In a tie, a resource is the better explanation than availability.
  const pressure = ({ name, utilization, limit }: Constraint): number =>
    name === 'availability' ? -1 : utilization / limit;
  const [first] = plan.constraints
    .filter(({ name }) => needed === 1 || !usageOf(name, question, demand, needed - 1).holds)
    .sort((a, b) => pressure(b) - pressure(a));
  return { ...plan, bottleneck: first!.name };
}

/**
 * Returns the utilization and headroom of a cluster of the given size. Its constraints may not hold.
 *
 * @throws RangeError if no number of brokers satisfies a constraint.
 */
export function assessCluster(question: Question, brokers: number): ClusterPlan {
  checkZones(question);
  const demand = demandOf(question);
  const constraints = CONSTRAINT_NAMES.map((name) => ({
    ...usageOf(name, question, demand, brokers),
    brokers: fewestBrokers(name, question, demand),
  }));
  const headroom = headroomOf(question, brokers);
  return {
    brokers,
    survivors: survivorsOf(question, brokers),
    bottleneck: constraints.at(-1)!.holds ? (headroom?.limitedBy ?? 'partitions') : 'availability',
    constraints,
    headroom,
    partitions: sum(demand.topics, (each) => partitionsOf(each, brokers)),
    cost: costOf(question, demand, brokers),
    rebuild: rebuildOf(question, demand, brokers),
    drain: drainOf(question, demand, brokers),
    drainByBrokers: drainByBrokersOf(question, demand, brokers),
    demand,
  };
}

function checkZones({ tolerate, zones }: Question): void {
  if (tolerate === 'zone' && zones < 2) throw new RangeError('Surviving the loss of a zone needs at least 2 zones');
}

function fewestBrokers(name: ConstraintName, question: Question, demand: Demand): number {
  const needsSurvivor = name === 'disk-throughput' || name === 'network' || name === 'cpu';
  const holds = (brokers: number): boolean =>
    usageOf(name, question, demand, brokers).holds && (!needsSurvivor || brokers > failedOf(question, brokers));
  if (!holds(SEARCH_MAX)) throw new RangeError(`No number of brokers satisfies the constraint ${name}`);
  let [tooFew, enough] = [0, SEARCH_MAX];
  while (enough - tooFew > 1) {
    const middle = Math.floor((tooFew + enough) / 2);
    if (holds(middle)) enough = middle;
    else tooFew = middle;
  }
  return enough;
}

function headroomOf(question: Question, brokers: number): Headroom | null {
  const failing = (factor: number): ConstraintName | undefined => {
    const demand = demandOf(scaled(question, factor));
    return CONSTRAINT_NAMES.find((name) => name !== 'availability' && !usageOf(name, question, demand, brokers).holds);
  };
  const atZero = failing(0);
  if (atZero !== undefined) return { factor: 0, limitedBy: atZero };
  if (failing(SEARCH_MAX) === undefined) return null;
  let [low, high] = [1 / SEARCH_MAX, SEARCH_MAX];
  while (high / low > 1 + 1e-9) {
    const middle = Math.sqrt(low * high);
    if (failing(middle) === undefined) low = middle;
    else high = middle;
  }
  return { factor: low, limitedBy: failing(high)! };
}

function costOf({ hardware, prices }: Question, demand: Demand, count: number): Cost {
  const brokers = hardware.dollarsPerHour === null ? null : count * hardware.dollarsPerHour * MONTH_HOURS;
  const disks = prices.diskPerGibMonth === null ? null : ((count * hardware.diskBytes) / GIB) * prices.diskPerGibMonth;
  const tieredStorage = (demand.tieredBytes / GIB) * prices.tieredPerGibMonth;
  const billed = demand.average.crossZone - (hardware.freeReplication ? demand.average.crossZoneReplication : 0);
  const crossZone = ((billed * MONTH_HOURS * 3600) / GIB) * prices.crossZonePerGib;
  const total = brokers === null || disks === null ? null : brokers + disks + tieredStorage + crossZone;
  return { brokers, disks, tieredStorage, crossZone, total };
}
