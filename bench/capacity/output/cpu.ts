/** What a plan says about CPU: the use to expect, and how far the estimate of its limit can be trusted. */

import { formatNumber } from '@mqlab/reports/format.ts';
import { en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { percent } from '../../common/measure/quantities.ts';
import { P99_MS_DEFAULT } from '../../engine/latency-goal.ts';
import { changeText, dependsOnCpu, isCpuMinor, proposalText } from '../advice.ts';
import { idleCoresOf } from '../cpu/usage/usage-model.ts';
import { extrapolationOf, LARGE_BATCHES, type Proposal } from '../model/advice.ts';
import { sustainedCores } from '../model/constraints.ts';
import { count } from '../model/words.ts';
import { hardwareFlags } from '../providers/order.ts';
import type { Answer } from '../result.ts';

/** The share of a broker's cores at peak, with the tolerated failure. Null if the provider manages them. */
function expectedUtilization({ question, plan }: Answer): { min: number; max: number } | null {
  if (question.hardware.rated !== undefined) return null;
  const { cores, usedCores } = plan.demand.peak;
  const shareOf = (perBroker: number): number => Math.min(1, perBroker / sustainedCores(question.hardware));
  const [needed, used] = [cores / plan.survivors, usedCores / plan.survivors + idleCoresOf(question)];
  return { min: shareOf(needed), max: shareOf(Math.max(needed, used)) };
}

export function cpuUseText(answer: Answer): Bilingual | null {
  const range = expectedUtilization(answer);
  if (range === null) return null;
  const goal = `p99 ≤ ${formatNumber(answer.question.p99Ms ?? P99_MS_DEFAULT)} ms`;
  const [min, max] = [percent(range.min), percent(range.max)];
  if (min === max) return en`about ${min} at peak, for ${goal}`.zh`峰值约${min}，满足${goal}`;
  const from = min.replace(' %', '');
  return en`${from} to ${max} at peak. Only the lower end is needed for ${goal}, so high use is normal`
    .zh`峰值${from}～${max}。满足${goal}只需要区间的下限，使用率偏高是正常的`;
}

/** Returns the plan without a CPU limit, if an estimate outside its validated range would otherwise decide alone. */
function lowerBoundOf(answer: Answer): Proposal | null {
  const { question, plan, advice } = answer;
  return dependsOnCpu(answer) && !extrapolationOf(question, plan).isValidated ? advice.withoutCpu : null;
}

/** Continues "You need 6 brokers" with the other end of the range. */
export function rangeText(answer: Answer): Bilingual | null {
  const bound = lowerBoundOf(answer);
  if (bound === null) return null;
  const least = formatNumber(bound.brokers);
  const fewer =
    bound.brokers < answer.plan.brokers
      ? en`as few as ${least}`.zh`最少${least}台即可`
      : en`smaller ones`.zh`可以换更小的机型`;
  return en`, or ${fewer} if a load test shows that CPU allows it`.zh`；如果压测证明 CPU 够用，${fewer}`;
}

/** Returns null unless CPU decides the result. */
export function cpuWarning(answer: Answer): Bilingual | null {
  if (!dependsOnCpu(answer)) return null;
  const { question, plan, advice } = answer;
  const { cores, measured, isValidated } = extrapolationOf(question, plan);
  const bound = lowerBoundOf(answer);
  const needed = bound && proposalText(bound, question);
  const without = needed && en`Without a CPU limit, you need ${needed}.`.zh`不考虑 CPU 则需要${needed}。`;
  const uncertain = en`CPU is the least certain estimate`.zh`CPU 是最不确定的一项估算`;
  if (isCpuMinor(answer)) {
    const share = percent(plan.cost.brokers! / plan.cost.total!);
    return joined([
      en`${uncertain}, but brokers are only ${share} of the cost.`.zh`${uncertain}，不过机器只占费用的${share}。`,
      without,
    ]);
  }
  const flags = `--batch-size ${LARGE_BATCHES.batchBytes / 1024}KiB --linger ${LARGE_BATCHES.lingerMs}`;
  const [from, to] = [count(measured, 'core'), formatNumber(cores)];
  const extrapolation = !isValidated && en`: it extrapolates from ${from} to ${to}`.zh`：由${from}的实测外推到${to}核`;
  return joined([
    en`${uncertain}${extrapolation}.`.zh`${uncertain}${extrapolation}。`,
    without,
    !isValidated &&
      en`Run --load-test before you order, and give its result to --measured.`
        .zh`下单前请用 --load-test 压测，再把结果传给 --measured。`,
    advice.largeBatches === null
      ? en`CPU time depends on --producers, --batch-size, --keyed and --p99.`
          .zh`CPU 开销取决于 --producers、--batch-size、--keyed 和 --p99。`
      : changeText(flags, advice.largeBatches, question),
  ]);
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
