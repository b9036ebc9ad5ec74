/** The warnings below the headline of the capacity planner's form. */
import {
  extrapolationOf,
  type Proposal,
  saferThan,
  withEnoughReplicas,
  withLargeBatches,
  withOtherDisks,
} from '@mqlab/bench/capacity/model/advice.ts';
import type { Alternative } from '@mqlab/bench/capacity/model/alternatives.ts';
import type { SearchSpace } from '@mqlab/bench/capacity/model/optimize.ts';
import type { Question } from '@mqlab/bench/capacity/model/question.ts';
import type { ClusterPlan } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { replicasForWrites, writeStopNote } from '@mqlab/bench/capacity/model/write-stop.ts';
import { volumeNearLimit } from '@mqlab/bench/capacity/providers/limits.ts';
import { machinesText } from '@mqlab/bench/capacity/providers/order.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import type { PlannerWords } from './planner-words.ts';

export const dollars = (amount: number): string => `$${formatNumber(Math.round(amount))}`;

interface Result {
  readonly question: Question;
  readonly plan: ClusterPlan;
  readonly sizedBy: ClusterPlan['bottleneck'];
  readonly alternatives: readonly Alternative[];
  readonly space: SearchSpace | null;
}

export function adviceTexts({ question, plan, sizedBy, alternatives, space }: Result, words: PlannerWords): string[] {
  const offer = (text: (proposal: string) => string, proposal: Proposal | null): string =>
    proposal?.dollarsPerMonth == null
      ? ''
      : text(words.proposal(machinesText(proposal.question, proposal.brokers), dollars(proposal.dollarsPerMonth)));
  const baseline = { brokers: plan.brokers, dollarsPerMonth: plan.cost.total };
  const safer = saferThan(plan, alternatives);
  const { factor } = extrapolationOf(question, plan);
  const share = volumeNearLimit(question.hardware);
  const texts = [
    sizedBy !== plan.bottleneck && words.fitted,
    safer && offer(words.safer, { ...safer, brokers: safer.plan.brokers, dollarsPerMonth: safer.plan.cost.total }),
    space === null && sizedBy === 'disk-size' && offer(words.otherDisks, withOtherDisks(question, baseline)),
    writeStopNote(question) !== null &&
      words.writesStop(replicasForWrites(question)) + offer(words.needs, withEnoughReplicas(question, space)),
    [sizedBy, plan.bottleneck].includes('cpu') &&
      words.uncertainCpu +
        (factor > 1 ? words.extrapolates(formatNumber(factor)) : '') +
        offer(words.largeBatches, withLargeBatches(question, space, baseline)),
    share !== null && words.largeVolume(Math.floor(share * 100)),
  ];
  return texts.filter((text): text is string => Boolean(text));
}
