/** Checks the partition counts that the user or a live cluster fixed. Each warning names the largest topic first. */

import { formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import { en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import {
  busyConsumersOf,
  isSkewed,
  leavesDisksIdle,
  PARTITION_DISK_SHARE,
  roundUp,
  type TopicDemand,
} from './demand.ts';
import type { Question, TopicLoad } from './question.ts';
import { enoughPartitions } from './repartition.ts';
import type { ClusterPlan } from './size-cluster.ts';
import { type TopicConstraintName, topicHolds, topicUsageOf } from './topic-constraints.ts';
import { andOthers, namesText } from './words.ts';

function fixedTopics({ demand }: ClusterPlan): TopicDemand[] {
  return demand.topics
    .filter(({ topic }) => topic.partitions !== undefined)
    .sort((a, b) => b.localBytes - a.localBytes);
}

function warning(
  { topics }: Question,
  all: readonly TopicDemand[],
  problem: (each: TopicDemand) => Bilingual,
): Bilingual[] {
  const [first] = all;
  if (first === undefined) return [];
  const { name } = first.topic;
  const subject =
    topics.length === 1 && name === 'topic' ? en`The topic`.zh`该主题` : en`Topic ${name}`.zh`主题${name}`;
  const [more, text] = [andOthers(all.length), problem(first)];
  return [en`${subject}${more} ${text}.`.zh`${subject}${more}${text}。`];
}

function sizeText({ localBytes, partitions }: TopicDemand): Bilingual {
  const size = formatQuantity(localBytes / partitions, 'bytes');
  return en`has partitions of ${size}`.zh`每个分区有${size}`;
}

/** Says why each topic constraint is not met. */
export function unmetWarnings(question: Question, plan: ClusterPlan): Bilingual[] {
  const target = `${formatNumber(question.targetUtilization * 100)} %`;
  const rate = (bytesPerSecond: number): string => formatQuantity(bytesPerSecond, 'bytes/s');
  const problems: Readonly<Record<TopicConstraintName, (each: TopicDemand) => Bilingual>> = {
    consumers: ({ topic, consumers }) => {
      const busy = (factor: number): string => formatNumber(roundUp(busyConsumersOf(topic) / factor));
      const [average, peak, needed] = [busy(topic.peakFactor), busy(1), formatNumber(consumers)];
      return en`needs ${average} consumer${average !== '1' && 's'} on average, ${peak} at peak, and ${needed} to stay within ${target}. A group can use only one per partition`
        .zh`平均需要${average}个消费者，峰值需要${peak}个，要把使用率控制在${target}以内则需要${needed}个。同一个组里，一个分区只能由一个消费者消费`;
    },
    'partition-throughput': (each) => {
      const { demand, capacity } = topicUsageOf('partition-throughput', question, each, plan.brokers);
      return en`gets ${rate(demand)} per partition at peak. The limit is ${target} of ${rate(capacity)} (--partition-throughput)`
        .zh`峰值时每个分区要写入${rate(demand)}。上限是${rate(capacity)}的${target}（--partition-throughput）`;
    },
    'partition-size': (each) =>
      en`${sizeText(each)}, which do not fit a disk, so this plan does not hold`
        .zh`${sizeText(each)}，单盘放不下，方案不成立`,
  };
  const failing = (name: TopicConstraintName): TopicDemand[] =>
    fixedTopics(plan).filter((each) => !topicUsageOf(name, question, each, plan.brokers).holds);
  return plan.topicConstraints.flatMap(({ name, holds }) =>
    holds ? [] : warning(question, failing(name), problems[name]),
  );
}

/**
 * Names the topics that satisfy their constraints, but load the brokers or their disks unevenly.
 *
 * @param advised The topics from `repartition`. Default: enough partitions for the brokers of this plan.
 */
export function balanceWarnings(question: Question, plan: ClusterPlan, advised?: readonly TopicLoad[]): Bilingual[] {
  const { brokers, demand } = plan;
  const fixed = fixedTopics(plan).filter((each) => topicHolds(question, each, brokers));
  const use = (each: TopicDemand): Bilingual => {
    const topic = advised?.[demand.topics.indexOf(each)];
    const limit = topic?.retentionBytes !== undefined && `retention.bytes=${topic.retentionBytes}`;
    const partitions = formatNumber(topic?.partitions ?? enoughPartitions(each, brokers));
    return joined([en`Use ${partitions} partitions`.zh`建议设为${partitions}个分区`, limit], ' and ');
  };
  // A small skew of a large topic can outweigh the one that raises the warning, so all uneven topics are named.
  const uneven = fixed.filter((each) => each.isMajor && each.localBytes > 0 && each.partitions % brokers !== 0);
  const skewWarning = (): Bilingual[] => {
    if (uneven.length === 1)
      return warning(
        question,
        uneven,
        (each) =>
          en`cannot load ${brokers} brokers evenly with a partition count of ${each.partitions}. ${use(each)}`
            .zh`的${each.partitions}个分区无法均摊到${brokers}台 broker。${use(each)}`,
      );
    const names = namesText(uneven.map(({ topic, partitions }) => `${topic.name} (${partitions})`));
    return [
      en`Topics ${names} cannot load ${brokers} brokers evenly with these partition counts. Use a multiple of ${brokers}.`
        .zh`主题${names}的分区无法均摊到${brokers}台 broker。分区数建议取${brokers}的倍数。`,
    ];
  };
  const [share, disks] = [`${PARTITION_DISK_SHARE * 100} %`, brokers * question.hardware.disks!];
  return [
    ...warning(
      question,
      fixed.filter((each) => each.partitions < each.partitionsBySize),
      (each) =>
        en`${sizeText(each)}, which exceed ${share} of a disk and are hard to balance. ${use(each)}`
          .zh`${sizeText(each)}，超过单盘的${share}，很难均衡。${use(each)}`,
    ),
    ...(uneven.some((each) => isSkewed(each, brokers)) ? skewWarning() : []),
    ...warning(
      question,
      fixed.filter((each) => leavesDisksIdle(each, question, brokers)),
      (each) =>
        en`uses only ${each.partitions * each.topic.replicas} of the ${disks} disks. ${use(each)}`
          .zh`只用到${disks}块盘中的${each.partitions * each.topic.replicas}块。${use(each)}`,
    ),
  ];
}

/** Says what the advised counts do to a topic that already has records. */
export function repartitionWarnings({ topics }: Question, advised: readonly TopicLoad[] = []): Bilingual[] {
  const changed = advised.filter(({ partitions }, at) => partitions !== topics[at]!.partitions);
  if (changed.length === 0) return [];
  const deletion =
    changed.some(({ retentionBytes }) => retentionBytes !== undefined) &&
    en` A lower retention.bytes can delete records from the old partitions, even unread ones. Lower it only when you no longer need those.`
      .zh`调低 retention.bytes 会删除旧分区里超出的消息，没消费的也不例外。确认这些消息不再需要之后再调。`;
  return [
    en`Adding partitions to an existing topic can reorder the records of a key.${deletion}`
      .zh`给已有主题加分区，同一个 key 的消息可能乱序。${deletion}`,
  ];
}
