/** The result of `mqlab capacity`, which the summary, the JSON and the report show. */

import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import type { Figures } from './estimate/figures.ts';
import type { CapacityInputs } from './estimate/inputs.ts';
import type { PlanSection } from './estimate/plan-line.ts';
import type { Proposal } from './model/advice.ts';
import type { Alternative } from './model/alternatives.ts';
import type { Balance } from './model/balance/fullest.ts';
import type { Catalog } from './model/catalog.ts';
import type { ConstraintName } from './model/constraints.ts';
import type { Exhaustion } from './model/growth.ts';
import type { KeptDisks } from './model/in-place.ts';
import type { Configuration, SearchSpace } from './model/optimize.ts';
import type { Question } from './model/question.ts';
import type { ClusterPlan } from './model/size-cluster.ts';
import type { Violation } from './providers/limits.ts';

export interface Outlook {
  /** The value of `--growth`. */
  readonly given: string | null;
  readonly factorPerYear: number;
  /** The plan is for the load at this time from now. */
  readonly horizonSeconds: number;
  readonly exhaustion: Exhaustion | null;
}

/** The plans that the warnings point to. Each is null if its warning does not apply. */
export interface Advice {
  /** For a given cluster that is too small, enough brokers with the same hardware. */
  readonly moreBrokers: Proposal | null;
  readonly otherDisks: Proposal | null;
  /** The same brokers on another instance type, if other disks alone cannot keep their number. */
  readonly otherInstance: Proposal | null;
  readonly keptDisks: KeptDisks | null;
  /** The lower bound: the plan if CPU is not the limit. */
  readonly withoutCpu: Proposal | null;
  readonly largeBatches: Proposal | null;
  readonly enoughReplicas: Proposal | null;
  readonly nextYear: Proposal | null;
  readonly safer: Alternative | null;
  /** For a plan with a horizon, its monthly cost at today's traffic. */
  readonly dollarsToday: number | null;
}

export type Assumed =
  | 'tls'
  | 'retention'
  | 'instance'
  | 'cores'
  | 'diskBytes'
  | 'diskBytesPerSecond'
  | 'networkBytesPerSecond'
  | 'partitionsMax'
  | 'partitionBytesPerSecond';

/** The result with one end of a plausible range. */
export interface RangeEnd {
  /** The words to add to the command. Empty for the absence of a switch. */
  readonly flags: readonly string[];
  readonly brokers: number;
  /** Null for given machines that carry the load, or if the price is unknown. */
  readonly dollarsPerMonth: number | null;
  /** The average load that given machines sustain, and its ratio to the given load. Otherwise null. */
  readonly bytesPerSecond: number | null;
  readonly headroom: number | null;
}

/** The assumed input that moves the result most. */
export interface Sensitivity {
  readonly input: Bilingual;
  readonly flag: string;
  readonly ends: readonly [RangeEnd, RangeEnd];
}

/** The part of an answer that changes with the partition counts. */
export type Outcome = Pick<
  Answer,
  'mode' | 'question' | 'plan' | 'sizedBy' | 'isOptimized' | 'violations' | 'alternatives' | 'advice'
>;

export interface Answer {
  /** `size` finds the brokers for a load, `maximum` the load for the brokers, and `headroom` is given both. */
  readonly mode: 'size' | 'maximum' | 'headroom';
  readonly question: Question;
  readonly plan: ClusterPlan;
  /** Null if the plan assumes an even spread. Otherwise, its constraints and headroom are the fullest broker's. */
  readonly balance: Balance | null;
  /** The constraint that sets the number of brokers. It differs from `plan.bottleneck` if a disk was sized to fit. */
  readonly sizedBy: ConstraintName;
  /** The limits of the provider that the plan breaks. */
  readonly violations: readonly Violation[];
  /** Whether the optimizer chose the machines, with or without `--optimize`. */
  readonly isOptimized: boolean;
  /** What the optimizer could choose from. */
  readonly space: SearchSpace;
  /** Whether it also chose the size of the disks. */
  readonly isVolumeFitted: boolean;
  /** The values that neither the user nor the optimizer chose. */
  readonly assumed: readonly Assumed[];
  /** Null if no assumed input moves the result. */
  readonly sensitivity: Sensitivity | null;
  /** Null without `--optimize`. */
  readonly alternatives: readonly Alternative[] | null;
  /** What `--optimize` would choose, if that is this plan, costs less, or replaces one that cannot be ordered. */
  readonly cheapest: Configuration | null;
  /** Null if neither the load nor the data grows. */
  readonly outlook: Outlook | null;
  readonly advice: Advice;
  /**
   * The plan with the advised partition counts, or null if the given ones are enough. If they only limit the headroom
   * of given brokers, it is for the highest load that these sustain.
   */
  readonly repartitioned: Outcome | null;
  readonly inputs: CapacityInputs;
  readonly catalog: Catalog;
  readonly sections: readonly PlanSection[];
  /** The load test that the costs were derived from. Empty if there was none. */
  readonly loadTest: Readonly<Figures>;
  /** Assumptions and warnings that the summary shows. */
  readonly remarks: readonly Bilingual[];
  /** The remarks in English. */
  readonly notes: readonly string[];
  /** Doubts about the load, which are shown below the headline. They are also in `remarks`. */
  readonly doubts: readonly Bilingual[];
  /** The remarks that were already written to stderr. */
  readonly reported: readonly Bilingual[];
  /** Everything in `notes`, plus the limits of the model and its constants. */
  readonly limits: readonly string[];
}
