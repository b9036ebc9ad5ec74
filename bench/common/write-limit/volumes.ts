/** Recognizes the log directories that share a volume. */

/** What DescribeLogDirs reports about the volume of a directory, and the host of its broker. */
interface Volume {
  readonly host: string;
  readonly totalBytes: number;
  readonly usableBytes: number;
}

/** Brokers report at slightly different times, so the free space of one volume can differ by this share. */
const SAME_VOLUME_TOLERANCE = 1e-3;

/** Kafka does not identify volumes. Two directories on one host with the same size and free space count as one. */
function isSameVolume(a: Volume, b: Volume): boolean {
  const isClose = Math.abs(a.usableBytes - b.usableBytes) <= a.usableBytes * SAME_VOLUME_TOLERANCE;
  return a.host === b.host && a.totalBytes === b.totalBytes && isClose;
}

/** Returns how many of `all` are on the volume of `directory`, which is one of them. */
export function sharersOf(directory: Volume, all: readonly Volume[]): number {
  return all.filter((other) => isSameVolume(directory, other)).length;
}
