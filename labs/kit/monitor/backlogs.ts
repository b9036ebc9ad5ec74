/**
 * Counts the records after the committed offsets of groups, and tracks how long they have been waiting.
 *
 * Offset lag also counts transaction markers, aborted records and the gaps that compaction leaves. So when a committed
 * offset does not move between two polls, the records after it are fetched and counted. The count is kept for as long
 * as some group has that offset. Groups that are committing cause Fetch requests only if the caller wants the time lag.
 */
import { type GroupOffsets, lagOf } from '@mqlab/core/client/admin/lag.ts';
import { newRecordCount, type RecordCount, recordsAtMost } from '@mqlab/core/client/admin/record-counts.ts';
import { type Facts, offsetsIn, type Position } from './facts.ts';

type Positions = Facts['positions'];

export class Backlogs {
  readonly #countRecords: (counts: readonly RecordCount[]) => Promise<void>;
  /** By `countName`. */
  #counts = new Map<string, RecordCount>();

  constructor(countRecords: (counts: readonly RecordCount[]) => Promise<void>) {
    this.#countRecords = countRecords;
  }

  /**
   * Returns the positions with their backlogs.
   *
   * @param before The result of the previous poll.
   * @param needsTimestamp Whether to fetch from a position although it moves.
   */
  async update(
    now: Facts,
    before: Positions,
    needsTimestamp: (key: string, offset: number) => boolean,
  ): Promise<Positions> {
    const countName = (key: string, { topic, offset }: Position): string =>
      `${now.topics.get(topic)?.topicId} ${key}@${offset}`;
    const counts = new Map<string, RecordCount>();
    for (const [group, own] of now.positions) {
      for (const [key, position] of own) {
        const { offset } = position;
        const end = now.ends.get(key);
        if (end === undefined || offset >= end || position.lag !== undefined) continue;
        const name = countName(key, position);
        const known = counts.get(name) ?? this.#counts.get(name);
        const hasMoved = (before.get(group)?.get(key)?.offset ?? offset) !== offset;
        if (known === undefined && hasMoved && !needsTimestamp(key, offset)) continue;
        const start = now.starts.get(key) ?? 0;
        // Start again if the log was truncated, or if retention deleted what was counted or is next.
        const isValid =
          known !== undefined && known.nextOffset <= end && (known.firstRecordOffset ?? known.nextOffset) >= start;
        const count = isValid ? known : newRecordCount(position, Math.max(offset, start), end);
        count.endOffset = end;
        counts.set(name, count);
      }
    }
    this.#counts = counts;
    await this.#countRecords([...counts.values()]);
    const withBacklog = (group: string, key: string, position: Position): Position => {
      const count = position.lag === undefined ? counts.get(countName(key, position)) : undefined;
      return backlogOf(position, count, offsetsIn(now, group, key), before.get(group)?.get(key), now.at);
    };
    return new Map(
      [...now.positions].map(([group, own]) => [
        group,
        new Map([...own].map(([key, position]) => [key, withBacklog(group, key, position)])),
      ]),
    );
  }
}

function backlogOf(
  position: Position,
  count: RecordCount | undefined,
  offsets: GroupOffsets,
  before: Position | undefined,
  at: number,
): Position {
  const { offset } = position;
  const records = position.lag ?? (count === undefined ? undefined : recordsAtMost(count));
  const isBlocked = count?.records === 0 && count.isAtOpenTransaction;
  const isWaiting = lagOf(offsets, records) !== 0 && !isBlocked;
  const known = before?.offset === offset ? (before.backlog?.firstOffset ?? offset) : offset;
  // Nothing is known about offsets that retention deleted before they were counted.
  const isContiguous = known >= (offsets.start ?? 0);
  const firstOffset = count !== undefined && isContiguous ? (count.firstRecordOffset ?? count.nextOffset) : known;
  const waitingSinceMs = isWaiting ? (before?.backlog?.waitingSinceMs ?? at) : null;
  const kept = before !== undefined && before.offset <= offset ? before.backlog?.firstTimestamp : undefined;
  const firstTimestamp = count?.firstRecordTimestamp ?? kept;
  return { ...position, backlog: { records: records ?? null, firstOffset, firstTimestamp, isBlocked, waitingSinceMs } };
}
