/**
 * How much a run may write to a cluster, in total and to each log directory, and whether a load fits.
 *
 * Bytes are those on disk: encoded batches with their index entries, once for every replica.
 */
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { size } from '../measure/quantities.ts';

/** A log directory that reports its free space. */
export interface Disk {
  readonly broker: number;
  readonly path: string;
  /** The free space of its volume. */
  readonly usableBytes: number;
  /** Its share of that space, if several directories are on the volume. */
  readonly freeBytes: number;
}

export interface ClusterSpace {
  readonly brokers: readonly number[];
  readonly disks: readonly Disk[];
}

export interface Bound {
  readonly bytes: number;
  /** Such as "--max-bytes". */
  readonly source: string;
}

interface DiskBound extends Bound {
  readonly disk: Disk;
  /** The run stops if its volume has less free space than this, whatever has used the rest. */
  readonly usableBytesMin: number;
}

export interface WriteLimit {
  readonly total: Bound;
  readonly disks: readonly DiskBound[];
}

interface PlacedPartition {
  readonly replicas: number;
  /** Indexes into `WriteLimit.disks`. A replica whose directory is unknown counts for each one of its broker. */
  readonly disks: readonly number[];
}

interface PlacedTopic {
  readonly partitions: readonly PlacedPartition[];
  /** False only if the brokers are known to store a batch as it was sent (`compression.type=producer`). */
  readonly mayBeRecompressed: boolean;
}

/** By the name of the topic on the cluster. */
export type Placement = ReadonlyMap<string, PlacedTopic>;

/** What a load needs of one bound. */
export interface Need {
  readonly bytes: number;
  readonly bound: Bound;
}

const DEFAULT_SHARE = { share: 0.5, words: 'half' } as const;
/** Even a user who names a limit must not fill a disk. */
const GIVEN_SHARE = { share: 0.9, words: '90 %' } as const;
/** For a cluster that does not report its free space. */
const UNKNOWN_SPACE: Bound = { bytes: 100e9, source: 'the default, as the free disk space is unknown' };
/** The offset index and the time index add 20 bytes for every 4,096 bytes of a log. */
export const INDEX_FACTOR = 1.005;

export const sizeText = size;
export const boundText = ({ bytes, source }: Bound): string => `${sizeText(bytes)} (${source})`;
export const diskText = ({ broker, path }: Disk): string => `${path} on broker ${broker}`;

/** Returns the most that a batch takes in a log, whichever codec is applied to it. */
export function batchBytesMax(uncompressedBytes: number): number {
  return Math.ceil(uncompressedBytes * 1.02) + 64;
}

function unknownBrokersOf({ brokers, disks }: ClusterSpace): number[] {
  return brokers.filter((id) => !disks.some(({ broker }) => broker === id));
}

/** Returns the free space of all brokers, or null if one of them does not report it. */
function freeBytesOf(space: ClusterSpace): number | null {
  return unknownBrokersOf(space).length > 0 ? null : space.disks.reduce((total, { freeBytes }) => total + freeBytes, 0);
}

/** A broker that no longer reports its disks keeps those of an earlier reading. */
export function withEarlierDisks(space: ClusterSpace, earlier: ClusterSpace): ClusterSpace {
  const unknown = unknownBrokersOf(space);
  return { ...space, disks: [...space.disks, ...earlier.disks.filter(({ broker }) => unknown.includes(broker))] };
}

/** Returns a sentence about the brokers whose disks have no limit of their own, or null if there are none. */
export function unguardedDisksText(brokers: readonly number[], { total, disks }: WriteLimit): string | null {
  const ids = unknownBrokersOf({ brokers, disks: disks.map(({ disk }) => disk) }).sort((a, b) => a - b);
  if (ids.length === 0) return null;
  const named = `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`;
  return `mqlab cannot read the free disk space of ${named}, which needs Describe on the cluster. Only the total limit of ${sizeText(total.bytes)} protects those disks.`;
}

/**
 * @param given The total that the user allows. Null for the default.
 * @throws UsageError if it is more than the free space.
 */
export function limitOf(space: ClusterSpace, given: Bound | null = null): WriteLimit {
  const freeBytes = freeBytesOf(space);
  if (given !== null && freeBytes !== null && given.bytes > freeBytes)
    throw new UsageError(`The limit is ${boundText(given)}, but only ${sizeText(freeBytes)} of disk space are free`);
  const { share, words } = given === null ? DEFAULT_SHARE : GIVEN_SHARE;
  const disks = space.disks.map((disk) => ({
    disk,
    bytes: disk.freeBytes * share,
    source: `${words} of the free space for ${diskText(disk)}`,
    usableBytesMin: (disk.usableBytes * (1 - share)) / 2,
  }));
  const known = freeBytes === null ? null : { bytes: freeBytes * share, source: `${words} of the free disk space` };
  return { total: given ?? known ?? UNKNOWN_SPACE, disks };
}

/**
 * Returns what placed topics need. The total comes first, and then each disk.
 *
 * @param logBytesOf The size of one replica's log.
 */
export function placedNeeds(
  limit: WriteLimit,
  placement: Placement,
  logBytesOf: (topic: string, partition: number) => number,
): Need[] {
  const [total, ...disks] = [limit.total, ...limit.disks].map((bound) => ({ bytes: 0, bound }));
  for (const [topic, { partitions }] of placement) {
    for (const [index, partition] of partitions.entries()) {
      const bytes = logBytesOf(topic, index) * INDEX_FACTOR;
      total!.bytes += bytes * partition.replicas;
      for (const disk of partition.disks) disks[disk]!.bytes += bytes;
    }
  }
  return [total!, ...disks];
}

interface PlannedTopic {
  readonly partitions: number;
  readonly replicas: number;
  /** Of one replica of all partitions. */
  readonly logBytes: number;
}

/**
 * Like `placedNeeds`, for topics that do not exist yet. Any disk may become the fullest one. That disk has at least the
 * average, and at least the replicas of one topic that an even assignment rounds up to.
 */
export function plannedNeeds(limit: WriteLimit, brokers: number, topics: readonly PlannedTopic[]): Need[] {
  const total = topics.reduce((sum, each) => sum + each.logBytes * each.replicas, 0) * INDEX_FACTOR;
  const disks = limit.disks.map((bound) => {
    const places = brokers * limit.disks.filter(({ disk }) => disk.broker === bound.disk.broker).length;
    const mostOf = ({ partitions, replicas, logBytes }: PlannedTopic): number =>
      (Math.ceil((partitions * replicas) / places) * logBytes * INDEX_FACTOR) / partitions;
    return { bytes: topics.reduce((most, each) => Math.max(most, mostOf(each)), total / places), bound };
  });
  return [{ bytes: total, bound: limit.total }, ...disks];
}

/** Returns the need that exceeds its bound by the highest factor, or null if all fit. */
export function excessOf(needs: readonly Need[]): Need | null {
  const share = ({ bytes, bound }: Need): number => bytes / Math.max(1, bound.bytes);
  const exceeding = needs.filter(({ bytes, bound }) => bytes > bound.bytes);
  return exceeding.length === 0 ? null : exceeding.reduce((worst, each) => (share(each) > share(worst) ? each : worst));
}
