/** The providers, read from one data file each. A file names the source and date of its values. */

import { durationSeconds, parseRate, parseSize } from '@mqlab/core/support/units.ts';
import type { Hardware, Prices } from '../model/question.ts';
import azure from './azure.json' with { type: 'json' };
import ec2 from './ec2.json' with { type: 'json' };
import gcp from './gcp.json' with { type: 'json' };
import msk from './msk.json' with { type: 'json' };
import mskExpress from './msk-express.json' with { type: 'json' };
import { combined, type Volume, withVolume } from './volume.ts';

export interface Instance extends Hardware {
  /** Where the values come from, with the date. */
  readonly source: string;
}

export interface Provider {
  /** The value of `--provider`. */
  readonly name: string;
  readonly title: string;
  readonly source: string;
  readonly sourceZh: string;
  /** The region whose prices these are. */
  readonly region: string;
  readonly instances: ReadonlyMap<string, Instance>;
  readonly defaultInstance: string;
  /** Another product of the same vendor that the optimizer compares with. */
  readonly alternative: string | undefined;
  /** A managed service includes the controllers, and does not bill replication between zones. */
  readonly isManaged: boolean;
  /** Whether a new cluster uses TLS unless it is turned off. */
  readonly usesTls: boolean;
  /** The instance type of a dedicated controller. */
  readonly controller: string | undefined;
  /** The provider's advice, if it differs from the model's default. */
  readonly targetUtilization: number | undefined;
  /** The zone counts that can be ordered. Default: any. */
  readonly zones: readonly number[] | undefined;
  /** The only replication factor. Default: any. */
  readonly replicas: number | undefined;
  /** Default quotas, which the provider may raise on request. */
  readonly brokerQuota: number;
  readonly diskQuotaBytes: number;
  readonly tieredRetentionSecondsMin: number;
  /** Null if the provider manages the storage. */
  readonly volume: Volume | null;
  readonly prices: Prices;
}

interface InstanceData extends Pick<Hardware, 'isNamedOnly' | 'cpuBaseline' | 'lacksTieredStorage'> {
  readonly cores: number;
  readonly memory: string;
  readonly partitions: number;
  readonly dollarsPerHour: number;
  readonly diskSize?: string;
  /** What the instance can move to and from its disks without bursting. The volume may give less. */
  readonly diskThroughput?: string;
  readonly hasLocalDisk?: boolean;
  /** The baseline, not the burst. */
  readonly network?: string;
  /** Replace the disk and the network where the provider rates a broker by its clients' traffic. */
  readonly ingress?: string;
  readonly egress?: string;
}

interface ProviderData
  extends Partial<Pick<Provider, 'alternative' | 'isManaged' | 'usesTls' | 'controller' | 'targetUtilization'>> {
  readonly title: string;
  readonly source: string;
  readonly sourceZh: string;
  readonly date: string;
  readonly region: string;
  readonly defaultInstance: string;
  readonly limits: Partial<Pick<Provider, 'zones' | 'replicas' | 'brokerQuota'>> & {
    readonly diskQuota?: string;
    readonly tieredRetentionMin?: string;
  };
  readonly volume?: Readonly<Record<'name' | 'sizeMin' | 'sizeMax' | 'throughput', string>> & {
    readonly throughputPerGib?: string;
    readonly provisioned?: Omit<NonNullable<Volume['provisioned']>, 'unitBytes' | 'bytesPerSecondMax'> & {
      max: string;
    };
  };
  readonly prices: Prices;
  readonly instances: Readonly<Record<string, InstanceData>>;
}

function volumeOf(name: string, data: NonNullable<ProviderData['volume']>): Volume {
  const { provisioned, throughputPerGib } = data;
  return {
    name: data.name,
    bytesMin: parseSize(name, data.sizeMin),
    bytesMax: parseSize(name, data.sizeMax),
    bytesPerSecond: parseRate(name, data.throughput),
    bytesPerSecondPerGib: throughputPerGib === undefined ? 0 : parseRate(name, throughputPerGib),
    provisioned: provisioned && {
      ...provisioned,
      unitBytes: parseRate(name, `1${provisioned.unit}`),
      bytesPerSecondMax: parseRate(name, provisioned.max),
    },
  };
}

function providerOf(provider: string, data: ProviderData): Provider {
  const { title, defaultInstance, alternative, isManaged = false, controller, targetUtilization, limits } = data;
  const source = `${data.source}, ${data.date}`;
  const volume = data.volume === undefined ? null : volumeOf(provider, data.volume);
  const instanceOf = (name: string, each: InstanceData): Instance => {
    const rate = (text?: string): number => (text === undefined ? Infinity : parseRate(name, text));
    const type: Instance = {
      name,
      cores: each.cores,
      memoryBytes: parseSize(name, each.memory),
      diskBytes: each.diskSize === undefined ? Infinity : parseSize(name, each.diskSize),
      diskBytesPerSecond: rate(each.diskThroughput),
      networkBytesPerSecond: rate(each.network),
      partitionsMax: each.partitions,
      dollarsPerHour: each.dollarsPerHour,
      freeReplication: isManaged,
      provider,
      source,
      ...(each.isNamedOnly && { isNamedOnly: true }),
      ...(each.lacksTieredStorage && { lacksTieredStorage: true }),
      ...(each.cpuBaseline !== undefined && { cpuBaseline: each.cpuBaseline }),
    };
    if (volume === null) return { ...type, rated: { ingress: rate(each.ingress), egress: rate(each.egress) } };
    if (each.hasLocalDisk) return { ...type, hasLocalDisk: true };
    return withVolume({ ...type, diskBytesPerSecondMax: type.diskBytesPerSecond }, volume, type.diskBytes);
  };
  const instances = new Map(Object.entries(data.instances).map(([name, each]) => [name, instanceOf(name, each)]));
  const controllerPerHour = controller === undefined ? undefined : data.instances[controller]!.dollarsPerHour;
  return {
    ...{ name: provider, title, source, instances, defaultInstance, alternative, isManaged, controller },
    ...{ targetUtilization, zones: limits.zones, replicas: limits.replicas, volume },
    sourceZh: `${data.sourceZh}，${data.date}`,
    region: data.region,
    usesTls: data.usesTls ?? false,
    brokerQuota: limits.brokerQuota ?? Infinity,
    diskQuotaBytes: limits.diskQuota === undefined ? Infinity : parseSize(provider, limits.diskQuota),
    tieredRetentionSecondsMin:
      limits.tieredRetentionMin === undefined ? 0 : durationSeconds(provider, limits.tieredRetentionMin),
    prices: { ...data.prices, ...(controllerPerHour !== undefined && { controllerPerHour }) },
  };
}

export const PROVIDER_DATA = { msk, 'msk-express': mskExpress, ec2, gcp, azure };

export const PROVIDERS: ReadonlyMap<string, Provider> = new Map(
  Object.entries(PROVIDER_DATA).map(([name, data]) => [name, providerOf(name, data)]),
);

/** Returns undefined for a custom machine. The provider's `volume` stands for all disks of this machine. */
export function providerOfHardware({ provider, disks = 1 }: Hardware): Provider | undefined {
  const found = PROVIDERS.get(provider ?? '');
  return disks > 1 && found?.volume ? { ...found, volume: combined(found.volume, disks) } : found;
}
