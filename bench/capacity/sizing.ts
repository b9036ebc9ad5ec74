/** Chooses the brokers and the machines that the flags leave open, for the given partition counts and for enough. */

import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { QuestionFlags } from './input/question.ts';
import { bottleneckOf, closestOffer, type Optimized } from './model/alternatives.ts';
import type { ConstraintName } from './model/constraints.ts';
import type { SearchSpace } from './model/optimize.ts';
import { type Question, scaled } from './model/question.ts';
import { repartition } from './model/repartition.ts';
import { assessCluster, type ClusterPlan, sizeCluster, unmetOf } from './model/size-cluster.ts';
import { isTopicConstraint } from './model/topic-constraints.ts';
import { optimizedOf } from './optimize.ts';

interface Choices {
  readonly flags: QuestionFlags;
  readonly asked: SearchSpace;
  /** Whether the flags leave the instance type or the size of its volume open. */
  readonly isOpen: boolean;
}

export interface Sizing {
  readonly question: Question;
  readonly plan: ClusterPlan;
  readonly sizedBy: ConstraintName;
  /** Wider than what was asked if the provider sells no such cluster. */
  readonly space: SearchSpace;
  readonly optimized: Optimized | null;
}

export function sizingOf(given: Question, { flags, asked, isOpen }: Choices): Sizing {
  const offer = !flags.optimize && asked.brokers === undefined && isOpen ? closestOffer(given, asked) : null;
  const space = offer?.space ?? asked;
  const optimized = flags.optimize ? optimizedOf(flags, given, space) : offer;
  const question = optimized === null ? given : { ...given, hardware: optimized.cheapest.hardware };
  const plan = planOf(question, asked.brokers ?? optimized?.cheapest.brokers);
  const sizedBy = optimized === null ? neediestOf(plan) : bottleneckOf(question, space, plan.brokers);
  return { question, plan, sizedBy, space, optimized };
}

/** Returns the same cluster at the highest load that it sustains. */
export function atMaximum({ question, plan }: Sizing, choices: Choices): Sizing {
  return sizingOf(scaled(question, plan.headroom?.factor ?? 1), choices);
}

/** Returns null if the given partition counts are enough. */
export function withEnoughPartitions(sizing: Sizing, choices: Choices): Sizing | null {
  return repartition(sizing, (question) => {
    try {
      return sizingOf(question, choices);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      // `--optimize` finds no cluster for that many partitions. The plan without it says what is missing.
      return sizingOf(question, { ...choices, flags: { ...choices.flags, optimize: false } });
    }
  });
}

/** If partition counts limit the headroom of given brokers, returns these at their maximum with enough partitions. */
export function withoutPartitionLimit({ question, plan }: Sizing, given: Choices): Sizing | null {
  const { headroom, headroomOfBrokers } = plan;
  if (given.asked.brokers === undefined || headroom === null || headroomOfBrokers === null) return null;
  if (unmetOf(plan).length > 0 || !isTopicConstraint(headroom.limitedBy)) return null;
  const choices = { ...given, flags: { ...given.flags, optimize: false } };
  // Partitions take disk space and count against a limit, so the brokers may sustain less with more of them.
  const topics = question.topics.map((each) =>
    each.retentionBytes === undefined ? { ...each, partitions: undefined } : each,
  );
  const { factor } = planOf({ ...question, topics }, plan.brokers).headroomOfBrokers ?? headroomOfBrokers;
  if (factor <= headroom.factor) return null;
  const enough = withEnoughPartitions(sizingOf(scaled(question, factor), choices), choices);
  return enough && factor * (enough.plan.headroom?.factor ?? 0) > headroom.factor ? atMaximum(enough, choices) : null;
}

/** In a cluster that is too small, the constraint that needs the most brokers may not be the first that failed. */
function neediestOf({ constraints, bottleneck }: ClusterPlan): ClusterPlan['bottleneck'] {
  const first = constraints.find(({ name }) => name === bottleneck)!;
  return constraints.reduce((most, each) => (!each.holds && each.brokers > most.brokers ? each : most), first).name;
}

function planOf(question: Question, brokers: number | undefined): ClusterPlan {
  try {
    return brokers === undefined ? sizeCluster(question) : assessCluster(question, brokers);
  } catch (error) {
    if (error instanceof RangeError) throw new UsageError(`${error.message}. Check the load and the hardware flags.`);
    throw error;
  }
}
