/** Sizes an Apache Kafka cluster, or finds the load that a given cluster sustains. Both functions are pure. */

import { sum } from '@mqlab/core/support/lists.ts';
import {
  CONSTRAINT_NAMES,
  type ConstraintName,
  firstFailing,
  holds,
  spreadOf,
  survivorsOf,
  type Usage,
  usageOf,
} from './constraints.ts';
import { type Cost, costOf } from './cost.ts';
import { type Demand, demandOf, partitionsOf } from './demand.ts';
import { minimumOf } from './minimum.ts';
import { type Question, scaled } from './question.ts';
import { drainByBrokersOf, drainOf, type Recovery, rebuildOf } from './recovery.ts';
import { boundaryOf, smallestWhere } from './search.ts';
import { firstUnmet, type LimitName, type TopicConstraint, topicConstraintsOf } from './topic-constraints.ts';

export interface Constraint extends Usage {
  /** The fewest brokers that satisfy this constraint alone. */
  readonly brokers: number;
}

export interface Headroom<Name extends LimitName = LimitName> {
  /** The highest multiple of the load that satisfies every constraint except availability. */
  readonly factor: number;
  readonly limitedBy: Name;
}

export interface ClusterPlan {
  readonly brokers: number;
  /** The brokers that are left after the tolerated failure. */
  readonly survivors: number;
  /**
   * The constraint that sets the number of brokers. It is `availability` if the load fits on fewer brokers than the
   * minimum for the zones, the replicas and the failure. For a given cluster, it is the first to fail as the load grows.
   */
  readonly bottleneck: ConstraintName;
  readonly constraints: readonly Constraint[];
  /** The constraints on given partition counts. No number of brokers satisfies one that does not hold. */
  readonly topicConstraints: readonly TopicConstraint[];
  /** Null if there is no load to multiply. */
  readonly headroom: Headroom | null;
  /** The headroom without `topicConstraints`. */
  readonly headroomOfBrokers: Headroom<ConstraintName> | null;
  readonly partitions: number;
  readonly cost: Cost;
  readonly rebuild: Recovery | null;
  /** Limited by the brokers or by the consumers, whichever are slower. */
  readonly drain: Recovery | null;
  /** The drain if the consumers were infinitely fast. */
  readonly drainByBrokers: Recovery | null;
  readonly demand: Demand;
}

const BROKERS_MAX = 2 ** 50;

/**
 * Returns the smallest cluster that satisfies every constraint and has the same number of brokers in each zone.
 *
 * @param precision The relative error of the headroom.
 * @throws RangeError if no number of brokers satisfies a constraint.
 * @example
 * const { brokers, bottleneck } = sizeCluster({ ...DEFAULT_POLICY, topics, hardware, prices, constants });
 */
export function sizeCluster(question: Question, precision?: number): ClusterPlan {
  const { brokers, bottleneck } = countBrokers(question);
  return { ...assessCluster(question, brokers, precision), bottleneck };
}

/** Returns only the size and the bottleneck of `sizeCluster`, which is much faster. */
export function countBrokers(question: Question): Pick<ClusterPlan, 'brokers' | 'bottleneck'> {
  checkZones(question);
  const demand = demandOf(question);
  const minimum = minimumOf(question, demand).brokers;
  const needed = Math.max(minimum, ...CONSTRAINT_NAMES.map((name) => fewestBrokers(name, question, demand)));
  const brokers = Math.ceil(needed / question.zones) * question.zones;
  // A resource that needs as many brokers as the minimum is the better explanation.
  const [first] = CONSTRAINT_NAMES.filter(
    (name) => name !== 'availability' && needed > 1 && !usageOf(name, question, demand, needed - 1).holds,
  )
    .map((name) => usageOf(name, question, demand, brokers))
    .sort((a, b) => b.utilization / b.limit - a.utilization / a.limit);
  return { brokers, bottleneck: first?.name ?? 'availability' };
}

/**
 * Returns the utilization and headroom of a cluster of the given size. Its constraints may not hold.
 *
 * @param precision The relative error of the headroom.
 * @throws RangeError if no number of brokers satisfies a constraint.
 */
export function assessCluster(question: Question, brokers: number, precision = 1e-9): ClusterPlan {
  checkZones(question);
  const demand = spreadOf(question, demandOf(question), brokers);
  const constraints = CONSTRAINT_NAMES.map((name) => ({
    ...usageOf(name, question, demand, brokers),
    brokers: fewestBrokers(name, question, demand),
  }));
  const topicConstraints = topicConstraintsOf(question, demand, brokers);
  const headroomOfBrokers = headroomOf((factor) => firstFailing(scaled(question, factor), brokers), precision);
  const unmetAt = (factor: number): LimitName | undefined => firstUnmet(scaled(question, factor), brokers);
  const isTopicFirst =
    topicConstraints.length > 0 && (headroomOfBrokers === null || unmetAt(headroomOfBrokers.factor) !== undefined);
  return {
    brokers,
    survivors: survivorsOf(question, brokers),
    bottleneck: constraints.at(-1)!.holds ? (headroomOfBrokers?.limitedBy ?? 'partitions') : 'availability',
    constraints,
    topicConstraints,
    headroom: isTopicFirst ? headroomOf(unmetAt, precision) : headroomOfBrokers,
    headroomOfBrokers,
    partitions: sum(demand.topics, (each) => partitionsOf(each, brokers)),
    cost: costOf(question, demand, brokers),
    rebuild: rebuildOf(question, demand, brokers),
    drain: drainOf(question, demand, brokers),
    drainByBrokers: drainByBrokersOf(question, demand, brokers),
    demand,
  };
}

/** Returns the constraints that do not hold, those on topics first. */
export function unmetOf({ topicConstraints, constraints }: ClusterPlan): LimitName[] {
  return [...topicConstraints, ...constraints].filter(({ holds }) => !holds).map(({ name }) => name);
}

function checkZones({ tolerate, zones }: Question): void {
  if (tolerate === 'zone' && zones < 2) throw new RangeError('Surviving the loss of a zone needs at least 2 zones');
}

function fewestBrokers(name: ConstraintName, question: Question, demand: Demand): number {
  const fewest = smallestWhere((brokers) => holds(name, question, demand, brokers), 1, BROKERS_MAX);
  if (Number.isNaN(fewest)) throw new RangeError(`No number of brokers satisfies the constraint ${name}`);
  return fewest;
}

export function headroomOf<Name extends LimitName>(
  failing: (factor: number) => Name | undefined,
  precision: number,
): Headroom<Name> | null {
  const boundary = boundaryOf((factor) => failing(factor) === undefined, precision);
  return boundary === null ? null : { factor: boundary[0], limitedBy: failing(boundary[1])! };
}
