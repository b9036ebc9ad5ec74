/**
 * Evaluates a performance goal.
 *
 * Invariant: a goal is reached only if the median meets all of its conditions. A condition without samples never counts
 * as met.
 */
import { ratioOf, type Sample } from '../compare/samples.ts';
import { type Spread, spreadOf } from '../measure/statistics.ts';

export interface Demand {
  /** The condition applies to mqlab's value, or to its per-round ratio to another system. */
  readonly of: 'value' | { readonly ratioTo: string };
  readonly bound: 'at least' | 'at most';
  /** The threshold, in the unit of the samples or as a ratio. */
  readonly than: number;
  /** The condition as text, such as `≥ 1.5 × Kafka`. */
  readonly words: string;
}

export interface Goal {
  /** The goal's name. */
  readonly what: string;
  readonly workload: string;
  /** Selects the samples that the goal is evaluated on. */
  readonly samples: { readonly workload: string; readonly metric: string };
  readonly demands: readonly Demand[];
  /** The manual section with the profile and the known limits. Reports cite it if the goal is not reached. */
  readonly evidence: string;
}

export type Reached = 'reached' | 'not reached' | 'not measured';

export interface GoalLine {
  readonly goal: Goal;
  readonly unit: string;
  readonly value: Spread | null;
  /** The per-round ratio to each other system. */
  readonly ratios: readonly { readonly to: string; readonly ratio: Spread | null }[];
  /** The values of the other systems. */
  readonly peers: readonly { readonly system: string; readonly value: Spread }[];
  readonly demands: readonly { readonly words: string; readonly reached: Reached }[];
  readonly reached: Reached;
  /**
   * The result of another revision in the same rounds. `isLost` means that it reaches the goal and this one does not.
   */
  readonly against?: { readonly system: string; readonly reached: Reached; readonly isLost: boolean };
}

export const OURS = 'mqlab';

/** @param against The system name of another revision. */
export function judge(goal: Goal, all: readonly Sample[], against?: string): GoalLine {
  const line = lineOf(OURS, goal, all);
  if (against === undefined) return line;
  const { reached } = lineOf(against, goal, all);
  return {
    ...line,
    against: { system: against, reached, isLost: reached === 'reached' && line.reached === 'not reached' },
  };
}

function lineOf(judged: string, goal: Goal, all: readonly Sample[]): GoalLine {
  const { workload, metric } = goal.samples;
  const own = all.filter((each) => each.workload === workload && each.metric === metric);
  const ours = own.filter(({ system }) => system === judged);
  const value = ours.length === 0 ? null : spreadOf(ours.map((each) => each.value));
  const others = [...new Set(own.map(({ system }) => system))].filter((system) => system !== judged);
  const ratios = [
    ...new Set(goal.demands.flatMap(({ of }) => (of === 'value' ? [] : [of.ratioTo])).concat(others)),
  ].map((to) => ({ to, ratio: ours.length === 0 ? null : ratioOf(ours, all, to) }));
  const demands = goal.demands.map((demand) => {
    const { of } = demand;
    const spread = of === 'value' ? value : ratios.find(({ to }) => to === of.ratioTo)!.ratio;
    return { words: demand.words, reached: reachedBy(demand, spread) };
  });
  return {
    goal,
    unit: own[0]?.unit ?? '',
    value,
    ratios,
    peers: others.map((system) => ({
      system,
      value: spreadOf(own.filter((each) => each.system === system).map((each) => each.value)),
    })),
    demands,
    reached: whole(demands.map(({ reached }) => reached)),
  };
}

function reachedBy({ bound, than }: Demand, spread: Spread | null): Reached {
  if (spread === null) return 'not measured';
  const holds = bound === 'at least' ? spread.median >= than : spread.median <= than;
  return holds ? 'reached' : 'not reached';
}

/** `not reached` takes precedence over `not measured`. */
function whole(all: readonly Reached[]): Reached {
  if (all.includes('not reached')) return 'not reached';
  return all.includes('not measured') ? 'not measured' : 'reached';
}
