/** The first screen of `mqlab capacity`: the answer, the utilization of each constraint, and the assumptions. */

import type { Alternative } from '@mqlab/bench/capacity/model/alternatives.ts';
import type { Constants } from '@mqlab/bench/capacity/model/constants.ts';
import { partitionsOf } from '@mqlab/bench/capacity/model/constraints.ts';
import { sum } from '@mqlab/bench/capacity/model/demand.ts';
import type { Hardware, Question, TopicLoad } from '@mqlab/bench/capacity/model/question.ts';
import { groupOf, type Recovery } from '@mqlab/bench/capacity/model/recovery.ts';
import { type ClusterPlan, type Constraint, sizeCluster } from '@mqlab/bench/capacity/model/size-cluster.ts';
import type { TopicConstraint } from '@mqlab/bench/capacity/model/topic-constraints.ts';
import { withTieredStorage } from '@mqlab/bench/capacity/providers/limits.ts';
import { alternativeFlags, machinesText } from '@mqlab/bench/capacity/providers/order.ts';
import { ruleOfThumb } from '@mqlab/bench/capacity/rule-of-thumb.ts';
import { table } from '@mqlab/core/cli/kit/table.ts';
import { visibleName } from '@mqlab/core/cli/kit/visible.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { padded, wrapped } from '../../kit/wide-text.ts';
import type { Answer } from '../result.ts';
import { counted, dollars, percent, perDisk, quantity, rate, size, time } from '../text.ts';
import { isMisplaced } from './balance.ts';
import { failureText, hasFittedDisks, sizedForText, zoneLossText } from './caveats.ts';
import { cpuUseText, cpuWarning } from './cpu.ts';
import { headline, headlineNotes, isIdle, isMinimal, isNoHeadroom, shownBottleneck } from './headline.ts';
import {
  carriesLoad,
  cheaperText,
  costText,
  growthFactor,
  growthText,
  orderText,
  saferText,
  tradeOffText,
} from './order.ts';
import { lacksPartitions } from './partitions.ts';

export { dollars, rate, size, time } from '../text.ts';
export { failureText } from './caveats.ts';
export { headline, headlineNotes, writeStopText } from './headline.ts';

const WIDTH = 100;
const LABEL_WIDTH = 12;
/** The command adds one line, which makes 40. */
const LINES_MAX = 39;

export function hardwareText(each: Hardware): string {
  if (each.rated !== undefined) return `rated for ${rate(each.rated.ingress)} in and ${rate(each.rated.egress)} out`;
  return (
    `${counted(each.cores, 'core')}, ${formatNumber(each.memoryBytes / 2 ** 30)} GiB, ` +
    `${perDisk(each, each.diskBytes, size)} disk at ${perDisk(each, each.diskBytesPerSecond, rate)}, ` +
    `${formatNumber((each.networkBytesPerSecond * 8) / 1e9)} Gbit/s`
  );
}

/** Kafka does not move the replicas of a failed broker, so the failure changes only throughput and CPU. */
export function constraintsHeading({ question, plan }: Answer): string {
  if (question.hardware.rated !== undefined) return "At peak, by the provider's rating, which allows for a failed zone";
  const spread =
    question.tolerate === 0 ? '' : ` (disk-size and partitions count all ${counted(plan.brokers, 'broker')})`;
  return `At peak, with ${failureText(question)}${spread}`;
}

export function compressionText({ compression, compressionRatio }: TopicLoad): string {
  if (compressionRatio === undefined) return compression;
  return `${compression === 'none' ? '' : `${compression} `}${compressionRatio}:1 (given)`;
}

export const CONSTRAINT_COLUMNS = ['Constraint', 'Per broker', 'Capacity', 'Used', 'Limit', 'Brokers needed'];

export function constraintColumns({ balance }: Answer): string[] {
  return balance?.fullest ? CONSTRAINT_COLUMNS.with(1, 'Fullest broker') : CONSTRAINT_COLUMNS;
}

/** The demand of these constraints is not that of a broker. */
const SCOPES: Readonly<Record<string, string>> = {
  consumers: ' per group',
  'partition-throughput': ' per partition',
  'partition-size': ' per disk',
};

export function constraintRow(constraint: Constraint | TopicConstraint): string[] {
  const { name, demand, capacity, unit, utilization, limit } = constraint;
  const needed = 'brokers' in constraint ? formatNumber(constraint.brokers) : '';
  if (name === 'availability') return [name, '', '', '', '', needed];
  const amount = (value: number): string => quantity(unit === 'cores' ? Number(value.toFixed(2)) : value, unit);
  const perBroker = name === 'partitions' ? counted(demand, 'replica') : amount(demand) + (SCOPES[name] ?? '');
  return [name, perBroker, amount(capacity), percent(utilization), percent(limit), needed];
}

function recoveryText(recovery: Recovery, what: string): string {
  if (recovery.seconds === null)
    return `never finishes, because the load leaves no spare capacity (${recovery.limitedBy})`;
  return `at least ${time(recovery.seconds)} ${what} (${size(recovery.bytes)}, limited by ${recovery.limitedBy})`;
}

/** Describes the consumers of the topic that takes longest to catch up. */
function slowestConsumersText(question: Question, { demand, brokers }: ClusterPlan): string {
  const { each, consumers } = demand.topics
    .filter(({ topic }) => topic.consumerGroups > 0)
    .map((each) => ({ each, ...groupOf(each, question, brokers) }))
    .map((group) => ({ ...group, busy: group.each.topic.bytesPerSecond / group.bytesPerSecond }))
    .reduce((slowest, group) => (group.busy > slowest.busy ? group : slowest));
  if (each.topic.consumerMsPerRecord === null)
    return `one consumer per partition, each at ${rate(question.partitionBytesPerSecond)}`;
  const partitions = partitionsOf(each, brokers);
  const topic = demand.topics.length > 1 ? ` of ${each.topic.name}` : '';
  return consumers < partitions
    ? `the ${counted(consumers, 'consumer')} that the peak${topic} needs, on ${counted(partitions, 'partition')}`
    : `${counted(consumers, 'consumer')}${topic}, one per partition`;
}

function drainText(question: Question, plan: ClusterPlan, drain: Recovery, byBrokers: Recovery): string {
  const outage = `after a consumer outage of ${time(question.outageSeconds)}`;
  const consumers = `assuming ${slowestConsumersText(question, plan)}`;
  if (drain.limitedBy !== 'consumers')
    return `${recoveryText(drain, `to catch up ${outage}`)}${drain.seconds === null ? '' : `, ${consumers}`}`;
  const result = drain.seconds === null ? 'never catches up' : `${time(drain.seconds)} to catch up`;
  return (
    `${result} ${outage} (${size(drain.bytes)}), ${consumers}. ` +
    `The brokers need at least ${time(byBrokers.seconds!)} (${byBrokers.limitedBy})`
  );
}

function partitionsText({ partitions, demand: { topics }, brokers }: ClusterPlan): string {
  const total = formatNumber(partitions);
  if (topics.length === 1) return total;
  const each = topics.map((one) => `${one.topic.name} ${formatNumber(partitionsOf(one, brokers))}`).join(', ');
  const listed = `${total}: ${each}`;
  return listed.length <= WIDTH - LABEL_WIDTH ? listed : `${total} in ${counted(topics.length, 'topic')}`;
}

function crossZoneText(
  { hardware, prices, fetchFromFollower }: Question,
  { demand: { average } }: ClusterPlan,
): string {
  const total = `${rate(average.crossZone)} on average${fetchFromFollower ? ' with follower fetching' : ''}`;
  if (prices.crossZonePerGib === 0) return `${total} (not billed)`;
  if (average.crossZoneReplication === 0) return total;
  return `${total}, of which ${rate(average.crossZoneReplication)} is replication (${hardware.freeReplication ? 'not billed' : 'billed'})`;
}

/** The rule knows one replication factor, so it gets the highest. */
function ruleText({ inputs, plan }: Answer): string {
  const { replicas } = plan.demand;
  const { peakBytesPerSecond, brokersBracketUp } = ruleOfThumb({ ...inputs, replicas });
  const formula = `2 × ⌈${rate(peakBytesPerSecond)} at peak × ${counted(replicas, 'replica')} / 100 MB/s⌉ + 1`;
  return `the rule of thumb ${formula} gives ${counted(brokersBracketUp, 'broker')}`;
}

function headroomText(answer: Answer): string | null {
  const { mode, plan, isOptimized, outlook } = answer;
  const { headroom } = plan;
  if (mode !== 'size' || headroom === null) return null;
  if (lacksPartitions(answer)) return `none: these partitions sustain ${formatNumber(headroom.factor)} × this load`;
  const advice = isOptimized && outlook === null ? '. For more, use --growth and --horizon' : '';
  if (hasFittedDisks(answer)) {
    const factor = isNoHeadroom(headroom.factor) ? 'none' : `${formatNumber(headroom.factor)} × this load`;
    return `${factor} on the disks, which are sized to fit${advice}`;
  }
  return isNoHeadroom(headroom.factor)
    ? `none: ${headroom.limitedBy} is at its limit${advice}`
    : `${formatNumber(headroom.factor)} × this load, until ${headroom.limitedBy} reaches its limit${advice}`;
}

export function retentionText({ retentionSeconds, isUnlimited, retentionBytes, compactedBytes }: TopicLoad): string {
  const limits = [
    !isUnlimited && retentionSeconds > 0 && time(retentionSeconds),
    retentionBytes !== undefined && `${size(retentionBytes)} per partition`,
    compactedBytes !== undefined && 'by compaction',
  ];
  return limits.filter(Boolean).join(' or ') || 'unlimited';
}

function loadText({ question: { topics }, outlook }: Answer): string {
  const [average, peak] = [sum(topics, (t) => t.bytesPerSecond), sum(topics, (t) => t.bytesPerSecond * t.peakFactor)];
  const factor = outlook === null ? 1 : growthFactor(outlook);
  const when = factor === 1 ? '' : `${rate(average / factor)} today. In ${time(outlook!.horizonSeconds)}: `;
  const rates = `${when}${rate(average)} on average, ${rate(peak)} at peak`;
  if (topics.length > 1) return `${rates}, ${counted(topics.length, 'topic')}`;
  const { replicas, consumerGroups } = topics[0]!;
  const compression = compressionText(topics[0]!);
  const retention = `retention ${retentionText(topics[0]!)}`;
  const codec = compression === 'none' ? '' : `, ${compression}`;
  return `${rates}, ${counted(replicas, 'replica')}, ${retention}, ${counted(consumerGroups, 'consumer group')}${codec}`;
}

export type Fact = readonly [label: string, text: string];

export function setupFacts(answer: Answer): Fact[] {
  const { question } = answer;
  const facts: (readonly [string, string | null])[] = [
    [
      carriesLoad(answer) && !lacksPartitions(answer) ? 'Order' : 'Too small',
      isMisplaced(answer) ? null : orderText(answer),
    ],
    ['Safer', lacksPartitions(answer) ? null : saferText(answer)],
    ['Broker', `${question.hardware.name}: ${hardwareText(question.hardware)}`],
    ['Load', loadText(answer)],
    ['Assumes', sizedForText(answer)],
    ['Zone loss', zoneLossText(answer)],
    ...clusterFacts(question.constants),
  ];
  return facts.filter((fact): fact is Fact => fact[1] !== null);
}

function clusterFacts({ cluster, codecs }: Constants): Fact[] {
  if (cluster === undefined) return [];
  const ratios = Object.entries(codecs).map(([name, { diskRatio }]) => `${name} ${formatNumber(diskRatio.median)}`);
  const text =
    `Log bytes per payload byte: ${ratios.join(', ')}. One partition with ${counted(cluster.replicas, 'replica')}: ` +
    `at least ${rate(cluster.produceBytesPerSecond)} in and ${rate(cluster.fetchBytesPerSecond)} out. ` +
    'A client cannot measure CPU time, disk throughput or link speed';
  return [['Measured', text]];
}

/** For a machine without a price, where the optimizer has nothing to say. */
function smallerClusters(question: Question, brokers: number): string {
  const { topics, hardware } = question;
  const alternatives: Readonly<Record<string, Question>> = {
    '--disk-size 16TB': { ...question, hardware: { ...hardware, diskBytes: 16e12, disks: 1 } },
    'tiered storage (--local-retention 1d)': { ...question, topics: withTieredStorage(topics, 86_400, hardware) },
  };
  return Object.entries(alternatives)
    .map(([flag, changed]) => [flag, sizeCluster(changed, 1).brokers] as const)
    .filter(([, fewer]) => fewer < brokers)
    .map(([flag, fewer], at) => `${at === 0 ? counted(fewer, 'broker') : formatNumber(fewer)} with ${flag}`)
    .join(', or ');
}

export function resultFacts(answer: Answer): Fact[] {
  const { mode, question, plan, sections, advice } = answer;
  const { demand, rebuild, drain, drainByBrokers } = plan;
  const [isCustom, isManaged] = [question.hardware.provider === undefined, question.hardware.rated !== undefined];
  const value = (name: string): number =>
    sections.flatMap(({ lines }) => lines).find((l) => l.name === name)!.figure!.value;
  const tiered = demand.tieredBytes > 0 ? `, and ${size(demand.tieredBytes)} in tiered storage` : '';
  // A proposed disk has its own partition count, and so needs a slightly different size.
  const isProposed = (advice.otherDisks ?? advice.otherInstance) !== null;
  const diskEach = isProposed
    ? ''
    : `, which needs ${size(value('disk-per-broker'))} of disk each, free space included`;
  const storage = isManaged
    ? `${size(sum(demand.topics, (each) => each.localBytes))}, billed once`
    : `${size(demand.retainedBytes + demand.expiredBytes)} on the brokers${diskEach}${tiered}`;
  const isDiskBound = isCustom && mode === 'size' && plan.bottleneck === 'disk-size';
  const facts: (readonly [string, string | false | null])[] = [
    ['Cost', costText(answer)],
    ['Cheaper', cheaperText(answer)],
    ['Smaller', isDiskBound && smallerClusters(question, plan.brokers)],
    ['Headroom', headroomText(answer)],
    ['Growth', growthText(answer)],
    ['CPU use', cpuUseText(answer)],
    ['Storage', storage],
    ['Partitions', partitionsText(plan)],
    [
      'Memory',
      !isManaged &&
        `${size(value('heap'))} heap and ${size(value('page-cache-available'))} of page cache. Serving ${time(question.lagSeconds)} of lag from memory takes ${size(value('page-cache'))}`,
    ],
    ['Cross-zone', question.zones > 1 && crossZoneText(question, plan)],
    ['Rebuild', rebuild && recoveryText(rebuild, 'to refill a replaced broker')],
    ['Drain', drain && `${drainText(question, plan, drain, drainByBrokers!)}. See mqlab backlog`],
    ['Controllers', isCustom && '3, on separate small machines'],
    ['Compare', mode === 'size' && !isManaged && ruleText(answer)],
  ];
  return facts.filter((fact): fact is Fact => Boolean(fact[1]));
}

/** The constraints that apply to this hardware, and those on topics that are not met or limit the headroom. */
export function shownConstraints({
  constraints,
  topicConstraints,
  headroom,
}: ClusterPlan): (Constraint | TopicConstraint)[] {
  return [
    ...constraints.filter(({ capacity }) => capacity < Infinity),
    ...topicConstraints.filter(({ name, holds }) => !holds || name === headroom?.limitedBy),
  ];
}

type Translate = (english: string) => string;

function alternativeLines({ alternatives, question, plan }: Answer, say: Translate, listsPlan = true): string[] {
  if (alternatives === null || alternatives.length === 0) return [];
  const listed = alternatives.flatMap(({ changes }) => (changes.length === 1 ? changes : []));
  const lines = [...(listsPlan ? [{ changes: [], question, plan }] : []), ...alternatives].flatMap(
    (each: Alternative) => {
      const flags = each.changes.length === 0 ? '' : `With ${alternativeFlags(each).join(' ')}: `;
      // A combination does not repeat the trade-offs of the lines above it.
      const isRepeated = each.changes.length > 1 && each.changes.every((change) => listed.includes(change));
      const text = `${flags}${machinesText(each.question, each.plan.brokers)}${isRepeated ? '' : `. ${tradeOffText(each, true)}`}`;
      return hanging(dollars(each.plan.cost.total!), say(text), LABEL_WIDTH);
    },
  );
  return [say('The cheapest instance types, and designs that cost less:'), ...lines, ''];
}

function hanging(label: string, text: string, indent: number): string[] {
  const lines = wrapped(visibleName(text).replace(/\s+/g, ' '), WIDTH - indent);
  return lines.map((line, at) => padded(at === 0 ? label : '', indent) + line);
}

/**
 * Leaves out details to fit one screen, but never a warning or an assumption.
 *
 * @param linesMax With `Infinity`, nothing is left out.
 * @param say Translates each text before it is laid out.
 */
export function summaryText(answer: Answer, linesMax: number = LINES_MAX, say: Translate = (text) => text): string {
  const { plan, question, notes, reported } = answer;
  const marked = isIdle(question) || isMinimal(answer) ? null : shownBottleneck(answer);
  const rows = shownConstraints(plan).map((each) => [
    ...constraintRow(each),
    each.holds ? (each.name === marked ? '<- bottleneck' : '') : '<- not met',
  ]);
  const leading = [headline(answer), ...headlineNotes(answer)];
  const isLeading = (note: string): boolean => leading.some((text) => text.includes(note));
  const top = leading.flatMap((text) => hanging('', say(text), 0));
  const [setup, results] = [setupFacts(answer), resultFacts(answer)];
  let alternatives = alternativeLines(answer, say);
  const omitted = new Set<string>();
  const facts = (all: readonly Fact[]): string[] =>
    all.flatMap(([label, text]) => (omitted.has(label) ? [] : hanging(say(label), say(text), LABEL_WIDTH)));
  const all = (): string[] => [
    ...top,
    '',
    ...facts(setup),
    '',
    say(`${constraintsHeading(answer)}:`),
    ...table(
      [...constraintColumns(answer), ''].map(say),
      rows.map((row) => row.map(say)),
    ).split('\n'),
    '',
    ...facts(results),
    '',
    ...alternatives,
    ...notes.flatMap((note) => (omitted.has(note) || isLeading(note) ? [] : hanging('-', say(note), 2))),
  ];
  // A warning matters more than these, which `--explain` has too.
  const optional =
    !answer.isOptimized && cpuWarning(answer) === null && !answer.balance?.remedy
      ? []
      : ['Rebuild', 'Drain', ...(answer.outlook ? ['Headroom'] : [])];
  const details = ['Compare', 'Memory', 'Cross-zone', 'Storage', ...reported, ...optional, 'CPU use'];
  // The order and the table of constraints also describe the broker.
  if (answer.isOptimized && orderText(answer) !== null) details.push('Broker');
  for (const each of details) if (all().length > linesMax) omitted.add(each);
  const runnersUp = answer.alternatives?.filter(({ changes }) => changes.length === 0) ?? [];
  // The row of the plan itself repeats the order and the cost.
  const spareRows = runnersUp.length + (alternatives.length > 0 ? 1 : 0);
  // The last resort, to make room for the assumed input that moves the result most.
  for (const each of answer.sensitivity === null ? [] : ['Controllers', 'Rebuild', 'Drain', 'Partitions', 'Headroom'])
    if (all().length - spareRows > linesMax) omitted.add(each);
  const excess = all().length - linesMax;
  if (excess > 0 && excess <= spareRows) {
    const kept = answer.alternatives!.filter((each) => !runnersUp.slice(-excess).includes(each));
    alternatives = alternativeLines({ ...answer, alternatives: kept }, say, excess <= runnersUp.length);
  }
  return all()
    .map((line) => line.trimEnd())
    .join('\n');
}
