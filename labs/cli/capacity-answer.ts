/** Runs the capacity model for the flags of `mqlab capacity`. The summary, the JSON and the report show the result. */

import type { Figures } from '@mqlab/bench/capacity/figures.ts';
import { type CapacityInputs, DAY_SECONDS } from '@mqlab/bench/capacity/inputs.ts';
import { RECORDED_CONSTANTS } from '@mqlab/bench/capacity/kafka/recorded.ts';
import { type LiveCluster, readLiveCluster } from '@mqlab/bench/capacity/live-cluster.ts';
import { withLoadTestLines } from '@mqlab/bench/capacity/load-test.ts';
import { CATALOG, type Catalog } from '@mqlab/bench/capacity/model/catalog.ts';
import { partitionsOf } from '@mqlab/bench/capacity/model/constraints.ts';
import { sum } from '@mqlab/bench/capacity/model/demand.ts';
import { explainPlan } from '@mqlab/bench/capacity/model/explain.ts';
import { brokersForLoad } from '@mqlab/bench/capacity/model/explain-brokers.ts';
import { DEFAULT_POLICY, type Question, scaled, type TopicLoad } from '@mqlab/bench/capacity/model/question.ts';
import { assessCluster, type ClusterPlan, sizeCluster } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { MODEL_LIMITS, validationNote, warningsOf } from '@mqlab/bench/capacity/model/warnings.ts';
import type { PlanSection } from '@mqlab/bench/capacity/plan.ts';
import { BACKGROUND_LOAD_MAX } from '@mqlab/bench/measure/rounds.ts';
import { withAdmin } from '@mqlab/core/cli/kit/client-options.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { RECORDED_LOAD_TEST } from '../catalog/capacity/recorded.ts';
import { assumedHardware, assumedPrices } from './capacity-assumptions.ts';
import { chooseConstants } from './capacity-constants.ts';
import { durationSeconds, parseCapacityFlags } from './capacity-inputs.ts';
import {
  countOf,
  hardwareOf,
  hasRate,
  inputsOf,
  policyOf,
  type QuestionFlags,
  topicOf,
  workloadOf,
} from './capacity-question.ts';

export interface Answer {
  /** `size` finds the brokers for a load, `maximum` the load for the brokers, and `headroom` is given both. */
  readonly mode: 'size' | 'maximum' | 'headroom';
  readonly question: Question;
  readonly plan: ClusterPlan;
  readonly inputs: CapacityInputs;
  readonly catalog: Catalog;
  readonly sections: readonly PlanSection[];
  /** The load test that the costs were derived from. Empty if there was none. */
  readonly loadTest: Readonly<Figures>;
  /** Assumptions and warnings that the summary shows. */
  readonly notes: readonly string[];
  /** Everything in `notes`, plus the limits of the model and its constants. */
  readonly limits: readonly string[];
}

const SAMPLE_SECONDS_MAX = 3600;

export async function answerOf(flags: QuestionFlags): Promise<Answer> {
  const isLive = flags.bootstrapServer !== undefined && !flags.measure;
  const { catalog, prices, overrides, source, ...chosen } = hardwareOf(flags, isLive);
  const policy = policyOf(flags);
  const specified = { ...parseCapacityFlags(flags).inputs, ...policy, ...overrides };
  const askedBrokers = countOf('--brokers', flags.brokers, 100_000);
  const live = isLive ? await liveClusterOf(flags) : null;
  const brokers = askedBrokers ?? live?.brokers;
  const hasLoad = hasRate(flags) || flags.workload !== undefined || live !== null;
  const mode = brokers === undefined ? 'size' : hasLoad ? 'headroom' : 'maximum';
  const topics = topicsOf(mode === 'maximum' ? { ...flags, ingress: '1MB/s' } : flags, live);
  const replicas = topics.reduce((most, each) => Math.max(most, each.replicas), 1);
  const zones = policy.zones ?? live?.zones ?? 1;
  // Without replication, no other broker can take over the load.
  const tolerate = policy.tolerate ?? (replicas === 1 ? 0 : 1);
  if (tolerate === 'zone' && zones < 2)
    throw new UsageError('--tolerate zone: needs at least 2 zones, such as --zones 3');
  if (askedBrokers !== undefined && askedBrokers < replicas)
    throw new UsageError(
      `--brokers ${askedBrokers}: a replication factor of ${replicas} needs at least ${replicas} brokers. ` +
        `Use --brokers ${replicas}${live === null ? ` or --replicas ${askedBrokers}` : ''}`,
    );
  const liveDisk = flags.diskSize === undefined ? (live?.diskBytes ?? null) : null;
  const hardware = liveDisk === null ? chosen.hardware : { ...chosen.hardware, diskBytes: liveDisk };
  const choice = await chooseConstants(flags, equivalentInputs(flags, topics), hardware.cores);
  const { constants, loadTest = {} } = choice;

  let question: Question = {
    ...DEFAULT_POLICY,
    ...policy,
    zones,
    tolerate,
    topics,
    hardware,
    prices,
    constants,
  };
  let plan = planOf(question, brokers);
  if (mode === 'maximum') {
    question = scaled(question, plan.headroom?.factor ?? 1);
    plan = planOf(question, brokers);
  }

  const inputs = equivalentInputs(flags, question.topics);
  const isRecorded = constants === RECORDED_CONSTANTS;
  const sections = explainPlan(question, plan, {
    inputs,
    isSpecified: (name) => name in specified || (name === 'diskBytes' && liveDisk !== null),
    unusedInputs: [
      ...(isByUsers(flags) ? [] : ['users', 'messagesPerUser']),
      ...(live === null && flags.workload === undefined ? [] : Object.keys(topics[0]!)),
    ],
    hardwareSource: source,
    pricesSource: catalog.pricesSource,
    constantsLabel: isRecorded || constants.cluster !== undefined ? 'recorded' : 'measured',
  });
  const { system, machine, backgroundLoad, method } = constants;
  const shared = backgroundLoad > BACKGROUND_LOAD_MAX ? ' that was shared with other programs' : '';
  const known = [...Object.keys(overrides), ...(liveDisk === null ? [] : ['diskBytes'])];
  const notes = [
    ...warningsOf(question, plan),
    ...(live?.warnings ?? []),
    ...(choice.warnings ?? []),
    ...(liveDisk === null ? [] : ['The disk size is the logs plus the free space of the broker that has the least.']),
    ...(flags.instance === undefined ? [assumedHardware(hardware, known, source)] : []),
    ...(catalog.prices === CATALOG.prices && !hardware.freeReplication ? assumedPrices(question, plan) : []),
    (constants.cluster === undefined ? '' : 'A client cannot measure the CPU time of your brokers. ') +
      `CPU costs were measured for ${system} on a ${machine.cores}-core machine${shared}. ` +
      'They assume large batches, and can be several times higher at low rates.' +
      (isRecorded ? ' Use --measure to measure yours.' : ''),
    validationNote(question, plan),
  ];
  return {
    mode,
    question,
    plan,
    inputs,
    catalog,
    sections,
    loadTest,
    notes,
    limits: [...notes, ...MODEL_LIMITS, `Method of the CPU measurement: ${method}`],
  };
}

export function jsonOf({ mode, question, plan, inputs, sections, loadTest, limits }: Answer): object {
  const { topics, hardware, prices, constants, ...policy } = question;
  const { demand, ...results } = plan;
  const { machine, at, command } = constants;
  return {
    ...results,
    brokersByThroughput: brokersForLoad(plan),
    mode,
    inputs,
    topics: demand.topics.map((each) => ({
      ...each.topic,
      diskRatio: each.diskRatio,
      partitions: partitionsOf(each, plan.brokers),
    })),
    traffic: { average: demand.average, peak: demand.peak },
    hardware,
    policy,
    prices,
    constants,
    measured: { machine, at, command },
    sections: withLoadTestLines(sections, { ...RECORDED_LOAD_TEST, ...loadTest }),
    limits,
  };
}

function planOf(question: Question, brokers: number | undefined): ClusterPlan {
  try {
    return brokers === undefined ? sizeCluster(question) : assessCluster(question, brokers);
  } catch (error) {
    if (error instanceof RangeError) throw new UsageError(`${error.message}. Check the load and the hardware flags.`);
    throw error;
  }
}

function isByUsers(flags: QuestionFlags): boolean {
  if ((flags.users ?? flags.messagesPerUser) !== undefined) return true;
  const isLive = flags.bootstrapServer !== undefined && !flags.measure;
  return !hasRate(flags) && !isLive && (flags.workload ?? flags.brokers) === undefined;
}

function topicsOf(flags: QuestionFlags, live: LiveCluster | null): TopicLoad[] {
  if (live === null)
    return flags.workload === undefined ? [topicOf('topic', flags)] : workloadOf(flags.workload, flags);
  const peakFactor = flags.peakFactor === undefined ? 1 : inputsOf(flags).peakFactor;
  return live.topics.map((topic) => ({ ...topic, peakFactor }));
}

async function liveClusterOf(flags: QuestionFlags): Promise<LiveCluster> {
  const seconds = durationSeconds('--sample', flags.sample ?? '10s');
  if (seconds > SAMPLE_SECONDS_MAX) throw new UsageError(`--sample ${flags.sample}: expected at most 1h, such as 30s`);
  const live = await withAdmin('capacity', flags, (admin) => {
    note(`Watching ${flags.bootstrapServer} for ${seconds} s`);
    return readLiveCluster(admin, seconds);
  });
  if (live.topics.length === 0)
    throw new UsageError(`--bootstrap-server ${flags.bootstrapServer}: the cluster has no topics`);
  const sampled = `The load is that of a ${seconds} s sample. Use --peak-factor if your peak is higher.`;
  return { ...live, warnings: [sampled, ...live.warnings] };
}

/** Describes any load as one topic with users and messages, which the rule of thumb and the JSON field `inputs` need. */
function equivalentInputs(flags: QuestionFlags, topics: readonly TopicLoad[]): CapacityInputs {
  const inputs = inputsOf(flags);
  const total = sum(topics, (each) => each.bytesPerSecond);
  if (isByUsers(flags)) return inputs;
  if (total === 0) return { ...inputs, users: 0 };
  const mean = (of: (topic: TopicLoad) => number): number =>
    topics.length === 1 ? of(topics[0]!) : sum(topics, (each) => of(each) * each.bytesPerSecond) / total;
  const records = sum(topics, (each) => each.bytesPerSecond / each.recordBytes);
  return {
    ...inputs,
    users: 1,
    messagesPerUser: records * DAY_SECONDS,
    recordBytes: topics.length === 1 ? topics[0]!.recordBytes : total / records,
    peakFactor: mean((each) => each.peakFactor),
    replicas: mean((each) => each.replicas),
    retentionSeconds: mean((each) => each.retentionSeconds),
    consumerGroups: mean((each) => each.consumerGroups),
  };
}
