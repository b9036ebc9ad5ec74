/** The first screen of `mqlab capacity`: the answer, the utilization of each constraint, and the assumptions. */

import { cheapestOf } from '@mqlab/bench/capacity/model/cheapest.ts';
import type { Constants } from '@mqlab/bench/capacity/model/constants.ts';
import { partitionsOf } from '@mqlab/bench/capacity/model/constraints.ts';
import { sum } from '@mqlab/bench/capacity/model/demand.ts';
import type { Hardware, Question, TopicLoad } from '@mqlab/bench/capacity/model/question.ts';
import { groupOf, type Recovery } from '@mqlab/bench/capacity/model/recovery.ts';
import { type ClusterPlan, type Constraint, sizeCluster } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { replicasForWrites, writeStopWarning } from '@mqlab/bench/capacity/model/warnings.ts';
import { ruleOfThumb } from '@mqlab/bench/capacity/rule-of-thumb.ts';
import { table } from '@mqlab/core/cli/kit/table.ts';
import { visibleName } from '@mqlab/core/cli/kit/visible.ts';
import { wrap } from '@mqlab/core/cli/kit/wrap.ts';
import { formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import type { Answer } from './capacity-answer.ts';

const WIDTH = 100;
const LABEL_WIDTH = 12;
/** The command adds one line, which makes 40. */
const LINES_MAX = 39;

const quantity = (value: number, unit: string): string => formatQuantity(value, unit).replace('\u00a0', ' ');
export const size = (bytes: number): string => quantity(bytes, 'bytes');
export const rate = (bytesPerSecond: number): string => quantity(bytesPerSecond, 'bytes/s');
const percent = (share: number): string => `${formatNumber(Math.round(share * 100))} %`;
const counted = (count: number, noun: string): string => `${formatNumber(count)} ${noun}${count === 1 ? '' : 's'}`;
export const time = (seconds: number): string => {
  if (seconds >= 2 * 86_400) return `${formatNumber(seconds / 86_400)} days`;
  return seconds === 3600 ? '1 h' : quantity(seconds, 's');
};
export const dollars = (amount: number): string => `$${formatNumber(Math.round(amount))}`;

export function hardwareText(each: Hardware): string {
  return (
    `${counted(each.cores, 'core')}, ${formatNumber(each.memoryBytes / 2 ** 30)} GiB, ` +
    `${size(each.diskBytes)} disk at ${rate(each.diskBytesPerSecond)}, ` +
    `${formatNumber((each.networkBytesPerSecond * 8) / 1e9)} Gbit/s`
  );
}

function isIdle({ topics }: Question): boolean {
  return topics.every((each) => each.bytesPerSecond === 0);
}

export function headline({ mode, question, plan }: Answer): string {
  const { brokers, bottleneck, headroom, constraints } = plan;
  const cluster = `${counted(brokers, 'broker')}${question.zones > 1 ? ` in ${question.zones} zones` : ''}`;
  const [sustain, are] = brokers === 1 ? ['sustains', 'is'] : ['sustain', 'are'];
  const average = sum(question.topics, (each) => each.bytesPerSecond);
  const failed = constraints.filter(({ holds }) => !holds);
  if (mode === 'size') return `You need ${cluster}. Bottleneck: ${bottleneck}.`;
  if (failed.length > 0) {
    const needed = Math.ceil(Math.max(...failed.map((each) => each.brokers)) / question.zones) * question.zones;
    return `${cluster} ${are} not enough. You need ${formatNumber(needed)}. Bottleneck: ${bottleneck}.`;
  }
  if (mode === 'maximum') return `${cluster} ${sustain} ${rate(average)} on average. Bottleneck: ${bottleneck}.`;
  if (headroom === null || isIdle(question)) return `${cluster} had no traffic, so the headroom is unknown.`;
  const most = `${formatNumber(headroom.factor)} times this load (${rate(average * headroom.factor)} on average)`;
  return `${cluster} ${sustain} ${most}. Bottleneck: ${bottleneck}.`;
}

export function failureText({ tolerate }: Question): string {
  return tolerate === 0 ? 'all brokers up' : `${tolerate === 'zone' ? 'one zone' : counted(tolerate, 'broker')} down`;
}

/** Returns the warning that the tolerated failure stops writes, with the size of a cluster in which it does not. */
export function writeStopText({ mode, question }: Answer): string | null {
  const warning = writeStopWarning(question);
  if (warning === null || mode !== 'size') return warning;
  const needed = replicasForWrites(question);
  const topics = question.topics.map((each) => ({
    ...each,
    replicas: each.replicas > 1 ? Math.max(each.replicas, needed) : 1,
  }));
  return `${warning} It needs ${counted(sizeCluster({ ...question, topics }).brokers, 'broker')}.`;
}

/** Kafka does not move the replicas of a failed broker, so the failure changes only throughput and CPU. */
export function constraintsHeading({ question, plan }: Answer): string {
  const spread =
    question.tolerate === 0 ? '' : ` (disk-size and partitions count all ${counted(plan.brokers, 'broker')})`;
  return `At peak, with ${failureText(question)}${spread}`;
}

export function compressionText({ compression, compressionRatio }: TopicLoad): string {
  if (compressionRatio === undefined) return compression;
  return `${compression === 'none' ? '' : `${compression} `}${compressionRatio}:1 (given)`;
}

export const CONSTRAINT_COLUMNS = ['Constraint', 'Per broker', 'Capacity', 'Used', 'Limit', 'Brokers needed'];

export function constraintRow({ name, demand, capacity, unit, utilization, limit, brokers }: Constraint): string[] {
  const needed = formatNumber(brokers);
  if (name === 'availability') return [name, '', '', '', '', needed];
  const amount = (value: number): string => quantity(unit === 'cores' ? Number(value.toFixed(2)) : value, unit);
  return [name, amount(demand), amount(capacity), percent(utilization), percent(limit), needed];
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
    return `consumers at ${rate(question.partitionBytesPerSecond)} per partition`;
  const partitions = partitionsOf(each, brokers);
  const topic = demand.topics.length > 1 ? ` of ${each.topic.name}` : '';
  return consumers < partitions
    ? `the ${counted(consumers, 'consumer')} that the peak${topic} needs, on ${counted(partitions, 'partition')}`
    : `${counted(consumers, 'consumer')}${topic}, one per partition`;
}

function drainText(question: Question, plan: ClusterPlan, drain: Recovery, byBrokers: Recovery): string {
  const outage = `after a consumer outage of ${time(question.outageSeconds)}`;
  if (drain.limitedBy !== 'consumers') return recoveryText(drain, `to catch up ${outage}`);
  const result = drain.seconds === null ? 'never catches up' : `${time(drain.seconds)} to catch up`;
  return (
    `${result} ${outage} (${size(drain.bytes)}), with ${slowestConsumersText(question, plan)}. ` +
    `With faster consumers, the brokers need at least ${time(byBrokers.seconds!)} (${byBrokers.limitedBy})`
  );
}

function partitionsText({ partitions, demand: { topics }, brokers }: ClusterPlan): string {
  const total = formatNumber(partitions);
  if (topics.length === 1) return total;
  const each = topics.map((one) => `${one.topic.name} ${formatNumber(partitionsOf(one, brokers))}`).join(', ');
  const listed = `${total}: ${each}`;
  return listed.length <= WIDTH - LABEL_WIDTH
    ? listed
    : `${total} in ${counted(topics.length, 'topic')}, listed by --explain`;
}

function crossZoneText({ hardware, fetchFromFollower }: Question, { demand: { average } }: ClusterPlan): string {
  const total = `${rate(average.crossZone)} on average${fetchFromFollower ? ' with follower fetching' : ''}`;
  if (average.crossZoneReplication === 0) return total;
  return `${total}, of which ${rate(average.crossZoneReplication)} is replication (${hardware.freeReplication ? 'not billed' : 'billed'})`;
}

function ruleText(brokers: number): string {
  const rounded = Number.isInteger(brokers) ? '' : ` (${formatNumber(brokers)} rounded up)`;
  return `the rule of thumb 2 × (peak × replicas / 100 MB/s) + 1 gives ${Math.ceil(brokers)} brokers${rounded}`;
}

function loadText({ topics }: Question): string {
  const [average, peak] = [sum(topics, (t) => t.bytesPerSecond), sum(topics, (t) => t.bytesPerSecond * t.peakFactor)];
  const rates = `${rate(average)} on average, ${rate(peak)} at peak`;
  if (topics.length > 1) return `${rates}, ${counted(topics.length, 'topic')}`;
  const { replicas, retentionSeconds, consumerGroups } = topics[0]!;
  const compression = compressionText(topics[0]!);
  const retention = retentionSeconds === 0 ? 'no retention limit' : `retention ${time(retentionSeconds)}`;
  const codec = compression === 'none' ? '' : `, ${compression}`;
  return `${rates}, ${counted(replicas, 'replica')}, ${retention}, ${counted(consumerGroups, 'consumer group')}${codec}`;
}

export type Fact = readonly [label: string, text: string];

export function setupFacts({ question }: Answer): Fact[] {
  return [
    ['Broker', `${question.hardware.name}: ${hardwareText(question.hardware)}`],
    ['Load', loadText(question)],
    ...clusterFacts(question.constants),
  ];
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

/** If disk size alone needs the brokers, larger disks or tiered storage are usually cheaper. */
function smallerClusters(question: Question, brokers: number): string {
  const tiered = (topic: TopicLoad): TopicLoad => ({
    ...topic,
    localRetentionSeconds: topic.localRetentionSeconds ?? 86_400,
  });
  const alternatives: Readonly<Record<string, Question>> = {
    '--disk-size 16TB': { ...question, hardware: { ...question.hardware, diskBytes: 16e12 } },
    'tiered storage (--local-retention 1d)': { ...question, topics: question.topics.map(tiered) },
  };
  return Object.entries(alternatives)
    .map(([flag, changed]) => [flag, sizeCluster(changed).brokers] as const)
    .filter(([, fewer]) => fewer < brokers)
    .map(([flag, fewer], at) => `${at === 0 ? counted(fewer, 'broker') : formatNumber(fewer)} with ${flag}`)
    .join(', or ');
}

/** If availability alone needs the brokers, smaller machines may carry the load too. */
function cheaperMachine({ mode, question, plan, catalog }: Answer): string {
  if (mode !== 'size' || plan.bottleneck !== 'availability' || plan.cost.total === null) return '';
  const offer = cheapestOf(question, plan.brokers, catalog.instances.values());
  if (offer === null || Math.round(offer.dollarsPerMonth) >= Math.round(plan.cost.total)) return '';
  const { name, diskBytes } = offer.hardware;
  return `${dollars(offer.dollarsPerMonth)} per month with --instance ${name} --disk-size ${size(diskBytes).replace(' ', '')}`;
}

export function resultFacts(answer: Answer): Fact[] {
  const { mode, question, plan, inputs, sections } = answer;
  const cheaper = cheaperMachine(answer);
  const { demand, cost, rebuild, drain, drainByBrokers, headroom } = plan;
  const value = (name: string): number =>
    sections.flatMap(({ lines }) => lines).find((l) => l.name === name)!.figure!.value;
  const parts = Object.entries({
    brokers: cost.brokers ?? 0,
    disks: cost.disks ?? 0,
    'tiered storage': cost.tieredStorage,
    'cross-zone traffic': cost.crossZone,
  }).flatMap(([name, amount]) => (amount > 0 ? [`${name} ${dollars(amount)}`] : []));
  const tiered = demand.tieredBytes > 0 ? `, and ${size(demand.tieredBytes)} in tiered storage` : '';
  const diskEach = `${size(value('disk-per-broker'))} of disk each, free space included`;
  const smaller = mode === 'size' && plan.bottleneck === 'disk-size' ? smallerClusters(question, plan.brokers) : '';
  const facts: (Fact | false)[] = [
    smaller !== '' && ['Smaller', smaller],
    mode === 'size' &&
      headroom !== null && [
        'Headroom',
        `${formatNumber(headroom.factor)} × this load, until ${headroom.limitedBy} reaches its limit`,
      ],
    ['Storage', `${size(demand.retainedBytes + demand.expiredBytes)} on the brokers, which needs ${diskEach}${tiered}`],
    ['Partitions', partitionsText(plan)],
    [
      'Memory',
      `${size(value('heap'))} heap and ${size(value('page-cache-available'))} of page cache. Serving ${time(question.lagSeconds)} of lag from memory takes ${size(value('page-cache'))}`,
    ],
    question.zones > 1 && ['Cross-zone', crossZoneText(question, plan)],
    [
      'Cost',
      cost.total === null
        ? `unknown without --broker-price${parts.length === 0 ? '' : `. Known parts per month: ${parts.join(', ')}`}`
        : `${dollars(cost.total)} per month: ${parts.join(', ')}`,
    ],
    cheaper !== '' && ['Cheaper', cheaper],
    rebuild !== null && ['Rebuild', recoveryText(rebuild, 'to refill a replaced broker')],
    drain !== null && ['Drain', drainText(question, plan, drain, drainByBrokers!)],
    ['Controllers', '3, on separate small machines'],
    mode === 'size' && ['Compare', ruleText(ruleOfThumb(inputs).brokers)],
  ];
  return facts.filter((fact) => fact !== false);
}

function hanging(label: string, text: string, indent: number): string[] {
  return (label.padEnd(indent) + wrap(visibleName(text), ' '.repeat(indent), WIDTH).trimStart()).split('\n');
}

export function summaryText(answer: Answer): string {
  const { plan, question, notes } = answer;
  const facts = (all: readonly Fact[]): string[] => all.flatMap(([label, text]) => hanging(label, text, LABEL_WIDTH));
  const rows = plan.constraints.map((each) => [
    ...constraintRow(each),
    each.holds ? (each.name === plan.bottleneck && !isIdle(question) ? '<- bottleneck' : '') : '<- not met',
  ]);
  const stop = writeStopText(answer);
  const lines = [
    headline(answer),
    ...(stop === null ? [] : hanging('', stop, 0)),
    '',
    ...facts(setupFacts(answer)),
    '',
    `${constraintsHeading(answer)}:`,
    ...table([...CONSTRAINT_COLUMNS, ''], rows).split('\n'),
    '',
    ...facts(resultFacts(answer)),
    '',
  ];
  // The last note says how far the model is validated, so it is never the one that is left out.
  const bullets = notes.filter((note) => !stop?.startsWith(note)).map((note) => hanging('-', note, 2));
  const more = (count: number): string[] => (count > 0 ? [`- ${counted(count, 'more note')}: see --explain.`] : []);
  let shown = bullets.slice(0, -1);
  const all = (): string[] => [
    ...lines,
    ...shown.flat(),
    ...more(bullets.length - 1 - shown.length),
    ...bullets.at(-1)!,
  ];
  while (all().length > LINES_MAX && shown.length > 0) shown = shown.slice(0, -1);
  // If the results alone are too long, the blank lines are left out too.
  const isTight = all().length > LINES_MAX;
  return all()
    .filter((line) => !isTight || line !== '')
    .map((line) => line.trimEnd())
    .join('\n');
}
