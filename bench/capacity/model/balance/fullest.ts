/**
 * Judges a running cluster by its fullest broker.
 *
 * Invariant: the result is never better than the plan for an even spread.
 */
import { maxBy } from '@mqlab/core/support/lists.ts';
import { type Question, scaled } from '../question.ts';
import { type ClusterPlan, type Constraint, type Headroom, headroomOf } from '../size-cluster.ts';
import { type BrokerUsage, currentLoads, pressureOf, type Resource } from './broker-loads.ts';
import type { Placement } from './placement.ts';
import { type Remedy, remedyOf } from './remedy.ts';
import { type BrokerShares, usagesOfShares } from './shares.ts';

/** How the load is spread over the brokers. */
export type Distribution = Placement | { readonly shares: readonly BrokerShares[] };

export interface Balance {
  readonly usages: readonly BrokerUsage[];
  /** The most loaded of the resources that are uneven. Null for a balanced or almost empty cluster. */
  readonly fullest: (BrokerUsage & { readonly evenUtilization: number }) | null;
  /** Whether an even spread would satisfy every constraint on the brokers. */
  readonly holdsIfEven: boolean;
  readonly down: readonly number[];
  readonly source: 'cluster' | 'metrics';
  /** Null if nothing needs to change, and for metrics. */
  readonly remedy: Remedy | null;
}

/** Within its limit, a broker is named only from this multiple of an even spread, and this share of the limit. */
const SKEW_REPORTED = 1.2;
const PRESSURE_REPORTED = 0.25;
const SKEW_REPORTED_BEYOND_LIMIT = 1.05;
const HEADROOM_PRECISION = 1e-4;

function usagesOf(question: Question, distribution: Distribution): BrokerUsage[] {
  return 'shares' in distribution
    ? usagesOfShares(question, distribution.shares)
    : currentLoads(question, distribution).usages();
}

/** Returns a resource that the load exceeds on some broker. */
export function firstOverloaded(question: Question, distribution: Distribution): Resource | undefined {
  const fullest = maxBy(usagesOf(question, distribution), pressureOf);
  return pressureOf(fullest) > 1 ? fullest.name : undefined;
}

function isUneven(usage: BrokerUsage, even: Constraint): boolean {
  const [pressure, skew] = [pressureOf(usage), pressureOf(usage) / pressureOf(even)];
  if (pressure > 1) return even.holds || skew > SKEW_REPORTED_BEYOND_LIMIT;
  return pressure > PRESSURE_REPORTED && skew > SKEW_REPORTED;
}

/**
 * @param even The plan for the same brokers with an even spread.
 * @param today The question before any growth.
 */
export function assessFullest(
  question: Question,
  even: ClusterPlan,
  distribution: Distribution,
  today: Question = question,
): { readonly plan: ClusterPlan; readonly balance: Balance } {
  const usages = usagesOf(question, distribution);
  const evenOf = (usage: BrokerUsage): Constraint => even.constraints.find(({ name }) => name === usage.name)!;
  const uneven = usages.filter((each) => isUneven(each, evenOf(each)));
  const fullest = uneven.length === 0 ? null : maxBy(uneven, pressureOf);
  const placement = 'shares' in distribution ? null : distribution;
  const down = placement?.down ?? [];
  const needsChange = fullest !== null || down.length > 0 || (even.headroomOfBrokers?.factor ?? 1) < 1;
  const remedy = placement !== null && needsChange ? remedyOf(question, placement, today) : null;
  const needed = remedy?.action === 'add-brokers' ? even.brokers + remedy.addedBrokers.length : 0;

  const own = headroomOf((factor) => firstOverloaded(scaled(question, factor), distribution), HEADROOM_PRECISION);
  const lesser = <Other extends Headroom>(other: Other | null): Other | Headroom<Resource> | null =>
    own !== null && own.factor < (other?.factor ?? Infinity) ? own : other;
  const headroomOfBrokers = lesser(even.headroomOfBrokers);
  const bottleneck =
    even.bottleneck === 'availability' ? even.bottleneck : (headroomOfBrokers?.limitedBy ?? even.bottleneck);
  const constraints = even.constraints.map((each): Constraint => {
    const worst = maxBy([each, ...usages.filter(({ name }) => name === each.name)], pressureOf);
    const { demand, capacity } = worst;
    const holds = each.holds && (worst === each || pressureOf(worst) <= 1);
    const brokers = each.name === headroomOfBrokers?.limitedBy ? Math.max(each.brokers, needed) : each.brokers;
    return { ...each, demand, capacity, utilization: demand / capacity, holds, brokers };
  });
  return {
    plan: { ...even, bottleneck, constraints, headroom: lesser(even.headroom), headroomOfBrokers },
    balance: {
      usages,
      fullest: fullest && { ...fullest, evenUtilization: evenOf(fullest).utilization },
      holdsIfEven: even.constraints.every(({ holds }) => holds),
      down,
      source: placement === null ? 'metrics' : 'cluster',
      remedy,
    },
  };
}
