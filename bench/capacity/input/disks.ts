/** Reads a count of disks, as in `--disk-size 11x7TB`. A count in either disk flag applies to both. */

import { deviceCountOf } from '@mqlab/core/support/units.ts';
import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { rate, size } from '../../common/measure/quantities.ts';
import type { Hardware } from '../model/question.ts';
import { providerOfHardware } from '../providers/providers.ts';

interface DiskFlags {
  readonly diskSize?: string;
  readonly diskThroughput?: string;
}

/** The sequential throughput of a hard disk, which is the slowest kind that a broker may have. */
const HARD_DISK_BYTES_PER_SECOND = 150e6;

export function diskCountOf({ diskSize = '', diskThroughput = '' }: DiskFlags): number | undefined {
  return deviceCountOf(diskSize) ?? deviceCountOf(diskThroughput);
}

/**
 * Returns the type with this many disks, before the flags replace their size or throughput.
 *
 * @param isCustom Whether the type only supplies the values that the user's machine leaves open.
 */
export function withDisks(type: Hardware, disks: number | undefined, isCustom: boolean): Hardware {
  if (disks === undefined || (!isCustom && providerOfHardware(type)?.isManaged)) return type;
  const { diskBytes, diskBytesPerSecond, diskBytesPerSecondMax } = type;
  if (diskBytesPerSecondMax === undefined) {
    // The disks are part of the type. Unless it counts them, its values are already those of all disks.
    const factor = disks / (type.disks ?? disks);
    return { ...type, disks, diskBytes: diskBytes * factor, diskBytesPerSecond: diskBytesPerSecond * factor };
  }
  const most = Math.max(diskBytesPerSecondMax, isCustom ? disks * HARD_DISK_BYTES_PER_SECOND : 0);
  return { ...type, disks, diskBytes: diskBytes * disks, diskBytesPerSecondMax: most };
}

/** Says how the disk flags were read, if they have another reading. */
export function diskDoubts(flags: DiskFlags, hardware: Hardware): Bilingual[] {
  const count = diskCountOf(flags) ?? 1;
  if (count === 1) return [];
  if (hardware.disks === undefined) {
    const { title } = providerOfHardware(hardware)!;
    return [
      en`${title} has one volume per broker, so the ${count} disks count as one. Describe your own machines with --cores.`
        .zh`${title}每台 broker 只有一块云盘，所以这${count}块盘按一块计算。自建机器请加 --cores。`,
    ];
  }
  const given = [
    ['--disk-size', flags.diskSize, size(hardware.diskBytes / count)],
    ['--disk-throughput', flags.diskThroughput, rate(hardware.diskBytesPerSecond / count)],
  ] as const;
  return given.flatMap(([flag, text, each]) => {
    if (text === undefined || deviceCountOf(text) === count) return [];
    const fix =
      deviceCountOf(text) === undefined &&
      en` If it is per disk, write ${count}x${text}.`.zh`如果指的是单盘，请写成${count}x${text}。`;
    return [
      en`${flag} ${text} counts as the total of ${count} disks, ${each} each.${fix}`
        .zh`${flag} ${text}按${count}块盘的总和计算，即每块${each}。${fix}`,
    ];
  });
}
