/** The inputs that a plan may assume, each with the flags for the two ends of its plausible range. */

import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import type { Answer, Assumed } from '../result.ts';
import { hasTopics } from './load.ts';
import type { QuestionFlags } from './question.ts';
import { namesFactor, RATE_FIELDS, type TopicTexts } from './topic-fields.ts';

export interface Range {
  /** The input in words. */
  readonly name: Bilingual;
  /** An empty end is the absence of a switch. */
  readonly ends: readonly [QuestionFlags, QuestionFlags];
  /** For an input of topics, whether a topic with these values assumes it. */
  readonly isAssumedBy?: (texts: TopicTexts) => boolean;
}

function range(name: Bilingual, field: keyof QuestionFlags, low: string, high: string): Range {
  return { name, ends: [{ [field]: low }, { [field]: high }] };
}

const lacks = (texts: TopicTexts, ...fields: (keyof TopicTexts)[]): boolean =>
  fields.every((field) => texts[field] === undefined);

/** @param others The fields that give the same input in another way. */
function ofTopics(
  name: Bilingual,
  field: keyof TopicTexts,
  low: string,
  high: string,
  ...others: (keyof TopicTexts)[]
): Range {
  return { ...range(name, field, low, high), isAssumedBy: (texts) => lacks(texts, field, ...others) };
}

function topicRanges(flags: QuestionFlags): Range[] {
  const hasNoAverage = !hasTopics(flags) && lacks(flags, ...RATE_FIELDS);
  const isPeakOnly = hasNoAverage && lacks(flags, 'users', 'messagesPerUser') && !namesFactor(flags.peak ?? 'x');
  const isByUsers = hasNoAverage && !isPeakOnly;
  const isRatioMeasured = flags.measure || flags.measured !== undefined;
  return [
    ofTopics(en`retention`.zh`保留时间`, 'retention', '1d', '7d'),
    isPeakOnly
      ? ofTopics(en`peak factor`.zh`峰均比`, 'peakFactor', '1', '3')
      : ofTopics(en`peak factor`.zh`峰均比`, 'peakFactor', isByUsers ? '2' : '1', isByUsers ? '20' : '3', 'peak'),
    ofTopics(en`message size`.zh`消息大小`, 'bytes', '100', '10KB'),
    ...(isByUsers
      ? [
          ofTopics(en`number of users`.zh`用户数`, 'users', '100k', '10M'),
          ofTopics(en`number of messages per user`.zh`人均消息数`, 'messagesPerUser', '10', '1000'),
        ]
      : []),
    ofTopics(en`compression`.zh`压缩算法`, 'compression', 'zstd', 'none', 'compressionRatio'),
    {
      ...range(en`compression ratio`.zh`压缩比`, 'compressionRatio', '10', '2'),
      isAssumedBy: (texts) => !isRatioMeasured && lacks(texts, 'compressionRatio') && !lacks(texts, 'compression'),
    },
    ofTopics(en`replication factor`.zh`副本数`, 'replicas', '2', '3'),
    ofTopics(en`number of consumer groups`.zh`消费者组数`, 'consumerGroups', '1', '3', 'egress'),
    ofTopics(en`number of producers`.zh`生产者数`, 'producers', '1', '100'),
    ofTopics(en`batch size`.zh`批次大小`, 'batchSize', '128KiB', '16KiB'),
    ofTopics(en`linger time`.zh`攒批时间`, 'linger', '100', '0'),
    {
      name: en`absence of keys`.zh`消息不带 key`,
      ends: [{}, { keyed: true }],
      isAssumedBy: (texts) => lacks(texts, 'keyed'),
    },
  ];
}

function clusterRanges(flags: QuestionFlags, { assumed, question: { hardware }, catalog }: Answer): Range[] {
  const each = (hardware.disks ?? 1) > 1 ? `${hardware.disks}x` : '';
  const typeWith = (cores: number): string =>
    [...catalog.instances.values()].find((type) => !type.isNamedOnly && type.cores === cores)?.name ?? hardware.name;
  const known: Partial<Record<Assumed, Range>> = {
    instance: range(en`instance type`.zh`机型`, 'instance', typeWith(hardware.cores / 4), typeWith(hardware.cores * 4)),
    diskBytes: range(en`disk size`.zh`磁盘容量`, 'diskSize', `${each}1TB`, `${each}16TB`),
    diskBytesPerSecond: range(en`disk throughput`.zh`磁盘吞吐`, 'diskThroughput', `${each}125MB/s`, `${each}1GB/s`),
    networkBytesPerSecond: range(en`link speed`.zh`带宽`, 'network', '1Gbit/s', '25Gbit/s'),
    cores: range(en`number of cores`.zh`核数`, 'cores', '4', '32'),
    partitionBytesPerSecond: range(en`partition throughput`.zh`单分区吞吐`, 'partitionThroughput', '5MB/s', '50MB/s'),
    tls: { name: en`TLS setting`.zh`是否启用 TLS`, ends: [{ noTls: true }, { tls: true }] },
  };
  return [
    ...assumed.flatMap((name) => known[name] ?? []),
    ...(flags.targetUtilization === undefined
      ? [range(en`target utilization`.zh`目标利用率`, 'targetUtilization', '80%', '40%')]
      : []),
    ...(flags.diskFill === undefined ? [range(en`disk fill`.zh`磁盘水位`, 'diskFill', '85%', '50%')] : []),
  ];
}

/** Of inputs that move a plan equally, the first is named. */
export function rangesOf(flags: QuestionFlags, answer: Answer): Range[] {
  return [...topicRanges(flags), ...clusterRanges(flags, answer)];
}
