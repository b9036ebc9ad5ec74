/** The capacity model for a load in users and messages, on the default instance type. The functions are pure. */

import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { inEnglish } from '@mqlab/reports/language/bilingual.ts';
import { RECORDED_CONSTANTS } from '../measurement/kafka/recorded.ts';
import { CATALOG, DEFAULT_INSTANCE } from '../model/catalog.ts';
import type { Compression } from '../model/constants.ts';
import { explainPlan } from '../model/explain.ts';
import { brokersForLoad } from '../model/explain-brokers.ts';
import { DEFAULT_POLICY, type Question } from '../model/question.ts';
import { sizeCluster } from '../model/size-cluster.ts';
import { MODEL_LIMITS, planWarnings, validationText } from '../model/warnings.ts';
import { violationsOf } from '../providers/limits.ts';
import { type Figures, withFallback } from './figures.ts';
import type { CapacityInputs } from './inputs.ts';
import { constantsOfLoadTest, disturbanceNotes, hasThroughput, withLoadTestLines } from './measured-limits.ts';
import type { PlanSection } from './plan-line.ts';

export interface Plan {
  readonly sections: readonly PlanSection[];
  readonly brokers: number;
  /** The brokers needed for the load alone, without a spare. */
  readonly brokersByThroughput: number;
  readonly limits: readonly string[];
  /** The Chinese text of each limit that depends on the plan. */
  readonly chinese: Readonly<Record<string, string>>;
}

interface PlanOptions {
  /** The inputs that the user gave. The others are reported as defaults. Default: all. */
  readonly said?: ReadonlySet<keyof CapacityInputs> | undefined;
  /** The inputs of the rule of thumb that is shown for comparison. Default: those of the plan. */
  readonly ruleInputs?: CapacityInputs | undefined;
  /** Recorded throughput, used if other programs disturbed the load test. */
  readonly fallback?: Readonly<Figures>;
}

const INSTANCE = CATALOG.instances.get(DEFAULT_INSTANCE)!;

/** @param loadTest The results of a load test. Without a produce throughput, the recorded costs of Kafka are used. */
export function questionOf(inputs: CapacityInputs, loadTest: Readonly<Figures> = {}): Question {
  const { users, messagesPerUser, cores, targetUtilization, lagSeconds, compression, ...topic } = inputs;
  const bytesPerSecond = (users * messagesPerUser * topic.recordBytes) / DAY_SECONDS;
  const hardware =
    cores === null
      ? INSTANCE
      : { ...INSTANCE, name: 'custom', cores, dollarsPerHour: null, freeReplication: false, provider: undefined };
  // The result of a load test holds for its own batches.
  const batching = hasThroughput(loadTest) && { producers: 1, batchBytes: 65_536 };
  return {
    ...DEFAULT_POLICY,
    zones: cores === null ? 3 : 1,
    tolerate: topic.replicas === 1 ? 0 : 1,
    targetUtilization,
    lagSeconds,
    topics: [{ ...topic, name: 'topic', bytesPerSecond, compression: compression as Compression, ...batching }],
    hardware,
    prices: CATALOG.prices,
    constants: hasThroughput(loadTest)
      ? { ...RECORDED_CONSTANTS, ...constantsOfLoadTest(loadTest, inputs, hardware.cores) }
      : RECORDED_CONSTANTS,
  };
}

/**
 * Sizes a cluster for a workload, and lists every value with its formula or origin. To choose the hardware, the zones
 * or the failure to survive, use `sizeCluster`.
 *
 * @param loadTest The `figures` of a load test by the capacity lab. Default: the recorded costs of Apache Kafka.
 * @throws RangeError if no number of brokers satisfies a constraint.
 * @example
 * const { brokers } = planCapacity({ ...PLAN_INPUTS, users: 5e6 });
 */
export function planCapacity(
  inputs: CapacityInputs,
  loadTest: Readonly<Figures> = {},
  options: PlanOptions = {},
): Plan {
  const { said, ruleInputs, fallback } = options;
  const figures = withFallback(loadTest, fallback);
  const question = questionOf(inputs, figures);
  const plan = sizeCluster(question);
  const sections = explainPlan(question, plan, {
    inputs,
    ruleInputs,
    isSpecified: (name) =>
      (inputs[name as keyof CapacityInputs] ?? null) !== null && said?.has(name as never) !== false,
    unusedInputs: [],
    hardwareSource: `${INSTANCE.name} (${INSTANCE.source})`,
    pricesSource: CATALOG.pricesSource,
    constantsLabel: hasThroughput(loadTest) && figures === loadTest ? 'measured' : 'recorded',
  });
  const notes = [
    ...violationsOf(question, plan.brokers).map(({ message }) => message),
    ...planWarnings(question, plan),
    ...disturbanceNotes(loadTest, figures !== loadTest),
    validationText(question, plan),
  ];
  return {
    sections: withLoadTestLines(sections, figures),
    brokers: plan.brokers,
    brokersByThroughput: brokersForLoad(plan),
    limits: [...notes.map(inEnglish), ...MODEL_LIMITS],
    chinese: Object.fromEntries(notes.map(({ en, zh }) => [en, zh])),
  };
}
