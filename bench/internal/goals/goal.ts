/**
 * Evaluates a performance goal.
 *
 * Invariant: a goal is met or missed only if the whole confidence interval of its ratio is on one side of the threshold.
 */

import { medianInterval, type Spread, spreadOf } from '@mqlab/core/support/statistics.ts';
import type { Floor } from '../compare/recorder.ts';
import { floorSeconds } from '../compare/report.ts';
import { OURS, ratioOf, roundRatios, type Sample } from '../compare/samples.ts';

export interface Demand {
  /** The condition applies to mqlab's per-round ratio to another system or to the floor, or to a value that is a ratio. */
  readonly of: 'value' | 'floor' | { readonly ratioTo: string };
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
  /** Absent for a result that is only reported. */
  readonly demand?: Demand;
  /** The manual section with the profile and the known limits. Reports cite it if the goal is missed. */
  readonly evidence: string;
}

export type Outcome = 'met' | 'missed' | 'within the noise' | 'not measured' | 'no goal';
/** The verdict on the median alone, which `--json` also prints. */
type Reached = 'reached' | 'not reached' | 'not measured' | 'no goal';

export interface Verdict {
  readonly outcome: Outcome;
  readonly reached: Reached;
  /** The median of what the demand applies to. */
  readonly ratio: number | null;
  /** The 90 % confidence interval of that median. Null with fewer than five rounds. */
  readonly interval: readonly [low: number, high: number] | null;
}

export interface GoalLine extends Verdict {
  readonly goal: Goal;
  readonly unit: string;
  readonly value: Spread | null;
  /** The per-round ratio to each other system. */
  readonly ratios: readonly { readonly to: string; readonly ratio: Spread | null }[];
  /** The values of the other systems. */
  readonly peers: readonly { readonly system: string; readonly value: Spread }[];
  /** mqlab's CPU time divided by the floor, if one was measured. */
  readonly timesFloor: number | null;
  /** The result of another revision in the same rounds. `isLost` means that it meets the goal and this one misses it. */
  readonly against?: Verdict & { readonly system: string; readonly isLost: boolean };
}

/** @param against The system name of another revision. */
export function judge(goal: Goal, all: readonly Sample[], against?: string, floors: readonly Floor[] = []): GoalLine {
  const isOfGoal = (each: Sample | Floor): boolean =>
    each.workload === goal.samples.workload && each.metric === goal.samples.metric;
  const bySystem = Map.groupBy(all.filter(isOfGoal), ({ system }) => system);
  const spread = (samples: readonly Sample[]): Spread => spreadOf(samples.map((each) => each.value));
  const ours = bySystem.get(OURS);
  const value = ours === undefined ? null : spread(ours);
  const others = [...bySystem.keys()].filter((system) => system !== OURS);
  const { of = 'value' } = goal.demand ?? {};
  const floor = floors.find(isOfGoal);
  const line: GoalLine = {
    goal,
    unit: all.find(isOfGoal)?.unit ?? '',
    value,
    ratios: [...new Set([...(typeof of === 'string' ? [] : [of.ratioTo]), ...others])].map((to) => ({
      to,
      ratio: ours === undefined ? null : ratioOf(ours, all, to),
    })),
    peers: others.map((system) => ({ system, value: spread(bySystem.get(system)!) })),
    timesFloor: floor === undefined || value === null ? null : value.median / floorSeconds(floor),
    ...verdictOf(goal.demand, ours, all, floor),
  };
  if (against === undefined) return line;
  const theirs = verdictOf(goal.demand, bySystem.get(against), all, floor);
  const isLost = theirs.outcome === 'met' && line.outcome === 'missed';
  return { ...line, against: { system: against, ...theirs, isLost } };
}

function verdictOf(
  demand: Demand | undefined,
  own: readonly Sample[] | undefined,
  all: readonly Sample[],
  floor: Floor | undefined,
): Verdict {
  const without = (word: 'not measured' | 'no goal'): Verdict => ({
    outcome: word,
    reached: word,
    ratio: null,
    interval: null,
  });
  if (own === undefined) return without('not measured');
  if (demand === undefined) return without('no goal');
  const { of, bound, than } = demand;
  if (of === 'floor' && floor === undefined) return without('not measured');
  const unit = of === 'floor' ? floorSeconds(floor!) : 1;
  const ratios = typeof of === 'string' ? own.map(({ value }) => value / unit) : roundRatios(own, all, of.ratioTo);
  if (ratios.length === 0) return without('not measured');
  const holds = (ratio: number): boolean => (bound === 'at least' ? ratio >= than : ratio <= than);
  const { median } = spreadOf(ratios);
  const interval = medianInterval(ratios);
  const isDecided = interval !== null && holds(interval[0]) === holds(interval[1]);
  return {
    outcome: isDecided ? (holds(median) ? 'met' : 'missed') : 'within the noise',
    reached: holds(median) ? 'reached' : 'not reached',
    ratio: median,
    interval,
  };
}
