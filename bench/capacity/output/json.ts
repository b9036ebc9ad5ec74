/** The output of `mqlab capacity --json`. Its fields are a public interface. */

import { withLoadTestLines } from '../estimate/measured-limits.ts';
import { RECORDED_LOAD_TEST } from '../measurement/recorded.ts';
import type { Alternative } from '../model/alternatives.ts';
import { partitionsOf } from '../model/demand.ts';
import { brokersForLoad } from '../model/explain-brokers.ts';
import { minimumOf } from '../model/minimum.ts';
import type { Question } from '../model/question.ts';
import { groupOf } from '../model/recovery.ts';
import { sizeCluster, unmetOf } from '../model/size-cluster.ts';
import { alternativeFlags, hardwareFlags, orderOf } from '../providers/order.ts';
import type { Answer } from '../result.ts';
import { balanceJson } from './balance.ts';
import { cpuJson, cpuWarning } from './cpu.ts';
import { carriesLoad, isSold, tradeOffText } from './order.ts';
import { advisedTopics } from './partitions.ts';

function alternativeJson(each: Alternative): object {
  const { changes, question } = each;
  const { demand: _, ...results } = each.plan;
  return {
    ...results,
    hardware: question.hardware,
    order: orderOf(question, results.brokers),
    changes,
    tradeOff: tradeOffText(each).en,
    flags: alternativeFlags(each),
  };
}

/** Disks with room for uneven partitions would also hold the data on fewer brokers, so the count is given then. */
function flagsOf(question: Question, brokers: number): string[] {
  const isImplied = sizeCluster(question, 1).brokers === brokers;
  return [...hardwareFlags(question), ...(isImplied ? [] : ['--brokers', String(brokers)])];
}

export function jsonOf(answer: Answer): object {
  const { mode, question, plan, inputs, sections, loadTest, limits, violations, alternatives, cheapest } = answer;
  const { topics, hardware, prices, constants, ...policy } = question;
  const { demand, ...results } = plan;
  const { machine, at, command } = constants;
  return {
    ...results,
    bottleneck: mode === 'size' ? answer.sizedBy : plan.bottleneck,
    minimum: minimumOf(question, demand),
    brokersByThroughput: brokersForLoad(plan),
    mode,
    sizedBy: answer.sizedBy,
    assumed: answer.assumed,
    sensitivity: answer.sensitivity && { ...answer.sensitivity, input: answer.sensitivity.input.en },
    order: isSold(answer) && carriesLoad(answer) ? orderOf(question, plan.brokers) : null,
    violations: violations.map((each) => ({ ...each, message: each.message.en })),
    unmet: unmetOf(plan),
    advisedPartitions: advisedTopics(answer).map(({ name, partitions, retentionBytes }) => ({
      name,
      partitions,
      retentionBytes,
    })),
    balance: answer.balance && balanceJson(answer.balance),
    cpu: cpuJson(answer),
    ...(alternatives !== null && { alternatives: alternatives.map(alternativeJson) }),
    cheapest: cheapest && {
      brokers: cheapest.brokers,
      dollarsPerMonth: cheapest.dollarsPerMonth,
      flags: flagsOf({ ...question, hardware: cheapest.hardware }, cheapest.brokers),
    },
    safer: answer.advice.safer && alternativeFlags(answer.advice.safer),
    growth: answer.outlook,
    inputs,
    topics: demand.topics.map((each) => ({
      ...each.topic,
      diskRatio: each.diskRatio,
      partitions: partitionsOf(each, plan.brokers),
      consumers: each.topic.consumerGroups > 0 ? groupOf(each, question, plan.brokers).consumers : 0,
    })),
    traffic: { average: demand.average, peak: demand.peak },
    hardware,
    policy,
    prices,
    constants,
    measured: { machine, at, command },
    sections: withLoadTestLines(sections, { ...RECORDED_LOAD_TEST, ...loadTest }),
    limits: [...limits, cpuWarning(answer)?.en].filter((each) => each !== undefined),
  };
}
