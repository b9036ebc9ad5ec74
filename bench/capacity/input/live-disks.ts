/** Finds the disk space that the brokers of a running cluster can use. */
import type { LogDirDescription } from '@mqlab/core/client/admin/log-dirs.ts';
import { sum } from '@mqlab/core/support/lists.ts';
import { mean } from '@mqlab/core/support/statistics.ts';
import { sharersOf } from '../../common/write-limit/volumes.ts';
import type { Disk } from '../model/balance/placement.ts';
import type { Hardware } from '../model/question.ts';

export interface LogDirectorySpace {
  readonly broker: number;
  readonly host: string;
  readonly path?: string;
  readonly isCordoned?: boolean;
  /** Of the whole volume. Negative if the broker does not report it. */
  readonly totalBytes: number;
  readonly usableBytes: number;
  /** The size of the partitions in this directory. */
  readonly logBytes: number;
}

/** @param byBroker The result of `Admin.describeLogDirs`. */
export function spacesOf(
  brokers: readonly { readonly nodeId: number; readonly host: string }[],
  byBroker: ReadonlyMap<string, readonly LogDirDescription[]>,
): LogDirectorySpace[] {
  return brokers.flatMap(({ nodeId, host }) =>
    (byBroker.get(String(nodeId)) ?? []).map(({ path, isCordoned, totalBytes, usableBytes, replicas }) => {
      return {
        broker: nodeId,
        host,
        path,
        isCordoned,
        totalBytes,
        usableBytes,
        logBytes: sum(replicas, (each) => each.sizeBytes),
      };
    }),
  );
}

/**
 * Returns the space of the broker that has the least: its logs plus its share of the free space. Space that other data
 * occupies is not available. Returns null if a broker does not report its space.
 */
export function availableDiskBytes(directories: readonly LogDirectorySpace[]): number | null {
  if (directories.length === 0 || directories.some((each) => each.totalBytes < 0 || each.usableBytes < 0)) return null;
  return Math.min(...spaceOfEachBroker(directories));
}

/** Every broker must report its space. */
export function meanDiskBytes(directories: readonly LogDirectorySpace[]): number {
  const spaces = spaceOfEachBroker(directories);
  return mean(spaces);
}

function spaceOfEachBroker(directories: readonly LogDirectorySpace[]): number[] {
  const brokers = new Set(directories.map(({ broker }) => broker));
  return [...brokers].map((id) => sum(disksOf(id, directories, null), ({ bytes }) => bytes));
}

/**
 * Returns a broker's disks. Its directories are one disk if they all share a volume, unless `given` counts several.
 *
 * @param given Replaces the reported space. It is divided in proportion to the volumes.
 */
export function disksOf(broker: number, all: readonly LogDirectorySpace[], given: Hardware | null): Disk[] {
  const own = all.filter((each) => each.broker === broker);
  const weightOf = ({ totalBytes }: LogDirectorySpace): number => Math.max(1, totalBytes);
  const spaceOf = (each: LogDirectorySpace): number =>
    given === null
      ? each.logBytes + each.usableBytes / sharersOf(each, all)
      : (given.diskBytes * weightOf(each)) / sum(own, weightOf);
  const isOneDisk = own.length < 2 || ((given?.disks ?? 1) === 1 && sharersOf(own[0]!, own) === own.length);
  return (isOneDisk ? [own] : own.map((each) => [each])).map((directories) => ({
    path: isOneDisk ? null : (directories[0]!.path ?? null),
    // A full disk without logs must not divide by zero.
    bytes: Math.max(1, sum(directories, spaceOf)),
    isCordoned: directories.every(({ isCordoned }) => isCordoned),
  }));
}
