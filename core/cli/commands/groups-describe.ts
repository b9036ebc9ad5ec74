import type { Admin, CommittedOffset, GroupDescription } from '../../client/admin/admin.ts';
import { countRecords, newRecordCount, type RecordCount, recordsAtMost } from '../../client/admin/record-counts.ts';
import { ClientError } from '../../client/client-error.ts';
import { comparePartitions, keyOf, type TopicPartition } from '../../client/consumer/topic-partition.ts';
import { note } from '../kit/output.ts';
import { type Cell, sayRows } from '../kit/rows.ts';

/**
 * `mqlab groups --describe`. Sends one request per broker, however many groups there are.
 *
 * Invariant: a partial failure, such as a partition without a leader, is shown as `-` and reported on stderr. The other
 * results are still printed.
 */
export interface DescribeFlags {
  readonly members?: boolean;
  readonly state?: string | true;
  readonly offsets?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
}

/** Time limit for fetching log end offsets from an unresponsive leader. */
const ENDS_MS_MAX = 5_000;
const NOTES_MAX = 10;
/** Maximum fetches per broker for counting the records in the lag. */
const FETCHES_MAX = 16;

export async function describeGroups(
  admin: Admin,
  groupIds: readonly string[],
  options: DescribeFlags,
  timeoutMs: number | undefined,
): Promise<void> {
  const limit = timeoutMs === undefined ? {} : { timeoutMs };
  const found = await admin.describeGroupsEach(groupIds, limit);
  const failures: string[] = [];
  const groups: GroupDescription[] = [];
  for (const groupId of groupIds) {
    const group = found.get(groupId);
    if (group instanceof ClientError) failures.push(group.message);
    else if (group !== undefined) groups.push(group);
  }
  const absent = groups.filter((group) => group.state === 'Dead').map((group) => group.groupId);
  if (options.state !== undefined) sayStates(groups, options);
  else if (options.members) sayMembers(groups, groupIds, options);
  else {
    const rows = await positions(admin, groups, options, limit, failures);
    const idle = options.json ? [] : groups.filter((group) => group.state === 'Empty');
    if (idle.length > NOTES_MAX) note(`${idle.length} groups have no active members`);
    else for (const { groupId } of idle) note(`group ${groupId} has no active members`);
    const head = ['GROUP', 'TOPIC', 'PARTITION', 'CURRENT-OFFSET', 'LOG-END-OFFSET', 'LAG'];
    if (options.verbose) head.splice(3, 0, 'LEADER-EPOCH');
    if (rows.length > 0 || absent.length === 0)
      sayRows(
        options.json,
        [...head, 'CONSUMER-ID', 'HOST', 'CLIENT-ID'],
        rows,
        `No committed offsets for ${groupIds.join(', ')}.`,
      );
  }
  if (absent.length > 0) failures.push(`no such group: ${absent.join(', ')}`);
  if (failures.length > 0) throw new Error(failures.join('\n'));
}

function sayStates(groups: readonly GroupDescription[], options: DescribeFlags): void {
  const rows = groups.map((each) => [
    each.groupId,
    each.type,
    each.coordinator,
    each.assignor,
    each.state,
    each.members.length,
    ...(options.verbose ? [each.epoch, each.targetEpoch] : []),
  ]);
  const head = ['GROUP', 'TYPE', 'COORDINATOR', 'ASSIGNOR', 'STATE', 'MEMBERS'];
  sayRows(options.json, options.verbose ? [...head, 'EPOCH', 'TARGET-EPOCH'] : head, rows, 'No groups found.');
}

function sayMembers(groups: readonly GroupDescription[], groupIds: readonly string[], options: DescribeFlags): void {
  const rows = groups.flatMap((group) =>
    group.members.map((each) => [
      group.groupId,
      each.memberId,
      each.groupInstanceId,
      each.host,
      each.clientId,
      each.partitions.length,
      each.partitions.map(keyOf).join(' '),
      ...(options.verbose ? [each.epoch, each.targetPartitions?.map(keyOf).join(' ') ?? null] : []),
    ]),
  );
  const head = ['GROUP', 'CONSUMER-ID', 'INSTANCE-ID', 'HOST', 'CLIENT-ID', 'PARTITIONS', 'ASSIGNMENT'];
  const full = options.verbose ? [...head, 'EPOCH', 'TARGET-ASSIGNMENT'] : head;
  sayRows(options.json, full, rows, `No members in ${groupIds.join(', ')}.`);
}

/** A group's position in one partition. */
interface Position extends TopicPartition {
  readonly groupId: string;
  readonly offset: number | null;
  readonly leaderEpoch: number | null;
  /** Null if the lag must be computed from the log end offset. */
  readonly lag: number | null;
  readonly owner: { readonly memberId: string; readonly host: string; readonly clientId: string } | null;
}

async function positions(
  admin: Admin,
  groups: readonly GroupDescription[],
  options: DescribeFlags,
  limit: { readonly timeoutMs?: number },
  failures: string[],
): Promise<Cell[][]> {
  const idsOf = (isShare: boolean) =>
    groups
      .filter(({ type, state }) => state !== 'Dead' && (type === 'Share') === isShare)
      .map(({ groupId }) => groupId);
  const [committed, starts] = await Promise.all([
    admin.listConsumerGroupOffsetsEach(idsOf(false), limit),
    admin.listShareGroupOffsetsEach(idsOf(true), limit),
  ]);
  const found: Position[] = [];
  for (const group of groups) {
    const { groupId } = group;
    const own = committed.get(groupId) ?? starts.get(groupId) ?? new Map();
    if (own instanceof ClientError) failures.push(own.message);
    else if (group.type === 'Share') found.push(...sharePositions(groupId, own.values(), failures));
    else found.push(...consumerPositions(group, own as ReadonlyMap<string, CommittedOffset>));
  }
  const ends = await endsOf(admin, found, limit);
  const counts = await countLags(admin, found, ends, limit);
  return found.map((each) => {
    const end = ends.get(keyOf(each)) ?? null;
    const count = counts.get(countKey(each));
    const lag = each.lag ?? (count === undefined ? null : recordsAtMost(count));
    const { groupId, topic, partition, offset, leaderEpoch, owner } = each;
    const where: Cell[] = [groupId, topic, partition, ...(options.verbose ? [leaderEpoch] : []), offset, end, lag];
    return [...where, owner?.memberId ?? null, owner?.host ?? null, owner?.clientId ?? null];
  });
}

const countKey = (position: Position): string => `${keyOf(position)}@${position.offset}`;

/** Counts the records after the committed offsets. Offsets that cannot be fetched count as records. */
async function countLags(
  admin: Admin,
  positions: readonly Position[],
  ends: ReadonlyMap<string, number>,
  limit: { readonly timeoutMs?: number },
): Promise<ReadonlyMap<string, RecordCount>> {
  const counts = new Map<string, RecordCount>();
  for (const each of positions) {
    const end = ends.get(keyOf(each));
    if (each.lag === null && each.offset !== null && end !== undefined)
      counts.set(countKey(each), newRecordCount(each, each.offset, end));
  }
  const total = (): number => [...counts.values()].reduce((sum, count) => sum + recordsAtMost(count), 0);
  const offsets = total();
  await countRecords(admin.calls, [...counts.values()], { requestsMax: FETCHES_MAX, timeoutMs: ENDS_MS_MAX, ...limit });
  if (total() < offsets) note('LAG excludes transaction markers, aborted records and records removed by compaction');
  return counts;
}

/** Returns the partitions with a committed offset, and those that are assigned but have none. */
function consumerPositions(group: GroupDescription, committed: ReadonlyMap<string, CommittedOffset>): Position[] {
  const owners = new Map(group.members.flatMap((member) => member.partitions.map((each) => [keyOf(each), member])));
  const places = new Map<string, TopicPartition>([...committed].map(([key, each]) => [key, each]));
  for (const { partitions } of group.members) for (const each of partitions) places.set(keyOf(each), each);
  return [...places.values()].sort(comparePartitions).map(({ topic, partition }) => {
    const known = committed.get(`${topic}-${partition}`);
    const epoch = known?.leaderEpoch ?? -1;
    return {
      groupId: group.groupId,
      topic,
      partition,
      offset: known?.offset ?? null,
      leaderEpoch: epoch < 0 ? null : epoch,
      lag: null,
      owner: owners.get(`${topic}-${partition}`) ?? null,
    };
  });
}

/** Any member of a share group can receive any record, so these positions have no owner. */
function sharePositions(
  groupId: string,
  starts: Iterable<(TopicPartition & { startOffset: number; lag: number }) | ClientError>,
  failures: string[],
): Position[] {
  const found: Position[] = [];
  for (const each of starts) {
    if (each instanceof ClientError) {
      failures.push(each.message);
      continue;
    }
    const { topic, partition, startOffset, lag } = each;
    const offset = startOffset < 0 ? null : startOffset;
    found.push({ groupId, topic, partition, offset, leaderEpoch: null, lag: lag < 0 ? null : lag, owner: null });
  }
  return found.sort(comparePartitions);
}

/** Returns the log end offsets that are available. */
async function endsOf(
  admin: Admin,
  places: readonly TopicPartition[],
  limit: { readonly timeoutMs?: number },
): Promise<ReadonlyMap<string, number>> {
  const unique = new Map(places.map(({ topic, partition }) => [keyOf({ topic, partition }), { topic, partition }]));
  const queries = [...unique.values()].map((place) => ({ ...place, at: 'latest' as const }));
  const found = await admin.listOffsetsEach(queries, { timeoutMs: ENDS_MS_MAX, ...limit });
  const ends = new Map<string, number>();
  const unknown: string[] = [];
  for (const [key, each] of found) {
    if (!(each instanceof ClientError)) ends.set(key, each.offset);
    // A deleted topic is not worth a warning.
    else if (each.kind !== 'UNKNOWN_TOPIC_OR_PARTITION') unknown.push(each.message);
  }
  for (const message of unknown.slice(0, NOTES_MAX)) note(message);
  if (unknown.length > NOTES_MAX) note(`… and ${unknown.length - NOTES_MAX} more`);
  return ends;
}
