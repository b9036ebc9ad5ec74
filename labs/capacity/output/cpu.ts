/** What a plan says about CPU: the use to expect, and how far the estimate of its limit can be trusted. */
import { idleCoresOf } from '@mqlab/bench/capacity/cpu/usage/usage-model.ts';
import { extrapolationOf, LARGE_BATCHES, type Proposal } from '@mqlab/bench/capacity/model/advice.ts';
import { sustainedCores } from '@mqlab/bench/capacity/model/constraints.ts';
import { P99_MS_DEFAULT } from '@mqlab/bench/capacity/model/question.ts';
import { hardwareFlags } from '@mqlab/bench/capacity/providers/order.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { dependsOnCpu, isCpuMinor, proposalText } from '../advice.ts';
import type { Answer } from '../result.ts';
import { counted, percent } from '../text.ts';

/** The share of a broker's cores at peak, with the tolerated failure. Null if the provider manages them. */
function expectedUtilization({ question, plan }: Answer): { min: number; max: number } | null {
  if (question.hardware.rated !== undefined) return null;
  const { cores, usedCores } = plan.demand.peak;
  const shareOf = (perBroker: number): number => Math.min(1, perBroker / sustainedCores(question.hardware));
  const [needed, used] = [cores / plan.survivors, usedCores / plan.survivors + idleCoresOf(question)];
  return { min: shareOf(needed), max: shareOf(Math.max(needed, used)) };
}

export function cpuUseText(answer: Answer): string | null {
  const range = expectedUtilization(answer);
  if (range === null) return null;
  const goal = `p99 ≤ ${formatNumber(answer.question.p99Ms ?? P99_MS_DEFAULT)} ms`;
  const [min, max] = [percent(range.min), percent(range.max)];
  if (min === max) return `about ${min} at peak, for ${goal}`;
  return `${min.replace(' %', '')} to ${max} at peak. Only the lower end is needed for ${goal}, so high use is normal`;
}

/** Returns the plan without a CPU limit, if an estimate outside its validated range would otherwise decide alone. */
export function lowerBoundOf(answer: Answer): Proposal | null {
  const { question, plan, advice } = answer;
  return dependsOnCpu(answer) && !extrapolationOf(question, plan).isValidated ? advice.withoutCpu : null;
}

/** Continues "You need 6 brokers" with the other end of the range. */
export function rangeText(answer: Answer): string {
  const bound = lowerBoundOf(answer);
  if (bound === null) return '';
  const fewer = bound.brokers < answer.plan.brokers ? `as few as ${formatNumber(bound.brokers)}` : 'smaller ones';
  return `, or ${fewer} if a load test shows that CPU allows it`;
}

/** Returns null unless CPU decides the result. */
export function cpuWarning(answer: Answer): string | null {
  if (!dependsOnCpu(answer)) return null;
  const { question, plan, advice } = answer;
  const { cores, measured, isValidated } = extrapolationOf(question, plan);
  const bound = lowerBoundOf(answer);
  const without = bound && `Without a CPU limit, you need ${proposalText(bound, question)}.`;
  if (isCpuMinor(answer)) {
    const share = percent(plan.cost.brokers! / plan.cost.total!);
    return `CPU is the least certain estimate, but brokers are only ${share} of the cost. ${without ?? ''}`.trimEnd();
  }
  const flags = `--batch-size ${LARGE_BATCHES.batchBytes / 1024}KiB --linger ${LARGE_BATCHES.lingerMs}`;
  const sentences = [
    isValidated
      ? 'CPU is the least certain estimate.'
      : `CPU is the least certain estimate: it extrapolates from ${counted(measured, 'core')} to ${formatNumber(cores)}.`,
    without,
    isValidated ? null : 'Run --load-test before you order, and give its result to --measured.',
    advice.largeBatches === null
      ? 'CPU time depends on --producers, --batch-size, --keyed and --p99.'
      : `With ${flags}, you need ${proposalText(advice.largeBatches, question)}.`,
  ];
  return sentences.filter((each) => each !== null).join(' ');
}

/** The field `cpu` of `--json`. */
export function cpuJson(answer: Answer): object | null {
  const utilization = expectedUtilization(answer);
  if (utilization === null) return null;
  const { question, plan } = answer;
  const bound = lowerBoundOf(answer);
  return {
    p99Ms: question.p99Ms ?? P99_MS_DEFAULT,
    utilization,
    isValidated: extrapolationOf(question, plan).isValidated,
    lowerBound: bound && {
      brokers: bound.brokers,
      dollarsPerMonth: bound.dollarsPerMonth,
      flags: hardwareFlags(bound.question),
    },
  };
}
