/** The lines of a plan that are not calculated: its inputs and the controllers. */

import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { borrowed, given } from '../estimate/figures.ts';
import type { CapacityInputs } from '../estimate/inputs.ts';
import { calc, line, type PlanLine, type PlanSection } from '../estimate/plan-line.ts';
import { CONTROLLERS } from './cost.ts';
import type { Question } from './question.ts';

export interface Origins {
  /** The workload in the terms of users and messages. For several topics, an equivalent single topic. */
  readonly inputs: CapacityInputs;
  /** The inputs of the rule of thumb. Default: `inputs`. */
  readonly ruleInputs?: CapacityInputs | undefined;
  /** Whether the user specified an input, by its name in `CapacityInputs`, `Policy` or `Hardware`. */
  readonly isSpecified: (name: string) => boolean;
  /** The fields of `Hardware` that the optimizer chose. */
  readonly optimized?: readonly string[] | undefined;
  /** The inputs that do not describe this workload, such as `users` when a rate was given. */
  readonly unusedInputs: readonly string[];
  readonly hardwareSource: string;
  readonly pricesSource: string;
  /** Whether the CPU costs were measured by the user or ship with mqlab. */
  readonly constantsLabel: 'measured' | 'recorded';
}

type Input = (name: string, words: string, value: number, unit: string) => PlanLine;

const GUIDE = "Apache Kafka's operations guide";
const CONTROLLER_BYTES = 5e9;

export function inputLines({ hardware, zones, outageSeconds, linkEfficiency }: Question, origins: Origins): PlanLine[] {
  const input: Input = (name, words, value, unit) =>
    line(name, words, origins.isSpecified(name) ? given(value, unit, 'specified') : borrowed(value, unit, 'default'));
  const part = (name: keyof typeof hardware, words: string, unit: string): PlanLine => {
    const value = hardware[name] as number;
    if (value === Infinity) return line(name, words, null, undefined, 'managed by the provider');
    const isGiven = origins.isSpecified(name);
    if (!isGiven && origins.optimized?.includes(name))
      return calc(name, words, value, unit, 'the smallest that satisfies the constraints');
    return line(name, words, isGiven ? given(value, unit, 'specified') : borrowed(value, unit, origins.hardwareSource));
  };
  return [
    ...givenLines({ ...origins.inputs, cores: null }, input).filter(({ name }) => !origins.unusedInputs.includes(name)),
    input('zones', 'zones', zones, 'count'),
    input('outageSeconds', 'consumer outage', outageSeconds, 's'),
    part('cores', 'cores per broker', 'count'),
    part('memoryBytes', 'memory per broker', 'bytes'),
    part('diskBytes', 'disk size per broker', 'bytes'),
    part('diskBytesPerSecond', 'disk throughput per broker', 'bytes/s'),
    part('networkBytesPerSecond', 'link speed, each direction', 'bytes/s'),
    line('linkEfficiency', 'link efficiency', borrowed(linkEfficiency * 100, '%', 'the rest is protocol overhead')),
    part('partitionsMax', 'partition replicas per broker, at most', 'count'),
  ];
}

function givenLines(inputs: CapacityInputs, lineOf: Input): PlanLine[] {
  const input = (name: keyof CapacityInputs & string, words: string, unit: string, factor = 1): PlanLine =>
    lineOf(name, words, (inputs[name] as number) * factor, unit);
  return [
    input('users', 'daily users', 'count'),
    input('messagesPerUser', 'messages per user per day', 'count'),
    input('recordBytes', 'message size', 'B'),
    input('peakFactor', 'peak-to-average ratio', 'ratio'),
    input('replicas', 'replication factor', 'count'),
    ...(inputs.cores === null ? [] : [input('cores', 'cores per machine', 'count')]),
    input('retentionSeconds', 'retention', 'days', 1 / DAY_SECONDS),
    input('targetUtilization', 'target utilization', '%', 100),
    input('consumerGroups', 'consumer groups', 'count'),
    ...(inputs.consumerMsPerRecord === null ? [] : [input('consumerMsPerRecord', 'processing time per record', 'ms')]),
    input('lagSeconds', 'lag served from page cache', 's'),
  ];
}

export function controllerSection(): PlanSection {
  return {
    title: 'Dedicated controllers',
    claim: 'C81',
    lines: [
      line(
        'controllers',
        'controllers',
        borrowed(CONTROLLERS, 'count', `${GUIDE}: 3 or 5, separate from the brokers; 3 tolerate one failure`),
      ),
      line(
        'controller-memory',
        'memory per controller',
        borrowed(CONTROLLER_BYTES, 'bytes', `${GUIDE}, for a typical cluster`),
      ),
      line(
        'controller-disk',
        'disk per controller',
        borrowed(CONTROLLER_BYTES, 'bytes', `${GUIDE}, for a typical cluster`),
      ),
    ],
  };
}
