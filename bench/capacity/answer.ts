/** Runs the capacity model for the flags of `mqlab capacity`. The summary, the JSON and the report show the result. */

import { sum } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS, durationSeconds, parseGrowth, YEAR_SECONDS } from '@mqlab/core/support/units.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { concat, en, inEnglish } from '@mqlab/reports/language/bilingual.ts';
import { adviceOf } from './advice.ts';
import { assumedOf } from './assumed.ts';
import type { CapacityInputs } from './estimate/inputs.ts';
import { assumedBatching, cpuNotes, hardwareNote, priceNotes, sourceOf } from './input/assumptions.ts';
import { type Calibrated, calibratedByMetrics, calibratedByTest } from './input/calibration.ts';
import { chooseConstants } from './input/constants.ts';
import { diskDoubts } from './input/disks.ts';
import { distributionNotes, distributionOf } from './input/distribution.ts';
import { type ChosenHardware, hardwareOf } from './input/hardware.ts';
import { countOf, defined, parseCapacityFlags, parsed } from './input/inputs.ts';
import { meanDiskBytes } from './input/live-disks.ts';
import { hasTopics, isLive, type Load, loadOf } from './input/load.ts';
import { inputsOf, policyOf, type QuestionFlags } from './input/question.ts';
import { hasRate, namesFactor } from './input/topic-fields.ts';
import { RECORDED_CONSTANTS } from './measurement/kafka/recorded.ts';
import { assessFullest } from './model/balance/fullest.ts';
import { explainPlan } from './model/explain.ts';
import { exhaustionOf, growsForever, questionAt } from './model/growth.ts';
import { optimize } from './model/optimize.ts';
import { DEFAULT_POLICY, type Hardware, type Question, type TopicLoad } from './model/question.ts';
import { EVEN_SPREAD, MODEL_LIMITS, planWarnings, validationText } from './model/warnings.ts';
import { tieringNotes } from './optimize.ts';
import { quotaNotes, violationsOf } from './providers/limits.ts';
import { providerOfHardware } from './providers/providers.ts';
import type { Answer, Outcome } from './result.ts';
import { sensitivityOf, type VariantOf } from './sensitivity.ts';
import { atMaximum, type Sizing, sizingOf, withEnoughPartitions, withoutPartitionLimit } from './sizing.ts';

const SMALLEST_DISK = en`The disk size is the logs plus the free space of the broker that has the least.`
  .zh`磁盘容量按日志加剩余空间计算，取最小的一台。`;
const OWN_DISKS = en`Each broker's disk size is its logs plus its free space.`
  .zh`每台 broker 的磁盘容量按它的日志加剩余空间计算。`;
const CHEAPEST = en`The hardware that you left open is the cheapest that fits. --optimize lists the alternatives.`
  .zh`未指定的硬件按够用且最便宜的选。加 --optimize 可列出备选方案。`;
const UNPRICED = en` Boot disks and the controllers' disks are not priced.`.zh`费用不含系统盘和 controller 的磁盘。`;

export async function answerOf(given: QuestionFlags): Promise<Answer> {
  const flags = withPeakFactor(given);
  // The optimizer takes only the load from a running cluster, and not its brokers.
  const keepsCluster = isLive(flags) && !flags.optimize;
  const chosen = hardwareOf(flags, keepsCluster);
  const policy = policyOf(flags);
  const askedBrokers = countOf('--brokers', flags.brokers, 100_000);
  const growth = parsed('--growth', flags.growth, parseGrowth);
  const isMaximum = askedBrokers !== undefined && !hasRate(flags) && !hasTopics(flags);
  const needsLoad = (['optimize', 'growth', 'egress'] as const).find((name) => flags[name] !== undefined);
  if (isMaximum && needsLoad !== undefined)
    throw new UsageError(`--${needsLoad} with --brokers needs a load, such as --ingress 100MB/s`);
  const loadFlags = isMaximum ? { ...flags, ingress: '1MB/s' } : flags;
  const load = await loadOf(loadFlags, chosen.hardware);
  const cluster = keepsCluster ? load.cluster : undefined;
  const brokers = askedBrokers ?? cluster?.brokers;
  const liveDisk = flags.diskSize === undefined && !chosen.hardware.rated ? (cluster?.diskBytes ?? null) : null;
  const distribution = distributionOf(load, flags.optimize ? undefined : brokers, chosen.hardware, liveDisk !== null);
  const diskBytes = liveDisk !== null && distribution !== null ? meanDiskBytes(cluster!.directories) : liveDisk;
  const hardware = diskBytes === null ? chosen.hardware : { ...chosen.hardware, diskBytes };
  const settings = settingsOf(flags, { ...load, cluster }, chosen, askedBrokers);
  const horizonSeconds = horizonOf(flags, load.topics);
  const choice = await chooseConstants(flags, equivalentInputs(flags, load.topics), hardware.cores);
  const { constants, loadTest = {}, test } = choice;

  const fitted: Question = { ...settings, topics: load.topics, hardware, prices: chosen.prices, constants };
  const tested: Calibrated = test === undefined ? { question: fitted, notes: [] } : calibratedByTest(fitted, test);
  const observed = load.cpu ? calibratedByMetrics(tested.question, load.cpu) : null;
  const today = (observed ?? tested).question;
  const asked = { ...chosen.space, brokers };
  const choices = { flags, asked, isOpen: chosen.isOpen };
  const forLoad = sizingOf(questionAt(today, growth ?? 1, horizonSeconds), choices);
  const sizing = isMaximum ? atMaximum(forLoad, choices) : forLoad;
  const { question, plan, sizedBy, space, optimized } = sizing;
  const violations = cluster === undefined ? violationsOf(question, plan.brokers) : [];
  const enough = withoutPartitionLimit(sizing, choices) ?? withEnoughPartitions(sizing, choices);
  const doubts = [...(load.doubts ?? []), ...diskDoubts(flags, question.hardware)];
  const [best] = brokers === undefined && optimized === null ? optimize(question, space) : [];
  const isBetter = best !== undefined && (violations.length > 0 || best.dollarsPerMonth < plan.cost.total! * 0.99);
  const isCheapest = optimized !== null && !flags.optimize && space === asked && violations.length === 0;
  const grows = !isMaximum && (growth !== undefined || horizonSeconds > 0);
  const exhaustion = grows
    ? exhaustionOf({ ...today, hardware: question.hardware }, plan.brokers, growth ?? 1, distribution ?? undefined)
    : null;

  const inputs = { ...equivalentInputs(flags, question.topics), targetUtilization: question.targetUtilization };
  const implied = defined({
    peakFactor: flags.peak,
    consumerGroups: flags.egress,
    retentionSeconds: flags.retention,
    recordBytes: flags.ingress && (flags.messagesPerSecond ?? flags.messagesPerDay),
  });
  const specified = { ...implied, ...parseCapacityFlags(flags).inputs, ...policy, ...chosen.overrides };
  const known = [...Object.keys(chosen.overrides), ...(liveDisk === null ? [] : ['diskBytes'])];
  const listed = chosen.catalog.instances.get(question.hardware.name);
  const instance = listed ?? chosen.catalog.instances.get(chosen.type.name)!;
  const origin = sourceOf(instance, chosen.catalog);
  const source = en`${instance.name} (${origin})`.zh`${instance.name}（${origin}）`;
  const sections = explainPlan(question, plan, {
    inputs,
    ruleInputs: { ...inputs, replicas: plan.demand.replicas },
    optimized: optimized === null ? [] : volumeFields(question.hardware),
    isSpecified: (name) => name in specified || known.includes(name),
    unusedInputs: [
      ...(isByUsers(flags) ? [] : ['users', 'messagesPerUser']),
      ...(hasTopics(flags) ? Object.keys(load.topics[0]!) : []),
    ],
    hardwareSource: source.en,
    pricesSource: chosen.catalog.pricesSource,
    constantsLabel: constants === RECORDED_CONSTANTS || constants.cluster !== undefined ? 'recorded' : 'measured',
  });
  const isAssumed = flags.instance === undefined && (optimized === null || listed === undefined);
  const [cpu, batching] = [cpuNotes(question, observed?.source ?? tested.source), assumedBatching(question, plan)];
  const values = listed === undefined ? source : origin;
  const machine = isAssumed
    ? hardwareNote(hardware, known, source)
    : en`Values and prices: ${values}.`.zh`规格和价格来源：${values}。`;
  const remarks = [
    ...(sizedBy === 'cpu' ? batching : []),
    ...planWarnings(question, plan, enough?.question.topics),
    ...quotaNotes(question, plan.brokers),
    ...(space.ignoresQuota && sizedBy === 'disk-size' ? tieringNotes(question, asked) : []),
    ...doubts,
    ...load.notes,
    ...chosen.notes,
    ...(choice.notes ?? []),
    ...(liveDisk === null ? [] : [distribution === null ? SMALLEST_DISK : OWN_DISKS]),
    ...distributionNotes(load, distribution),
    concat(machine, plan.cost.controllers > 0 && UNPRICED),
    ...(isCheapest ? [CHEAPEST] : []),
    ...(hardware.provider === undefined && !chosen.hasOwnPrices ? priceNotes(question, plan, chosen.catalog) : []),
    ...(sizedBy === 'cpu' ? [] : batching),
    ...cpu.notes,
    ...tested.notes,
    ...(observed?.notes ?? []),
    validationText(question, { ...plan, bottleneck: sizedBy }),
  ];
  const notes = remarks.map(inEnglish);
  const result = {
    mode: isMaximum ? 'maximum' : brokers === undefined ? 'size' : 'headroom',
    question,
    plan,
    sizedBy,
    violations,
    isOptimized: optimized !== null,
    isVolumeFitted: optimized !== null && space.diskBytes === undefined && volumeFields(question.hardware).length > 0,
    assumed: assumedOf(flags, chosen, known, optimized !== null),
    alternatives: flags.optimize ? optimized!.alternatives : null,
    cheapest: isCheapest ? optimized.cheapest : isBetter ? best : null,
    outlook: grows ? { given: flags.growth ?? null, factorPerYear: growth ?? 1, horizonSeconds, exhaustion } : null,
  } as const;
  const answer: Answer = {
    ...result,
    balance: null,
    sensitivity: null,
    repartitioned: null,
    space: asked,
    advice: adviceOf(result, today, space, optimized?.alternatives ?? []),
    inputs,
    catalog: chosen.catalog,
    sections,
    loadTest,
    remarks,
    notes,
    doubts,
    reported: load.reported ?? [],
    limits: [...violations.map(({ message }) => message.en), ...notes, ...MODEL_LIMITS, ...cpu.method],
  };
  const even = { ...answer, repartitioned: enough && withSizing(answer, enough, cluster !== undefined) };
  const judged = distribution === null ? even : withFullest(even, assessFullest(question, plan, distribution, today));
  const variantOf: VariantOf = (change, topics) => {
    const other = hardwareOf({ ...flags, ...change }, keepsCluster, chosen.catalog);
    const machine = diskBytes === null ? other.hardware : { ...other.hardware, diskBytes };
    const changed = { ...today, ...policyOf(change), topics, hardware: machine };
    return {
      question: questionAt(changed, growth ?? 1, horizonSeconds),
      space: { ...other.space, brokers },
      distribution: distribution && distributionOf(load, brokers, other.hardware, liveDisk !== null),
    };
  };
  return { ...judged, sensitivity: sensitivityOf(judged, loadFlags, load, variantOf) };
}

/** Advice on machines and partitions stays that for an even spread. */
function withFullest(even: Answer, { plan, balance }: ReturnType<typeof assessFullest>): Answer {
  const keepsPartitionAdvice = balance.fullest === null || plan.topicConstraints.some(({ holds }) => !holds);
  const { moreBrokers } = even.advice;
  const isTooFew = plan.constraints.some(({ brokers }) => brokers > (moreBrokers?.brokers ?? 0));
  return {
    ...even,
    plan,
    balance,
    limits: even.limits.map((each) =>
      each === EVEN_SPREAD ? 'All topics are assumed to peak at the same time.' : each,
    ),
    sizedBy: balance.holdsIfEven ? plan.bottleneck : even.sizedBy,
    advice: { ...even.advice, moreBrokers: isTooFew ? null : moreBrokers },
    repartitioned: keepsPartitionAdvice ? even.repartitioned : null,
  };
}

/** @param isRunning Whether the cluster exists, so that the limits of an order do not apply. */
function withSizing(
  answer: Answer,
  { question, plan, sizedBy, space, optimized }: Sizing,
  isRunning: boolean,
): Outcome {
  const result = { mode: answer.mode, question, plan, sizedBy, isOptimized: optimized !== null, outlook: null };
  return {
    ...result,
    violations: isRunning ? [] : violationsOf(question, plan.brokers),
    alternatives: answer.alternatives && (optimized?.alternatives ?? []),
    advice: adviceOf(result, question, space, []),
  };
}

/** Returns the fields that are ordered separately from the instance. */
function volumeFields(hardware: Hardware): (keyof Hardware)[] {
  if (hardware.hasLocalDisk || !providerOfHardware(hardware)?.volume) return [];
  return hardware.provisionedBytesPerSecond === undefined ? ['diskBytes'] : ['diskBytes', 'diskBytesPerSecond'];
}

/** `--peak 3x` is no load, and applies to all topics. */
function withPeakFactor({ peak, ...flags }: QuestionFlags): QuestionFlags {
  if (peak === undefined) return flags;
  if (namesFactor(peak) && flags.peakFactor === undefined) return { ...flags, peakFactor: peak };
  if (!hasTopics(flags)) return { ...flags, peak };
  throw new UsageError(`--peak ${peak}: this is the rate of one topic. For several, use --peak-factor`);
}

/** A provider's cluster spans three zones, or two if only that divides the given brokers. */
function settingsOf(flags: QuestionFlags, { topics, cluster }: Load, { hardware }: ChosenHardware, brokers?: number) {
  const provider = providerOfHardware(hardware);
  const usual = provider?.zones?.findLast((each) => (brokers ?? 0) % each === 0) ?? Math.min(3, brokers ?? 3);
  const replicas = topics.reduce((most, each) => Math.max(most, each.replicas), 1);
  const settings = {
    ...DEFAULT_POLICY,
    zones: cluster?.zones ?? (provider === undefined ? 1 : usual),
    // Without replication, no other broker can take over the load.
    tolerate: replicas === 1 ? 0 : 1,
    targetUtilization: provider?.targetUtilization ?? DEFAULT_POLICY.targetUtilization,
    tls: provider?.usesTls ?? false,
    ...policyOf(flags),
  };
  if (settings.tolerate === 'zone' && settings.zones < 2)
    throw new UsageError('--tolerate zone: needs at least 2 zones, such as --zones 3');
  if (brokers !== undefined && brokers < replicas)
    throw new UsageError(
      `--brokers ${brokers}: a replication factor of ${replicas} needs at least ${replicas} brokers. ` +
        `Use --brokers ${replicas}${isLive(flags) ? '' : ` or --replicas ${brokers}`}`,
    );
  return settings;
}

function horizonOf({ horizon, growth }: QuestionFlags, topics: readonly TopicLoad[]): number {
  const isUnbounded = topics.some(growsForever);
  if (horizon === undefined) return isUnbounded ? YEAR_SECONDS : 0;
  if (growth === undefined && !isUnbounded) throw new UsageError('--horizon needs --growth, or an unlimited retention');
  return durationSeconds('--horizon', horizon);
}

function isByUsers(flags: QuestionFlags): boolean {
  if ((flags.users ?? flags.messagesPerUser) !== undefined) return true;
  return !hasRate(flags) && !hasTopics(flags) && flags.brokers === undefined;
}

/** Describes any load as one topic with users and messages, which the rule of thumb and the JSON field `inputs` need. */
function equivalentInputs(flags: QuestionFlags, topics: readonly TopicLoad[]): CapacityInputs {
  const inputs = inputsOf(flags);
  const total = sum(topics, (each) => each.bytesPerSecond);
  if (isByUsers(flags) && flags.growth === undefined) {
    const { peakFactor, retentionSeconds, consumerGroups } = topics[0]!;
    return { ...inputs, peakFactor, retentionSeconds, consumerGroups };
  }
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
