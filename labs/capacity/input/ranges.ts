/** The inputs that a plan may assume, each with the flags for the two ends of its plausible range. */
import { namesFactor, RATE_FIELDS, type TopicTexts } from '@mqlab/bench/capacity/topic-fields.ts';
import type { Answer, Assumed } from '../result.ts';
import { hasTopics } from './load.ts';
import type { QuestionFlags } from './question.ts';

export interface Range {
  /** The input in words. */
  readonly name: string;
  /** An empty end is the absence of a switch. */
  readonly ends: readonly [QuestionFlags, QuestionFlags];
  /** For an input of topics, whether a topic with these values assumes it. */
  readonly isAssumedBy?: (texts: TopicTexts) => boolean;
}

function range(name: string, field: keyof QuestionFlags, low: string, high: string): Range {
  return { name, ends: [{ [field]: low }, { [field]: high }] };
}

const lacks = (texts: TopicTexts, ...fields: (keyof TopicTexts)[]): boolean =>
  fields.every((field) => texts[field] === undefined);

/** @param others The fields that give the same input in another way. */
function ofTopics(
  name: string,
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
    ofTopics('retention', 'retention', '1d', '7d'),
    isPeakOnly
      ? ofTopics('peak factor', 'peakFactor', '1', '3')
      : ofTopics('peak factor', 'peakFactor', isByUsers ? '2' : '1', isByUsers ? '20' : '3', 'peak'),
    ofTopics('message size', 'bytes', '100', '10KB'),
    ...(isByUsers
      ? [
          ofTopics('number of users', 'users', '100k', '10M'),
          ofTopics('number of messages per user', 'messagesPerUser', '10', '1000'),
        ]
      : []),
    ofTopics('compression', 'compression', 'zstd', 'none', 'compressionRatio'),
    {
      ...range('compression ratio', 'compressionRatio', '10', '2'),
      isAssumedBy: (texts) => !isRatioMeasured && lacks(texts, 'compressionRatio') && !lacks(texts, 'compression'),
    },
    ofTopics('replication factor', 'replicas', '2', '3'),
    ofTopics('number of consumer groups', 'consumerGroups', '1', '3', 'egress'),
    ofTopics('number of producers', 'producers', '1', '100'),
    ofTopics('batch size', 'batchSize', '128KiB', '16KiB'),
    ofTopics('linger time', 'linger', '100', '0'),
    { name: 'absence of keys', ends: [{}, { keyed: true }], isAssumedBy: (texts) => lacks(texts, 'keyed') },
  ];
}

function clusterRanges(flags: QuestionFlags, { assumed, question: { hardware }, catalog }: Answer): Range[] {
  const each = (hardware.disks ?? 1) > 1 ? `${hardware.disks}x` : '';
  const typeWith = (cores: number): string =>
    [...catalog.instances.values()].find((type) => !type.isNamedOnly && type.cores === cores)?.name ?? hardware.name;
  const known: Partial<Record<Assumed, Range>> = {
    instance: range('instance type', 'instance', typeWith(hardware.cores / 4), typeWith(hardware.cores * 4)),
    diskBytes: range('disk size', 'diskSize', `${each}1TB`, `${each}16TB`),
    diskBytesPerSecond: range('disk throughput', 'diskThroughput', `${each}125MB/s`, `${each}1GB/s`),
    networkBytesPerSecond: range('link speed', 'network', '1Gbit/s', '25Gbit/s'),
    cores: range('number of cores', 'cores', '4', '32'),
    partitionBytesPerSecond: range('partition throughput', 'partitionThroughput', '5MB/s', '50MB/s'),
    tls: { name: 'TLS setting', ends: [{ noTls: true }, { tls: true }] },
  };
  return [
    ...assumed.flatMap((name) => known[name] ?? []),
    ...(flags.targetUtilization === undefined ? [range('target utilization', 'targetUtilization', '80%', '40%')] : []),
    ...(flags.diskFill === undefined ? [range('disk fill', 'diskFill', '85%', '50%')] : []),
  ];
}

/** Of inputs that move a plan equally, the first is named. */
export function rangesOf(flags: QuestionFlags, answer: Answer): Range[] {
  return [...topicRanges(flags), ...clusterRanges(flags, answer)];
}
