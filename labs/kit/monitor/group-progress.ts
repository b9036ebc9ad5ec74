/** Computes the lag, owner, rates and trend of a group and of each of its partitions. */

import type { GroupDescription } from '@mqlab/core/client/admin/groups.ts';
import {
  type CommitState,
  commitStateOf,
  isUpperBound,
  lagOf,
  partitionsOf,
  totalOf,
} from '@mqlab/core/client/admin/lag.ts';
import { comparePartitions, keyOf, partitionKey } from '@mqlab/core/client/consumer/topic-partition.ts';
import { largest, sum } from '@mqlab/core/support/lists.ts';
import { type Facts, offsetsIn } from './facts.ts';
import type { History, Series } from './history.ts';
import { isStalled, lagAgeOf, type Outlook, outlookOf, type Pace, paceOf, sumSeries, worstOf } from './pace.ts';

export interface PartitionProgress extends Outlook {
  readonly topic: string;
  readonly partition: number;
  /** The committed offset. `commit` says why it is null. */
  readonly position: number | null;
  readonly commit: CommitState | 'unknown';
  readonly end: number | null;
  readonly lag: number | null;
  /** The partition has no valid commit, so all its records count as lag. */
  readonly isUpperBound: boolean;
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
  /** Null if that of any partition is unknown. */
  readonly lag: number | null;
  /** The lag of the partitions where it is known and has a commit. */
  readonly knownLag: number;
  readonly isUpperBound: boolean;
  readonly consumed: number | null;
  readonly produced: number | null;
  readonly idleMs: number;
  readonly missed: number;
  readonly partitions: readonly PartitionProgress[];
}

/** The sampled offsets: `positions` by `group/topic-partition`, and `ends` by `topic-partition`. */
interface Offsets {
  readonly positions: History;
  readonly ends: History;
}

const UNKNOWN: Outlook = { trend: 'unknown', drainSeconds: null, growth: null };

export const positionName = (group: string, key: string): string => `${group}/${key}`;

export function progressOf(group: string, facts: Facts, offsets: Offsets): GroupProgress {
  const description = facts.groups.get(group);
  const owners = ownersOf(description);
  const places = partitionsOf(description, facts.positions.get(group)?.values() ?? [], facts.topics);
  const states = [...places]
    .sort(([, a], [, b]) => comparePartitions(a, b))
    .map(([key, place]) => stateOf(group, { ...place, owner: owners.get(key) ?? null }, facts, offsets));
  const partitions = states.map(({ progress }) => progress);
  const known = states.filter(({ progress }) => progress.lag !== null);
  const readers = [...Map.groupBy(known, ({ progress }) => progress.owner)].map(([owner, own]) => {
    const pace = paceOf(sumSeries(own.map(({ read }) => read)), sumSeries(own.map(({ ends }) => ends)), facts.at);
    const waiting = own.map((each) => each.waiting);
    return {
      lag: sum(waiting, ({ lag }) => lag),
      pace,
      ...backlogOutlook(waiting, pace, owner !== null || owners.size > 0),
    };
  });
  const lag = totalOf(partitions.map((each) => each.lag));
  const rateOf = (of: (pace: Pace) => number | null): number | null =>
    lag === null ? null : totalOf(readers.map(({ pace }) => of(pace)));
  return {
    group,
    ...worstOf(lag === null ? [...readers, UNKNOWN] : readers),
    ...(lag === null && { growth: null }),
    lag,
    knownLag: sum(partitions, (each) => (each.isUpperBound ? 0 : (each.lag ?? 0))),
    isUpperBound: partitions.some((each) => each.isUpperBound),
    consumed: rateOf(consumedAt),
    produced: rateOf(({ produced }) => produced),
    idleMs: largest(readers, ({ lag, pace }) => (lag > 0 ? pace.idleMs : 0)),
    missed: sum(partitions, ({ missed }) => missed),
    partitions,
  };
}

function stateOf(
  group: string,
  place: Pick<PartitionProgress, 'topic' | 'partition' | 'owner'>,
  facts: Facts,
  offsets: Offsets,
): { progress: PartitionProgress; waiting: Waiting; read: Series; ends: Series } {
  const [key, { at }] = [keyOf(place), facts];
  const own = offsetsIn(facts, group, key);
  const commit = facts.staleGroups.has(group) ? 'unknown' : commitStateOf(own);
  const isAssumed = commit !== 'unknown' && isUpperBound(commit);
  const backlog = isAssumed ? undefined : facts.positions.get(group)?.get(key)?.backlog;
  const lag = commit === 'unknown' ? null : lagOf(own, backlog?.records);
  const firstOffset = backlog?.firstOffset ?? (isAssumed ? own.start : own.committed);
  const [ends, read] = [offsets.ends.read(key), offsets.positions.read(positionName(group, key))];
  const pace = paceOf(read, ends, at);
  const age = !lag || firstOffset === null ? null : lagAgeOf(Math.max(firstOffset, own.start ?? 0), ends, at);
  // A record without a timestamp has -1.
  const stampedMs = age?.isMore && (backlog?.firstTimestamp ?? -1) >= 0 ? at - backlog!.firstTimestamp! : -1;
  const waiting = {
    lag: lag ?? 0,
    // Records behind an open transaction are not readable, so they do not indicate a stall.
    readable: backlog?.isBlocked === true ? 0 : (lag ?? 0),
    waitedMs: backlog === undefined ? (age?.ms ?? 0) : at - (backlog.waitingSinceMs ?? at),
    mayBeDone: commit === 'none' && ends.values[0] === own.end,
  };
  const progress: PartitionProgress = {
    ...place,
    position: commit === 'unknown' ? null : own.committed,
    commit,
    end: own.end,
    lag,
    isUpperBound: isAssumed && lag !== 0,
    ...(lag === null ? UNKNOWN : backlogOutlook([waiting], pace, place.owner !== null)),
    consumed: commit === 'unknown' ? null : consumedAt(pace),
    produced: own.end === null ? null : pace.produced,
    idleMs: pace.idleMs,
    ageMs: age === null ? null : Math.max(age.ms, stampedMs),
    isOlder: age?.isMore === true && stampedMs < age.ms,
    missed: commit === 'deleted' ? missedOf(own.start! - firstOffset!, facts) : 0,
  };
  return { progress, waiting, read, ends };
}

const consumedAt = (pace: Pace): number | null => (isStalled(pace) ? 0 : pace.consumed);

interface Waiting {
  readonly lag: number;
  /** The part of the lag that is not behind an open transaction. */
  readonly readable: number;
  /** How long that part has been waiting. */
  readonly waitedMs: number;
  /** A client that started at the end of an idle partition may never commit there. */
  readonly mayBeDone: boolean;
}

/** A group that had nothing to read had no reason to commit, so that time does not count as a stall. */
function backlogOutlook(waiting: readonly Waiting[], pace: Pace, isRead: boolean): Outlook {
  const lag = sum(waiting, (each) => each.lag);
  const readable = waiting.filter((each) => each.readable > 0);
  if (lag > 0 && readable.length === 0) return { trend: 'steady', drainSeconds: null, growth: 0 };
  const idleMs = Math.min(
    pace.idleMs,
    largest(readable, ({ waitedMs }) => waitedMs),
  );
  const outlook = outlookOf(lag, { ...pace, idleMs }, isRead);
  return outlook.trend === 'stuck' && readable.every(({ mayBeDone }) => mayBeDone) ? UNKNOWN : outlook;
}

/** On a cluster that uses transactions, a single deleted offset is most likely the marker after the last record. */
function missedOf(deletedOffsets: number, { topics }: Facts): number {
  return deletedOffsets === 1 && topics.has('__transaction_state') ? 0 : Math.max(0, deletedOffsets);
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
