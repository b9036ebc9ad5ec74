/** Finds the plans that the warnings of a result point to, and formats them. */

import { YEAR_SECONDS } from '@mqlab/core/support/units.ts';
import { en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import {
  type Proposal,
  proposalFor,
  saferThan,
  withEnoughReplicas,
  withLargeBatches,
  withOtherDisks,
  withoutCpuLimit,
} from './model/advice.ts';
import type { Alternative } from './model/alternatives.ts';
import { costOf } from './model/cost.ts';
import { demandOf } from './model/demand.ts';
import { questionAt } from './model/growth.ts';
import { withKeptDisks, withOtherInstance } from './model/in-place.ts';
import type { SearchSpace } from './model/optimize.ts';
import type { Question } from './model/question.ts';
import { count } from './model/words.ts';
import { perMonth } from './output/text.ts';
import { machineParts } from './providers/order.ts';
import type { Advice, Answer } from './result.ts';

type Result = Pick<Answer, 'mode' | 'question' | 'plan' | 'sizedBy' | 'isOptimized' | 'outlook'>;

export function dependsOnCpu({ plan, sizedBy }: Result): boolean {
  return sizedBy === 'cpu' || plan.bottleneck === 'cpu' || fails(plan, 'cpu');
}

function fails({ constraints }: Result['plan'], constraint: Result['sizedBy']): boolean {
  return constraints.some(({ name, holds }) => name === constraint && !holds);
}

const MINOR_BROKER_SHARE = 0.25;
const MINOR_SAVING = 0.1;

/** Whether an error of the CPU estimate, in either direction, changes the cost only a little. */
export function isCpuMinor({ mode, plan: { cost }, advice: { withoutCpu } }: Answer): boolean {
  if (mode !== 'size' || cost.total === null || cost.brokers! > cost.total * MINOR_BROKER_SHARE) return false;
  return withoutCpu === null || (withoutCpu.dollarsPerMonth ?? 0) > cost.total * (1 - MINOR_SAVING);
}

/** Whether a cluster that holds today's load reaches a limit within half a year. */
export function isSoonOutgrown({ outlook }: Result): boolean {
  const seconds = outlook?.exhaustion?.seconds;
  return outlook?.horizonSeconds === 0 && seconds !== undefined && seconds < YEAR_SECONDS / 2;
}

/**
 * @param today The question before any growth.
 * @param alternatives The other plans that the optimizer found.
 */
export function adviceOf(
  result: Result,
  today: Question,
  given: SearchSpace,
  alternatives: readonly Alternative[],
): Advice {
  const { mode, question, plan, sizedBy, isOptimized, outlook } = result;
  const space = isOptimized ? given : null;
  const isSized = mode === 'size' || space !== null;
  const isTooSmall = !isSized && plan.constraints.some(({ holds }) => !holds);
  const moreBrokers = isTooSmall ? proposalFor(question, null) : null;
  const baseline = isSized ? { brokers: plan.brokers, dollarsPerMonth: plan.cost.total } : moreBrokers;
  const isDiskFixed = mode === 'size' && sizedBy === 'disk-size' && given.diskBytes !== undefined;
  const at = (seconds: number): Question =>
    questionAt({ ...today, hardware: question.hardware }, outlook!.factorPerYear, seconds);
  const now = outlook?.horizonSeconds ? at(0) : null;
  const otherDisks = baseline && (isTooSmall || isDiskFixed) ? withOtherDisks(question, baseline, given.brokers) : null;
  const best = otherDisks ?? moreBrokers;
  const otherInstance =
    isTooSmall && best !== null && best.brokers > plan.brokers ? withOtherInstance(question, plan.brokers, best) : null;
  const keptOn = (type?: Question['hardware']) => withKeptDisks(question, plan.brokers, type);
  return {
    moreBrokers,
    otherDisks,
    otherInstance,
    keptDisks: fails(plan, 'disk-size')
      ? (keptOn() ?? (otherInstance && keptOn(otherInstance.question.hardware)))
      : null,
    withoutCpu: baseline && dependsOnCpu(result) ? withoutCpuLimit(question, space, baseline) : null,
    largeBatches: baseline && dependsOnCpu(result) ? withLargeBatches(question, space, baseline) : null,
    enoughReplicas: isSized ? withEnoughReplicas(question, space) : null,
    nextYear: isSized && isSoonOutgrown(result) ? proposalFor(at(YEAR_SECONDS), space) : null,
    safer: saferThan(plan, alternatives),
    dollarsToday: now && costOf(now, demandOf(now), plan.brokers).total,
  };
}

/** Names the machines only if they are not those of `than`. */
export function proposalText({ question, brokers, dollarsPerMonth }: Proposal, than: Question): Bilingual {
  const machines = question.hardware === than.hardware ? [count(brokers, 'broker')] : machineParts(question, brokers);
  const cost = dollarsPerMonth !== null && perMonth(dollarsPerMonth);
  return joined([...machines, cost && en`for ${cost}`.zh`${cost}`], ', ');
}

export function changeText(flags: string, proposal: Proposal, than: Question): Bilingual {
  const needed = proposalText(proposal, than);
  return en`With ${flags}, you need ${needed}.`.zh`改用${flags}，需要${needed}。`;
}
