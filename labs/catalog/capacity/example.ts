/** The figures of a plan, for the classic example or the user's workload, and the results of a common rule of thumb. */
import { derived, type Figures } from '@mqlab/bench/capacity/estimate/figures.ts';
import {
  type CapacityInputs,
  EXAMPLE_INPUT_NAMES,
  EXAMPLE_INPUTS,
  PLAN_INPUTS,
} from '@mqlab/bench/capacity/estimate/inputs.ts';
import { questionOf } from '@mqlab/bench/capacity/estimate/plan.ts';
import { ruleOfThumb } from '@mqlab/bench/capacity/estimate/rule-of-thumb.ts';
import { sizeCluster } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { SLOW_CONSUMER_MS } from './conclusions.ts';
import { type Plan, planCapacity } from './plan.ts';

/** The rule of thumb assumes two replicas, and the plan has three. */
export function examplePlan(loadTest: Readonly<Figures>): Plan {
  const said = new Set(EXAMPLE_INPUT_NAMES.filter((name) => name !== 'replicas'));
  return planCapacity(PLAN_INPUTS, loadTest, said, EXAMPLE_INPUTS);
}

export function exampleFigures(plan: Plan): Figures {
  const { partitions } = sizeCluster(questionOf({ ...PLAN_INPUTS, consumerMsPerRecord: SLOW_CONSUMER_MS }));
  const slow = `peak rate × ${SLOW_CONSUMER_MS} ms per record / target utilization, rounded up to a multiple of the brokers`;
  return {
    ...ruleFigures(),
    ...planFigures(plan, EXAMPLE_INPUTS),
    'plan-partitions-slow-consumer': derived(partitions, 'count', slow),
  };
}

/** The figures of the user's workload. One that is given as a rate has no users. */
export function ownFigures(plan: Plan, inputs: CapacityInputs, isRate: boolean): Figures {
  const figures = planFigures(plan, inputs);
  const { 'plan-users': _, 'plan-messagesPerUser': __, ...ofRate } = figures;
  return isRate ? ofRate : figures;
}

function planFigures({ sections }: Plan, ruleInputs: CapacityInputs): Figures {
  const lines = sections.flatMap((section) => section.lines);
  return {
    ...Object.fromEntries(lines.flatMap(({ name, figure }) => (figure === null ? [] : [[`plan-${name}`, figure]]))),
    ...Object.fromEntries(lines.flatMap(({ name, notes }) => (notes === undefined ? [] : [[`rule-${name}`, notes]]))),
    'rule-replicas': { value: ruleInputs.replicas, unit: 'count', label: 'given' },
  };
}

function ruleFigures(): Figures {
  const exact = ruleOfThumb(EXAMPLE_INPUTS);
  const decimal = ruleOfThumb({ ...EXAMPLE_INPUTS, recordBytes: 1000 });
  const from = (formula: string): string => `a common rule of thumb, without rounding: ${formula}`;
  return {
    'notes-average': derived(exact.recordsPerSecond, 'records/s', from('users × messages / 86,400')),
    'notes-average-bytes': derived(exact.bytesPerSecond, 'bytes/s', from('average × 1,024 B')),
    'notes-peak-bytes': derived(exact.peakBytesPerSecond, 'bytes/s', from('average × 20, 1,024 B')),
    'notes-peak-bytes-decimal': derived(decimal.peakBytesPerSecond, 'bytes/s', from('average × 20, 1,000 B')),
    'notes-brokers': derived(exact.brokers, 'count', from('2 × (peak × replicas / 100 MB/s) + 1')),
    'notes-brokers-rounded': derived(
      exact.brokersBracketUp,
      'count',
      from('the broker formula, with the term in parentheses rounded up'),
    ),
    'notes-disk': derived(exact.diskBytes, 'bytes', from('payload per day × 2 × 3 / 0.7, 1,024 B')),
    'notes-disk-decimal': derived(decimal.diskBytes, 'bytes', from('payload per day × 2 × 3 / 0.7, 1,000 B')),
    'hour-share': derived(
      (EXAMPLE_INPUTS.peakFactor / 24) * 100,
      '%',
      "share of a day's traffic in a one-hour peak: peak factor / 24",
    ),
  };
}
