/** Finds the disk space that the brokers of a running cluster can use. */
import type { LogDirDescription } from '@mqlab/core/client/admin/log-dirs.ts';
import { sharersOf } from '../write-limit/volumes.ts';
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

/**
 * Returns the space of the broker that has the least: its logs plus its share of the free space. Space that other data
 * occupies is not available. Returns null if a broker does not report its space.
 */
export function availableDiskBytes(directories: readonly LogDirectorySpace[]): number | null {
  if (directories.length === 0 || directories.some((each) => each.totalBytes < 0 || each.usableBytes < 0)) return null;
  const byBroker = new Map<number, number>();
  for (const each of directories) {
    const sharers = sharersOf(each, directories);
    byBroker.set(each.broker, (byBroker.get(each.broker) ?? 0) + each.logBytes + each.usableBytes / sharers);
  }
  // A full disk without logs must not divide by zero.
  return Math.max(1, Math.min(...byBroker.values()));
}
