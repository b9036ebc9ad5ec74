/** Checks a plan against what its provider sells. */

import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { isTiered } from '../model/demand.ts';
import type { Hardware, Question, TopicLoad } from '../model/question.ts';
import { type Provider, providerOfHardware } from './providers.ts';
import { GIB, throughputMax } from './volume.ts';

export interface Violation {
  readonly limit:
    | 'zones'
    | 'brokers-per-zone'
    | 'replicas'
    | 'tiered-storage'
    | 'disk-size'
    | 'disk-throughput'
    | 'broker-quota';
  /** The provider may raise a quota on request. */
  readonly isQuota: boolean;
  readonly message: Bilingual;
}

const gibText = (bytes: number): string => `${formatNumber(Math.ceil(bytes / GIB))} GiB`;

/** Kafka does not tier compacted topics, and a provider may require a minimum retention. */
function canBeTiered({ compactedBytes, retentionSeconds }: TopicLoad, provider: Provider | undefined): boolean {
  return compactedBytes === undefined && retentionSeconds >= (provider?.tieredRetentionSecondsMin ?? 0);
}

/** Apache Kafka ships no `RemoteStorageManager` for object storage. A managed service has its own. */
export function needsStoragePlugin({ topics, hardware }: Question): boolean {
  return topics.some(isTiered) && providerOfHardware(hardware)?.isManaged !== true;
}

/** Gives a local retention to the topics that have none and can be tiered. */
export function withTieredStorage(topics: readonly TopicLoad[], seconds: number, hardware: Hardware): TopicLoad[] {
  const provider = providerOfHardware(hardware);
  return topics.map((topic) =>
    topic.localRetentionSeconds === undefined && seconds < topic.retentionSeconds && canBeTiered(topic, provider)
      ? // The current size of an existing topic includes what would move to tiered storage.
        {
          ...topic,
          localRetentionSeconds: seconds,
          logBytes: (topic.logBytes ?? 0) * (seconds / topic.retentionSeconds),
        }
      : topic,
  );
}

type Problem = readonly [limit: Violation['limit'], problem: Bilingual | false];

function violations(problems: readonly Problem[], { title }: Provider): Violation[] {
  return problems.flatMap(([limit, problem]) =>
    problem === false
      ? []
      : [{ limit, isQuota: limit.endsWith('quota'), message: en`${title} ${problem}.`.zh`${title}${problem}。` }],
  );
}

/** Returns the limits that no choice of instance type, disk or broker count can satisfy. */
export function designViolations({ hardware, zones, topics }: Question): Violation[] {
  const provider = providerOfHardware(hardware);
  if (provider === undefined) return [];
  const { replicas, tieredRetentionSecondsMin, volume } = provider;
  const untierable = topics.find((topic) => isTiered(topic) && (volume === null || !canBeTiered(topic, provider)));
  const days = tieredRetentionSecondsMin / DAY_SECONDS;
  return violations(
    [
      [
        'zones',
        provider.zones?.includes(zones) === false &&
          en`needs ${provider.zones.join(' or ')} zones, not ${zones}`
            .zh`要求${provider.zones.join(' 或 ')}个可用区，不支持${zones}个`,
      ],
      [
        'replicas',
        replicas !== undefined &&
          topics.some((topic) => topic.replicas !== replicas) &&
          en`has a fixed replication factor of ${replicas}`.zh`的副本数固定为${replicas}`,
      ],
      [
        'tiered-storage',
        untierable !== undefined &&
          (volume === null
            ? en`has no local retention`.zh`不支持设置本地保留时间`
            : en`tiers only topics with a retention of at least ${days} days`
                .zh`只对保留至少${days}天的主题做分层存储`),
      ],
      [
        'tiered-storage',
        hardware.lacksTieredStorage === true &&
          topics.some(isTiered) &&
          en`has no tiered storage on ${hardware.name}`.zh`的${hardware.name}不支持分层存储`,
      ],
    ],
    provider,
  );
}

function diskProblems(hardware: Hardware, { volume, instances }: Provider): Problem[] {
  const { name, diskBytes, diskBytesPerSecond, provisionedBytesPerSecond = 0 } = hardware;
  if (volume === null) return [];
  const { unit = 'MiB/s', unitBytes = 2 ** 20 } = volume.provisioned ?? {};
  const tooFast = (most: number): Bilingual => {
    const throughput = `${formatNumber(Math.floor(most / unitBytes))} ${unit}`;
    return en`gives this disk of a ${name} at most ${throughput}`.zh`的${name}挂这块盘，吞吐最高${throughput}`;
  };
  if (hardware.hasLocalDisk) {
    const sold = instances.get(name)!;
    const local = gibText(sold.diskBytes);
    return [
      [
        'disk-size',
        diskBytes > sold.diskBytes && en`sells ${name} with ${local} of local disks`.zh`的${name}只有${local}本地盘`,
      ],
      ['disk-throughput', diskBytesPerSecond > sold.diskBytesPerSecond && tooFast(sold.diskBytesPerSecond)],
    ];
  }
  const most = throughputMax(hardware, volume, diskBytes);
  const allowed = gibText(Math.floor(volume.bytesMax / GIB) * GIB);
  return [
    [
      'disk-size',
      diskBytes > volume.bytesMax &&
        en`allows a disk of ${allowed} per broker, not ${gibText(diskBytes)}`
          .zh`单台 broker 的磁盘最大${allowed}，达不到${gibText(diskBytes)}`,
    ],
    ['disk-throughput', provisionedBytesPerSecond > most && tooFast(most)],
  ];
}

/** Returns nothing for a custom machine. */
export function violationsOf(question: Question, brokers: number): Violation[] {
  const { hardware, zones } = question;
  const provider = providerOfHardware(hardware);
  if (provider === undefined) return [];
  const { isManaged, brokerQuota } = provider;
  const problems: Problem[] = [
    [
      'brokers-per-zone',
      isManaged &&
        brokers % zones !== 0 &&
        en`needs a multiple of ${zones} brokers in ${zones} zones`
          .zh`跨${zones}个可用区时，broker 数必须是${zones}的倍数`,
    ],
    ...diskProblems(hardware, provider),
    [
      'broker-quota',
      brokers > brokerQuota &&
        en`has a default quota of ${brokerQuota} brokers per cluster`.zh`的默认配额是每个集群${brokerQuota}台 broker`,
    ],
  ];
  return [...designViolations(question), ...violations(problems, provider)];
}

/** A larger volume cannot grow by a quarter. */
const VOLUME_SHARE_MAX = 0.8;

/** Returns the volume's share of the provider's largest size, or null if it has room to grow or is not sold. */
export function volumeNearLimit(hardware: Hardware): number | null {
  const volume = hardware.hasLocalDisk ? null : providerOfHardware(hardware)?.volume;
  const share = volume ? hardware.diskBytes / volume.bytesMax : 0;
  return share > VOLUME_SHARE_MAX && share <= 1 ? share : null;
}

/** A quota of the account depends on what else it runs, so it is not a limit of the cluster. */
export function quotaNotes({ hardware }: Question, brokers: number): Bilingual[] {
  const provider = providerOfHardware(hardware);
  if (provider === undefined || !(brokers * hardware.diskBytes > provider.diskQuotaBytes)) return [];
  const [quota, volume] = [`${provider.diskQuotaBytes / 2 ** 40} TiB`, provider.volume!.name];
  return [
    en`${provider.title} has a default quota of ${quota} of ${volume} per region. Request an increase before you order this.`
      .zh`${provider.title}每个地域的${volume}默认配额是${quota}。下单前请先申请提高配额。`,
  ];
}
