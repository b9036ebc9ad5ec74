/** Computes the lag, owner, rates and trend of a group and of each of its partitions. */
import type { GroupDescription } from '@mqlab/core/client/admin/admin.ts';
import { partitionKey } from '@mqlab/core/client/consumer/topic-partition.ts';
import type { Facts, Position } from './facts.ts';
import type { History, Series } from './history.ts';
import { isStalled, lagAgeOf, type Outlook, outlookOf, type Pace, paceOf, sumSeries, worstOf } from './pace.ts';

export interface PartitionProgress extends Outlook {
  readonly topic: string;
  readonly partition: number;
  /** Null before the first commit. */
  readonly position: number | null;
  readonly end: number | null;
  readonly lag: number | null;
  /** The member id. */
  readonly owner: string | null;
  readonly consumed: number | null;
  readonly produced: number | null;
  readonly idleMs: number;
  readonly ageMs: number | null;
  readonly isOlder: boolean;
  /** The number of records that were deleted before the group read them. */
  readonly missed: number;
}

export interface GroupProgress extends Outlook {
  readonly group: string;
  readonly lag: number;
  readonly consumed: number | null;
  readonly produced: number | null;
  readonly idleMs: number;
  readonly missed: number;
  readonly partitions: readonly PartitionProgress[];
}

/** The sampled offsets: `positions` by `group/topic-partition`, and `ends` by `topic-partition`. */
export interface Offsets {
  readonly positions: History;
  readonly ends: History;
}

/** The outlook before the first commit. */
const UNKNOWN: Outlook = { trend: 'early', drainSeconds: null, growth: null };

export const positionName = (group: string, key: string): string => `${group}/${key}`;

export function progressOf(group: string, facts: Facts, offsets: Offsets): GroupProgress {
  const { at, groups, positions } = facts;
  const description = groups.get(group);
  const owners = ownersOf(description);
  const places = new Map<string, Pick<Position, 'topic' | 'partition'>>(positions.get(group));
  for (const member of description?.members ?? [])
    for (const place of member.partitions) {
      const key = partitionKey(place.topic, place.partition);
      if (!places.has(key)) places.set(key, place);
    }
  const hasMembers = owners.size > 0;
  const byOwner = new Map<string, Waiting & { positions: Series[]; ends: Series[] }>();
  const partitions: PartitionProgress[] = [];
  for (const [key, { topic, partition }] of places) {
    const known = positions.get(group)?.get(key);
    const position = known?.offset ?? null;
    const end = facts.ends.get(key) ?? null;
    const start = facts.starts.get(key) ?? 0;
    const counted = position === null || end === null ? null : Math.max(0, end - Math.max(position, start));
    const backlog = known?.backlog;
    const lag = known?.lag ?? (counted === null ? null : Math.min(counted, backlog?.records ?? counted));
    const firstOffset = backlog?.firstOffset ?? position;
    // Records behind an open transaction are not readable, so they do not indicate a stall.
    const readable = backlog?.isBlocked === true ? 0 : (lag ?? 0);
    const waitedMs = backlog === undefined ? Number.POSITIVE_INFINITY : at - (backlog.waitingSinceMs ?? at);
    const ends = offsets.ends.read(key);
    const read = offsets.positions.read(positionName(group, key));
    const pace = paceOf(read, ends, at);
    const owner = owners.get(key) ?? null;
    const age = firstOffset === null || lag === 0 ? null : lagAgeOf(firstOffset, ends, at);
    partitions.push({
      topic,
      partition,
      position,
      end,
      lag,
      owner,
      ...(lag === null ? UNKNOWN : backlogOutlook({ lag, readable, waitedMs }, pace, owner !== null)),
      consumed: pace.consumed === null ? null : isStalled(pace) ? 0 : pace.consumed,
      produced: pace.produced,
      idleMs: pace.idleMs,
      ageMs: age?.ms ?? null,
      isOlder: age?.isMore ?? false,
      missed: firstOffset === null ? 0 : missedOf(start - firstOffset, facts),
    });
    if (lag === null) continue;
    const own = byOwner.get(owner ?? '') ?? { lag: 0, readable: 0, waitedMs: 0, positions: [], ends: [] };
    byOwner.set(owner ?? '', own);
    own.lag += lag;
    own.readable += readable;
    own.waitedMs = Math.max(own.waitedMs, waitedMs);
    own.positions.push(read);
    own.ends.push(ends);
  }
  const readers = [...byOwner].map(([owner, { positions: read, ends, ...waiting }]) => {
    const pace = paceOf(sumSeries(read), sumSeries(ends), at);
    return { lag: waiting.lag, pace, ...backlogOutlook(waiting, pace, owner !== '' || hasMembers) };
  });
  const outlook = readers.length === 0 && partitions.length > 0 ? UNKNOWN : worstOf(readers);
  return {
    group,
    ...outlook,
    lag: sumOf(readers.map(({ lag }) => lag)) ?? 0,
    consumed: sumOf(readers.map(({ pace }) => (isStalled(pace) ? 0 : pace.consumed))),
    produced: sumOf(readers.map(({ pace }) => pace.produced)),
    idleMs: Math.max(0, ...readers.filter(({ lag }) => lag > 0).map(({ pace }) => pace.idleMs)),
    missed: partitions.reduce((sum, { missed }) => sum + missed, 0),
    partitions: partitions.sort((a, b) =>
      a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
    ),
  };
}

interface Waiting {
  lag: number;
  /** The part of the lag that is not behind an open transaction. */
  readable: number;
  /** How long that part has been waiting. */
  waitedMs: number;
}

/** A group that had nothing to read had no reason to commit, so that time does not count as a stall. */
function backlogOutlook({ lag, readable, waitedMs }: Waiting, pace: Pace, isRead: boolean): Outlook {
  if (lag > 0 && readable === 0) return { trend: 'steady', drainSeconds: null, growth: 0 };
  return outlookOf(lag, { ...pace, idleMs: Math.min(pace.idleMs, waitedMs) }, isRead);
}

/** On a cluster that uses transactions, a single deleted offset is most likely the marker after the last record. */
function missedOf(deletedOffsets: number, { topics }: Facts): number {
  return deletedOffsets === 1 && topics.has('__transaction_state') ? 0 : Math.max(0, deletedOffsets);
}

/** Sums the known values. Returns null if there are none. */
export function sumOf(numbers: readonly (number | null)[]): number | null {
  const known = numbers.filter((each) => each !== null);
  return known.length === 0 ? null : known.reduce((sum, each) => sum + each, 0);
}

/** The owner of each partition. In a share group, this is the first member that has it assigned. */
function ownersOf(group: GroupDescription | undefined): ReadonlyMap<string, string> {
  const owners = new Map<string, string>();
  for (const { memberId, partitions } of group?.members ?? [])
    for (const { topic, partition } of partitions) {
      const key = partitionKey(topic, partition);
      if (!owners.has(key)) owners.set(key, memberId);
    }
  return owners;
}
