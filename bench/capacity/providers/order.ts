/** A plan in the terms of its provider's order form. */
import { formatNumber } from '@mqlab/reports/format.ts';
import type { Alternative, DesignChange } from '../model/alternatives.ts';
import { CONTROLLERS } from '../model/cost.ts';
import type { Hardware, Question } from '../model/question.ts';
import { providerOfHardware } from './providers.ts';
import { GIB, includedThroughput, withVolume } from './volume.ts';

interface Order {
  readonly provider: string;
  readonly instanceType: string;
  readonly brokers: number;
  readonly zones: number;
  /** Null if the disk is not ordered separately. */
  readonly volume: {
    readonly type: string;
    /** Set if a broker has several volumes. The size and the throughput are their sums. */
    readonly count?: number;
    readonly gib: number;
    /** Null if the throughput that comes with the volume is enough. */
    readonly provisionedThroughput: number | null;
    readonly throughputUnit: string | null;
  } | null;
  /** Null if the provider includes them. */
  readonly controllers: { readonly count: number; readonly instanceType: string } | null;
}

/** Returns null for a custom machine. */
export function orderOf({ hardware, zones }: Question, brokers: number): Order | null {
  const provider = providerOfHardware(hardware);
  if (provider === undefined) return null;
  const { volume, controller } = provider;
  const { diskBytes, disks = 1, provisionedBytesPerSecond: provisioned } = hardware;
  const offer = provisioned === undefined ? undefined : volume?.provisioned;
  return {
    provider: provider.name,
    instanceType: hardware.name,
    brokers,
    zones,
    volume:
      volume === null || hardware.hasLocalDisk
        ? null
        : {
            type: volume.name,
            ...(disks > 1 && { count: disks }),
            gib: Math.ceil(diskBytes / disks / GIB) * disks,
            provisionedThroughput: offer === undefined ? null : Math.round(provisioned! / offer.unitBytes) * disks,
            throughputUnit: offer?.unit ?? null,
          },
    controllers: controller === undefined ? null : { count: CONTROLLERS, instanceType: controller },
  };
}

/** Such as `500 GiB`, or `4 × 125 GiB` for several volumes. */
export function perVolumeText(total: number, unit: string, count: number = 1): string {
  const each = unit === 'GiB' ? formatNumber(total / count) : total / count;
  return `${count > 1 ? `${count} × ` : ''}${each} ${unit}`;
}

/** Such as `18 × kafka.m7g.large`, `13,545 GiB` and `300 MiB/s`. They have no words, so they suit any language. */
export function machineParts(question: Question, brokers: number): string[] {
  const volume = orderOf(question, brokers)?.volume;
  const parts = [
    `${formatNumber(brokers)} × ${question.hardware.name}`,
    volume && perVolumeText(volume.gib, 'GiB', volume.count),
    volume?.provisionedThroughput && perVolumeText(volume.provisionedThroughput, volume.throughputUnit!, volume.count),
  ];
  return parts.filter((part) => typeof part === 'string');
}

export const machinesText = (question: Question, brokers: number): string => machineParts(question, brokers).join(', ');

/** Returns the flags that describe the machine without `--optimize`. */
export function hardwareFlags(question: Question): string[] {
  const { name, provider } = question.hardware;
  const volume = orderOf(question, 1)?.volume;
  const each = (total: number): string => (volume?.count ? `${volume.count}x${total / volume.count}` : String(total));
  return [
    ...(provider === undefined ? [] : ['--provider', provider]),
    ...(name === 'custom' ? [] : ['--instance', name]),
    ...(volume ? ['--disk-size', `${each(volume.gib)}GiB`] : []),
    ...(volume?.provisionedThroughput
      ? ['--disk-throughput', each(volume.provisionedThroughput) + volume.throughputUnit!]
      : []),
  ];
}

/** Like `hardwareFlags`, but it also replaces a throughput that was given for the `present` volume. */
export function replacementFlags(question: Question, present: Hardware): string[] {
  const { hardware } = question;
  const flags = hardwareFlags(question);
  const volume = hardware.hasLocalDisk ? null : providerOfHardware(hardware)?.volume;
  if (!volume || flags.includes('--disk-throughput')) return flags;
  if (withVolume(present, volume, present.diskBytes).diskBytesPerSecond === present.diskBytesPerSecond) return flags;
  const { disks = 1, diskBytes } = hardware;
  const mebibytes = Math.floor((100 * includedThroughput(volume, diskBytes)) / disks / 2 ** 20) / 100;
  return [...flags, '--disk-throughput', `${disks > 1 ? `${disks}x` : ''}${mebibytes}MiB/s`];
}

const CHANGES: Readonly<Record<DesignChange, (hardware: Hardware) => string[]>> = {
  'tiered-storage': () => ['--local-retention', '1d'],
  'follower-fetching': () => ['--fetch-from-follower'],
  provider: ({ provider }) => ['--provider', provider!],
};

/** Returns the flags with which `--optimize` chooses this alternative. */
export function alternativeFlags({ changes, question: { hardware } }: Alternative): string[] {
  return changes.length === 0 ? ['--instance', hardware.name] : changes.flatMap((change) => CHANGES[change](hardware));
}
