import type { Admin } from '../../client/admin/admin.ts';
import type { CommittedOffset } from '../../client/admin/group-positions.ts';
import type { GroupDescription } from '../../client/admin/groups.ts';
import {
  commitStateOf,
  type GroupOffsets,
  isUpperBound,
  lagOf,
  partitionsOf,
  positionOf,
} from '../../client/admin/lag.ts';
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
  const [committed, shared] = await Promise.all([
    admin.listConsumerGroupOffsetsEach(idsOf(false), limit),
    admin.listShareGroupOffsetsEach(idsOf(true), limit),
  ]);
  const found: Position[] = [];
  for (const group of groups) {
    const { groupId } = group;
    const own = committed.get(groupId) ?? shared.get(groupId) ?? new Map();
    if (own instanceof ClientError) failures.push(own.message);
    else if (group.type === 'Share') found.push(...sharePositions(groupId, own.values(), failures));
    else found.push(...consumerPositions(group, own as ReadonlyMap<string, CommittedOffset>));
  }
  const described = await admin.describeTopicsEach([...new Set(found.map(({ topic }) => topic))], limit);
  const topics = new Map(
    [...described].flatMap(([name, each]) => (each instanceof ClientError ? [] : [[name, each] as const])),
  );
  // Kafka's tool has no row for a partition that is neither committed nor assigned.
  const unlisted = [...Map.groupBy(found, ({ groupId }) => groupId)].flatMap(([groupId, own]) =>
    [...partitionsOf(undefined, own, topics).values()]
      .slice(own.length)
      .map((place) => ({ ...place, groupId, offset: null, leaderEpoch: null, lag: null, owner: null })),
  );
  const all = [...found, ...unlisted];
  const [starts, ends] = await Promise.all([
    offsetsOf(admin, all, 'earliest', limit),
    offsetsOf(admin, all, 'latest', limit),
  ]);
  const offsets = (each: (typeof all)[number]): GroupOffsets => ({
    committed: each.offset,
    start: starts.get(keyOf(each)) ?? null,
    end: ends.get(keyOf(each)) ?? null,
  });
  const counts = await countLags(admin, found, offsets, limit);
  noteSome(all.flatMap((each) => commitNote(`group ${each.groupId}, ${keyOf(each)}`, offsets(each))));
  // A program that reads the JSON does not see the notes.
  const rows = options.json ? [...found, ...unlisted.filter((each) => lagOf(offsets(each)) !== 0)] : found;
  return rows.map((each) => {
    const [own, count] = [offsets(each), counts.get(countKey(each))];
    const lag = isUpperBound(commitStateOf(own)) ? null : lagOf(own, each.lag ?? (count && recordsAtMost(count)));
    const { groupId, topic, partition, offset, leaderEpoch, owner } = each;
    const where: Cell[] = [groupId, topic, partition, ...(options.verbose ? [leaderEpoch] : []), offset, own.end, lag];
    return [...where, owner?.memberId ?? null, owner?.host ?? null, owner?.clientId ?? null];
  });
}

/** Says what the table cannot show about a partition without a valid commit. */
function commitNote(name: string, offsets: GroupOffsets): string[] {
  const [state, lag] = [commitStateOf(offsets), lagOf(offsets)];
  if (state === 'valid' || (state === 'none' && !lag)) return [];
  if (state === 'deleted') return [`${name}: the log starts at ${offsets.start}, and LAG excludes the deleted offsets`];
  const cause = state === 'none' ? 'no committed offset' : 'the committed offset is beyond the log end offset';
  return [`${name}: ${cause}${lag === null ? '' : `, so the lag is up to ${lag}`}`];
}

function noteSome(messages: readonly string[]): void {
  for (const message of messages.slice(0, NOTES_MAX)) note(message);
  if (messages.length > NOTES_MAX) note(`… and ${messages.length - NOTES_MAX} more`);
}

const countKey = (position: Position): string => `${keyOf(position)}@${position.offset}`;

/** Counts the records after the committed offsets. Offsets that cannot be fetched count as records. */
async function countLags(
  admin: Admin,
  positions: readonly Position[],
  offsetsAt: (position: Position) => GroupOffsets,
  limit: { readonly timeoutMs?: number },
): Promise<ReadonlyMap<string, RecordCount>> {
  const counts = new Map<string, RecordCount>();
  for (const each of positions) {
    const offsets = offsetsAt(each);
    if (each.lag === null && offsets.end !== null && !isUpperBound(commitStateOf(offsets)))
      counts.set(countKey(each), newRecordCount(each, positionOf(offsets)!, offsets.end));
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
  const places = partitionsOf(group, committed.values(), new Map());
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

/** Returns the log start offsets or the log end offsets that are available. */
async function offsetsOf(
  admin: Admin,
  places: readonly TopicPartition[],
  at: 'earliest' | 'latest',
  limit: { readonly timeoutMs?: number },
): Promise<ReadonlyMap<string, number>> {
  const unique = new Map(places.map(({ topic, partition }) => [keyOf({ topic, partition }), { topic, partition }]));
  const queries = [...unique.values()].map((place) => ({ ...place, at }));
  const found = await admin.listOffsetsEach(queries, { timeoutMs: ENDS_MS_MAX, ...limit });
  const offsets = new Map<string, number>();
  const unknown: string[] = [];
  for (const [key, each] of found) {
    if (!(each instanceof ClientError)) offsets.set(key, each.offset);
    // A deleted topic is not worth a warning.
    else if (each.kind !== 'UNKNOWN_TOPIC_OR_PARTITION') unknown.push(each.message);
  }
  if (at === 'latest') noteSome(unknown);
  return offsets;
}
