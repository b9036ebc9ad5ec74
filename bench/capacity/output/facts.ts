/** The labeled lines of a plan, before and after its table of constraints. */

import { sum } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { concat, en, joined, type Part } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { rate, size } from '../../common/measure/quantities.ts';
import { ruleOfThumb } from '../estimate/rule-of-thumb.ts';
import type { Constants } from '../model/constants.ts';
import { partitionsOf } from '../model/demand.ts';
import type { Hardware, Question, TopicLoad } from '../model/question.ts';
import { groupOf, type Recovery } from '../model/recovery.ts';
import { type ClusterPlan, sizeCluster } from '../model/size-cluster.ts';
import { count, limitText } from '../model/words.ts';
import { withTieredStorage } from '../providers/limits.ts';
import type { Answer } from '../result.ts';
import { isMisplaced } from './balance.ts';
import { hasFittedDisks, sizedForText, zoneLossText } from './caveats.ts';
import { cpuUseText } from './cpu.ts';
import { isNoHeadroom } from './headline.ts';
import type { FactName } from './labels.ts';
import { carriesLoad, cheaperText, costText, growthFactor, growthText, orderText, saferText } from './order.ts';
import { lacksPartitions } from './partitions.ts';
import { duration, onAverage, perDisk, timesLoad } from './text.ts';

export type Fact = readonly [name: FactName, text: Bilingual];

/** The width of a line of the summary after its label. */
const TEXT_WIDTH = 88;

const present = (facts: readonly (readonly [FactName, Bilingual | false | null])[]): Fact[] =>
  facts.filter((fact): fact is Fact => Boolean(fact[1]));

export function hardwareText(each: Hardware): Bilingual {
  if (each.rated !== undefined) {
    const [ingress, egress] = [rate(each.rated.ingress), rate(each.rated.egress)];
    return en`rated for ${ingress} in and ${egress} out`.zh`额定写入${ingress}、读取${egress}`;
  }
  const [cores, memory] = [count(each.cores, 'core'), formatNumber(each.memoryBytes / 2 ** 30)];
  const [disk, throughput] = [perDisk(each, each.diskBytes, size), perDisk(each, each.diskBytesPerSecond, rate)];
  const link = formatNumber((each.networkBytesPerSecond * 8) / 1e9);
  return en`${cores}, ${memory} GiB, ${disk} disk at ${throughput}, ${link} Gbit/s`
    .zh`${cores}，内存${memory} GiB，磁盘${disk}（${throughput}），带宽${link} Gbit/s`;
}

export function compressionText({ compression, compressionRatio }: TopicLoad): Bilingual {
  if (compressionRatio === undefined) return concat(compression);
  return concat(compression !== 'none' && `${compression} `, compressionRatio, en`:1 (given)`.zh`:1（指定值）`);
}

function recoveryText({ seconds, bytes, limitedBy }: Recovery, what: Bilingual): Bilingual {
  const limit = limitText(limitedBy);
  if (seconds === null)
    return en`never finishes, because the load leaves no spare capacity (${limit})`
      .zh`永远追不上，日常负载已经占满资源（${limit}）`;
  return en`at least ${duration(seconds)} ${what} (${size(bytes)}, limited by ${limit})`
    .zh`${what}至少要${duration(seconds)}（${size(bytes)}，受限于${limit}）`;
}

/** Describes the consumers of the topic that takes longest to catch up. */
function slowestConsumersText(question: Question, { demand, brokers }: ClusterPlan): Bilingual {
  const { each, consumers } = demand.topics
    .filter(({ topic }) => topic.consumerGroups > 0)
    .map((each) => ({ each, ...groupOf(each, question, brokers) }))
    .map((group) => ({ ...group, busy: group.each.topic.bytesPerSecond / group.bytesPerSecond }))
    .reduce((slowest, group) => (group.busy > slowest.busy ? group : slowest));
  const speed = rate(question.partitionBytesPerSecond);
  if (each.topic.consumerMsPerRecord === null)
    return en`one consumer per partition, each at ${speed}`.zh`每个分区一个消费者、各${speed}`;
  const [group, partitions] = [count(consumers, 'consumer'), partitionsOf(each, brokers)];
  const name = demand.topics.length > 1 && each.topic.name;
  const topic = name !== false && en` of ${name}`.zh`${name}的`;
  return consumers < partitions
    ? en`the ${group} that the peak${topic} needs, on ${count(partitions, 'partition')}`
        .zh`${name}峰值所需的${group}、${count(partitions, 'partition')}`
    : en`${group}${topic}, one per partition`.zh`${topic}${group}（每个分区一个）`;
}

function drainText(question: Question, plan: ClusterPlan, drain: Recovery, byBrokers: Recovery): Bilingual {
  const [time, slowest] = [duration(question.outageSeconds), slowestConsumersText(question, plan)];
  const outage = en`after a consumer outage of ${time}`.zh`消费中断${time}后`;
  const catchUp = en`to catch up ${outage}`.zh`${outage}，追平`;
  const consumers = en`, assuming ${slowest}`.zh`，按${slowest}估算`;
  if (drain.limitedBy !== 'consumers') return concat(recoveryText(drain, catchUp), drain.seconds !== null && consumers);
  const result =
    drain.seconds === null
      ? en`never catches up ${outage}`.zh`${outage}，积压永远消化不完`
      : en`${duration(drain.seconds)} ${catchUp}`.zh`${catchUp}要${duration(drain.seconds)}`;
  const [bytes, least, limit] = [size(drain.bytes), duration(byBrokers.seconds!), limitText(byBrokers.limitedBy)];
  return en`${result} (${bytes})${consumers}. The brokers need at least ${least} (${limit})`
    .zh`${result}（${bytes}）${consumers}。broker 侧至少要${least}（${limit}）`;
}

function partitionsText({ partitions, demand: { topics }, brokers }: ClusterPlan): Bilingual {
  const total = formatNumber(partitions);
  if (topics.length === 1) return concat(total);
  const each = topics.map((one) => `${one.topic.name} ${formatNumber(partitionsOf(one, brokers))}`);
  const [listed, all] = [joined([total, joined(each, ', ')], ': '), count(topics.length, 'topic')];
  return listed.en.length <= TEXT_WIDTH ? listed : en`${total} in ${all}`.zh`${all}共${total}个`;
}

function crossZoneText({ hardware, prices, fetchFromFollower }: Question, { demand }: ClusterPlan): Bilingual {
  const [average, replication] = [onAverage(demand.average.crossZone), demand.average.crossZoneReplication];
  const total = fetchFromFollower ? en`${average} with follower fetching`.zh`开启就近读取后${average}` : average;
  const [billed, free] = [en` (billed)`.zh`（计费）`, en` (not billed)`.zh`（不计费）`];
  if (prices.crossZonePerGib === 0) return concat(total, free);
  if (replication === 0) return total;
  const part = en`, of which ${rate(replication)} is replication`.zh`，其中副本同步${rate(replication)}`;
  return concat(total, part, hardware.freeReplication ? free : billed);
}

const atPeak = (bytesPerSecond: number): Bilingual =>
  en`${rate(bytesPerSecond)} at peak`.zh`峰值${rate(bytesPerSecond)}`;

/** The rule knows one replication factor, so it gets the highest. */
function ruleText({ inputs, plan }: Answer): Bilingual {
  const { replicas } = plan.demand;
  const { peakBytesPerSecond, brokersBracketUp } = ruleOfThumb({ ...inputs, replicas });
  const formula = concat('2 × ⌈', atPeak(peakBytesPerSecond), ' × ', count(replicas, 'replica'), ' / 100 MB/s⌉ + 1');
  const brokers = count(brokersBracketUp, 'broker');
  return en`the rule of thumb ${formula} gives ${brokers}`.zh`经验公式${formula}得出${brokers}`;
}

function headroomText(answer: Answer): Bilingual | null {
  const { mode, plan, isOptimized, outlook } = answer;
  const { headroom } = plan;
  if (mode !== 'size' || headroom === null) return null;
  const [times, limit] = [timesLoad(headroom.factor), limitText(headroom.limitedBy)];
  if (lacksPartitions(answer)) return en`none: these partitions sustain ${times}`.zh`无：现有分区只能支撑${times}`;
  const advice =
    isOptimized &&
    outlook === null &&
    en`. For more, use --growth and --horizon`.zh`。要预留增长，请加 --growth 和 --horizon`;
  if (hasFittedDisks(answer)) {
    const factor = isNoHeadroom(headroom.factor) ? en`none`.zh`无` : times;
    return en`${factor} on the disks, which are sized to fit${advice}`.zh`${factor}（磁盘容量按需配置）${advice}`;
  }
  return isNoHeadroom(headroom.factor)
    ? en`none: ${limit} is at its limit${advice}`.zh`无：${limit}已到上限${advice}`
    : en`${times}, until ${limit} reaches its limit${advice}`.zh`${times}，届时${limit}到上限${advice}`;
}

/** Returns null for an unlimited retention. */
export function retentionText({
  retentionSeconds,
  isUnlimited,
  retentionBytes,
  compactedBytes,
}: TopicLoad): Bilingual | null {
  const limits = [
    !isUnlimited && retentionSeconds > 0 && duration(retentionSeconds),
    retentionBytes !== undefined && en`${size(retentionBytes)} per partition`.zh`单分区${size(retentionBytes)}`,
    compactedBytes !== undefined && en`by compaction`.zh`每个 key 的最新值`,
  ];
  return limits.some(Boolean) ? joined(limits, ' or ') : null;
}

function loadText({ question: { topics }, outlook }: Answer): Bilingual {
  const [average, peak] = [sum(topics, (t) => t.bytesPerSecond), sum(topics, (t) => t.bytesPerSecond * t.peakFactor)];
  const factor = outlook === null ? 1 : growthFactor(outlook);
  const [today, horizon] = [rate(average / factor), duration(outlook?.horizonSeconds ?? 0)];
  const when = factor !== 1 && en`${today} today. In ${horizon}: `.zh`目前${today}。${horizon}后：`;
  const rates = [concat(when, onAverage(average)), atPeak(peak)];
  if (topics.length > 1) return joined([...rates, count(topics.length, 'topic')], ', ');
  const { replicas, consumerGroups } = topics[0]!;
  const [compression, kept] = [compressionText(topics[0]!), retentionText(topics[0]!)];
  const retention = kept === null ? en`retention unlimited`.zh`永久保留` : en`retention ${kept}`.zh`保留${kept}`;
  const codec = compression.en !== 'none' && compression;
  return joined(
    [...rates, count(replicas, 'replica'), retention, count(consumerGroups, 'consumer group'), codec],
    ', ',
  );
}

export function setupFacts(answer: Answer): Fact[] {
  const { hardware, constants } = answer.question;
  return present([
    [carriesLoad(answer) && !lacksPartitions(answer) ? 'order' : 'tooSmall', !isMisplaced(answer) && orderText(answer)],
    ['safer', !lacksPartitions(answer) && saferText(answer)],
    ['broker', joined([hardware.name, hardwareText(hardware)], ': ')],
    ['load', loadText(answer)],
    ['assumes', sizedForText(answer)],
    ['zoneLoss', zoneLossText(answer)],
    ['measured', measuredText(constants)],
  ]);
}

function measuredText({ cluster, codecs }: Constants): Bilingual | null {
  if (cluster === undefined) return null;
  const ratios = Object.entries(codecs)
    .map(([name, { diskRatio }]) => `${name} ${formatNumber(diskRatio.median)}`)
    .join(', ');
  const replicas = count(cluster.replicas, 'replica');
  const [produced, fetched] = [rate(cluster.produceBytesPerSecond), rate(cluster.fetchBytesPerSecond)];
  return en`Log bytes per payload byte: ${ratios}. One partition with ${replicas}: at least ${produced} in and ${fetched} out. A client cannot measure CPU time, disk throughput or link speed`
    .zh`落盘字节数与消息字节数之比：${ratios}。单分区（${replicas}）至少能写${produced}、读${fetched}。客户端测不到 CPU 时间、磁盘吞吐和带宽`;
}

/** For a machine without a price, where the optimizer has nothing to say. */
function smallerClusters(question: Question, brokers: number): Bilingual | null {
  const { topics, hardware } = question;
  const alternatives: readonly (readonly [Part, Question])[] = [
    ['--disk-size 16TB', { ...question, hardware: { ...hardware, diskBytes: 16e12, disks: 1 } }],
    [
      en`tiered storage (--local-retention 1d)`.zh`分层存储（--local-retention 1d）`,
      { ...question, topics: withTieredStorage(topics, DAY_SECONDS, hardware) },
    ],
  ];
  const ways = alternatives
    .map(([way, changed]) => [way, sizeCluster(changed, 1).brokers] as const)
    .filter(([, fewer]) => fewer < brokers)
    .map(
      ([way, fewer], at) =>
        en`${at === 0 ? count(fewer, 'broker') : formatNumber(fewer)} with ${way}`
          .zh`改用${way}只需${formatNumber(fewer)}台`,
    );
  return ways.length === 0 ? null : joined(ways, ', or ');
}

export function resultFacts(answer: Answer): Fact[] {
  const { mode, question, plan, sections, advice } = answer;
  const { demand, rebuild, drain, drainByBrokers } = plan;
  const [isCustom, isManaged] = [question.hardware.provider === undefined, question.hardware.rated !== undefined];
  const sizeOf = (name: string): string =>
    size(sections.flatMap(({ lines }) => lines).find((l) => l.name === name)!.figure!.value);
  const [remote, local] = [size(demand.tieredBytes), size(demand.retainedBytes + demand.expiredBytes)];
  const tiered = demand.tieredBytes > 0 && en`, and ${remote} in tiered storage`.zh`，分层存储中另有${remote}`;
  // A proposed disk has its own partition count, and so needs a slightly different size.
  const disk = (advice.otherDisks ?? advice.otherInstance) === null && sizeOf('disk-per-broker');
  const diskEach =
    disk && en`, which needs ${disk} of disk each, free space included`.zh`，算上预留空间，每台需要${disk}磁盘`;
  const storage = isManaged
    ? concat(size(sum(demand.topics, (each) => each.localBytes)), en`, billed once`.zh`，只按一份计费`)
    : en`${local} on the brokers${diskEach}${tiered}`.zh`broker 上共${local}${diskEach}${tiered}`;
  const memory = (heap: string, cache: string, lag: Bilingual, needed: string): Bilingual =>
    en`${heap} heap and ${cache} of page cache. Serving ${lag} of lag from memory takes ${needed}`
      .zh`堆${heap}，页缓存${cache}。消费落后${lag}仍要命中缓存，需要${needed}`;
  const isDiskBound = isCustom && mode === 'size' && plan.bottleneck === 'disk-size';
  const backlog = en`. See mqlab backlog`.zh`。详细估算请用 mqlab backlog`;
  return present([
    ['cost', costText(answer)],
    ['cheaper', cheaperText(answer)],
    ['smaller', isDiskBound && smallerClusters(question, plan.brokers)],
    ['headroom', headroomText(answer)],
    ['growth', growthText(answer)],
    ['cpu', cpuUseText(answer)],
    ['storage', storage],
    ['partitions', partitionsText(plan)],
    [
      'memory',
      !isManaged &&
        memory(sizeOf('heap'), sizeOf('page-cache-available'), duration(question.lagSeconds), sizeOf('page-cache')),
    ],
    ['crossZone', question.zones > 1 && crossZoneText(question, plan)],
    ['rebuild', rebuild && recoveryText(rebuild, en`to refill a replaced broker`.zh`替换一台 broker 后，补齐数据`)],
    ['drain', drain && concat(drainText(question, plan, drain, drainByBrokers!), backlog)],
    ['controllers', isCustom && en`3, on separate small machines`.zh`3 个，单独部署在小规格机器上`],
    ['compare', mode === 'size' && !isManaged && ruleText(answer)],
  ]);
}
