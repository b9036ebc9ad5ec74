/** Finds the disk space that the brokers of a running cluster can use. */
import type { LogDirDescription } from '@mqlab/core/client/admin/log-dirs.ts';
import { sum } from './model/demand.ts';

export interface LogDirectorySpace {
  readonly broker: number;
  readonly host: string;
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
    (byBroker.get(String(nodeId)) ?? []).map(({ totalBytes, usableBytes, replicas }) => {
      return { broker: nodeId, host, totalBytes, usableBytes, logBytes: sum(replicas, (each) => each.sizeBytes) };
    }),
  );
}

/** Brokers report at slightly different times, so the free space of one volume can differ by this share. */
const SAME_VOLUME_TOLERANCE = 1e-3;

/** Kafka does not identify volumes. Two directories on one host with the same size and free space count as one. */
function isSameVolume(a: LogDirectorySpace, b: LogDirectorySpace): boolean {
  const isClose = Math.abs(a.usableBytes - b.usableBytes) <= a.usableBytes * SAME_VOLUME_TOLERANCE;
  return a.host === b.host && a.totalBytes === b.totalBytes && isClose;
}

/**
 * Returns the space of the broker that has the least: its logs plus its share of the free space. Space that other data
 * occupies is not available. Returns null if a broker does not report its space.
 */
export function availableDiskBytes(directories: readonly LogDirectorySpace[]): number | null {
  if (directories.length === 0 || directories.some((each) => each.totalBytes < 0 || each.usableBytes < 0)) return null;
  const byBroker = new Map<number, number>();
  for (const each of directories) {
    const sharers = sum(directories, (other) => (isSameVolume(each, other) ? 1 : 0));
    byBroker.set(each.broker, (byBroker.get(each.broker) ?? 0) + each.logBytes + each.usableBytes / sharers);
  }
  // A full disk without logs must not divide by zero.
  return Math.max(1, Math.min(...byBroker.values()));
}
