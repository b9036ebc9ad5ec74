/** Finds the values of a plan that were assumed, and says so if one of them is the bottleneck. */

import { formatNumber } from '@mqlab/reports/format.ts';
import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { rate, size } from '../common/measure/quantities.ts';
import type { ChosenHardware } from './input/hardware.ts';
import { hasTopics } from './input/load.ts';
import type { QuestionFlags } from './input/question.ts';
import type { Hardware } from './model/question.ts';
import { isTopicConstraint, type LimitName } from './model/topic-constraints.ts';
import { count } from './model/words.ts';
import { duration, perDisk } from './output/text.ts';
import { providerOfHardware } from './providers/providers.ts';
import { throughputMax } from './providers/volume.ts';
import type { Answer, Assumed } from './result.ts';

const FIELDS = ['cores', 'diskBytes', 'diskBytesPerSecond', 'networkBytesPerSecond', 'partitionsMax'] as const;

function assumedOfMachine({ instance }: QuestionFlags, { type, hardware }: ChosenHardware): Assumed[] {
  if (hardware.name === 'custom' && instance === undefined) return [...FIELDS];
  const volume = type.hasLocalDisk ? null : providerOfHardware({ ...type, disks: hardware.disks })?.volume;
  const canBeFaster = volume && throughputMax(type, volume, hardware.diskBytes) > hardware.diskBytesPerSecond;
  return [
    ...(instance === undefined ? (['instance'] as const) : []),
    ...(volume ? (['diskBytes'] as const) : []),
    ...(canBeFaster ? (['diskBytesPerSecond'] as const) : []),
  ];
}

/** @param known The fields of the hardware that come from flags or from a live cluster. */
export function assumedOf(
  flags: QuestionFlags,
  chosen: ChosenHardware,
  known: readonly string[],
  isOptimized: boolean,
): Assumed[] {
  const isChosen = (name: Assumed): boolean =>
    isOptimized && chosen.hardware.name !== 'custom' && (name !== 'instance' || flags.brokerPrice === undefined);
  const { retention, retentionBytes, localRetention, keys, compactedSize } = flags;
  const mayFixPartitions = hasTopics(flags) || flags.partitions !== undefined;
  const hasRetention =
    hasTopics(flags) || (retention ?? retentionBytes ?? localRetention ?? keys ?? compactedSize) !== undefined;
  return [
    ...assumedOfMachine(flags, chosen).filter((name) => !known.includes(name) && !isChosen(name)),
    ...(hasRetention ? [] : (['retention'] as const)),
    ...(mayFixPartitions && flags.partitionThroughput === undefined ? (['partitionBytesPerSecond'] as const) : []),
    ...((flags.tls ?? flags.noTls) === undefined ? (['tls'] as const) : []),
  ];
}

interface Assumption {
  readonly text: Bilingual;
  readonly flag: string;
}

function capacityOf(constraint: Answer['sizedBy'], hardware: Hardware): (Assumption & { field: Assumed }) | null {
  const { diskBytes, diskBytesPerSecond, networkBytesPerSecond, cores, partitionsMax } = hardware;
  const [disk, throughput] = [perDisk(hardware, diskBytes, size), perDisk(hardware, diskBytesPerSecond, rate)];
  const link = `${formatNumber((networkBytesPerSecond * 8) / 1e9)} Gbit/s`;
  const replicas = count(partitionsMax, 'partition replica');
  switch (constraint) {
    case 'disk-size':
      return { field: 'diskBytes', flag: '--disk-size', text: en`a disk size of ${disk}`.zh`磁盘容量${disk}` };
    case 'disk-throughput':
      return {
        field: 'diskBytesPerSecond',
        flag: '--disk-throughput',
        text: en`a disk throughput of ${throughput}`.zh`磁盘吞吐${throughput}`,
      };
    case 'network':
      return { field: 'networkBytesPerSecond', flag: '--network', text: en`a network of ${link}`.zh`带宽${link}` };
    case 'cpu':
      return { field: 'cores', flag: '--cores', text: count(cores, 'core') };
    case 'partitions':
      return { field: 'partitionsMax', flag: '--instances', text: en`${replicas} per broker`.zh`单台${replicas}` };
    case 'availability':
      return null;
  }
}

/** Returns the assumed values on which this constraint depends. */
export function assumptionsOf(constraint: LimitName, { question, assumed }: Answer): Assumption[] {
  const { hardware, topics } = question;
  const [perPartition, retention] = [rate(question.partitionBytesPerSecond), duration(topics[0]!.retentionSeconds)];
  if (constraint === 'partition-throughput' && assumed.includes('partitionBytesPerSecond'))
    return [{ text: en`${perPartition} per partition`.zh`单分区${perPartition}`, flag: '--partition-throughput' }];
  const capacity = isTopicConstraint(constraint) ? null : capacityOf(constraint, hardware);
  if (capacity === null) return [];
  const found: Assumption[] = [];
  if (assumed.includes(capacity.field)) found.push(capacity);
  else if (assumed.includes('instance') && (constraint !== 'disk-size' || hardware.provider === undefined))
    found.push({ text: en`${hardware.name} brokers`.zh`${hardware.name}机型`, flag: '--instance' });
  if (constraint === 'disk-size' && assumed.includes('retention'))
    found.push({ text: en`a retention of ${retention}`.zh`保留${retention}`, flag: '--retention' });
  return found;
}
