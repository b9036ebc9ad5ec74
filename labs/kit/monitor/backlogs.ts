/**
 * Counts the records after the committed offsets of groups, and tracks how long they have been waiting.
 *
 * Offset lag also counts transaction markers, aborted records and the gaps that compaction leaves. So when a committed
 * offset does not move between two polls, the records after it are fetched and counted. The count is kept for as long
 * as some group has that offset. Groups that are committing cause no Fetch requests.
 */
import { newRecordCount, type RecordCount, recordsAtMost } from '@mqlab/core/client/admin/record-counts.ts';
import type { Facts, Position } from './facts.ts';

type Positions = Facts['positions'];

export class Backlogs {
  readonly #countRecords: (counts: readonly RecordCount[]) => Promise<void>;
  /** By `topic-partition@offset`. */
  #counts = new Map<string, RecordCount>();

  constructor(countRecords: (counts: readonly RecordCount[]) => Promise<void>) {
    this.#countRecords = countRecords;
  }

  /** Returns the positions with their backlogs. `before` is the result of the previous poll. */
  async update(now: Pick<Facts, 'at' | 'positions' | 'starts' | 'ends'>, before: Positions): Promise<Positions> {
    const counts = new Map<string, RecordCount>();
    for (const [group, own] of now.positions) {
      for (const [key, position] of own) {
        const { offset } = position;
        const end = now.ends.get(key);
        if (end === undefined || offset >= end || position.lag !== undefined) continue;
        const name = `${key}@${offset}`;
        const known = counts.get(name) ?? this.#counts.get(name);
        if (known === undefined && (before.get(group)?.get(key)?.offset ?? offset) !== offset) continue;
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
      const count = position.lag === undefined ? counts.get(`${key}@${position.offset}`) : undefined;
      return backlogOf(position, count, now.ends.get(key) ?? 0, before.get(group)?.get(key), now);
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
  end: number,
  before: Position | undefined,
  { at, starts }: Pick<Facts, 'at' | 'starts'>,
): Position {
  const { offset, topic, partition } = position;
  const records = position.lag ?? (count === undefined ? undefined : recordsAtMost(count));
  const isBlocked = count?.records === 0 && count.isAtOpenTransaction;
  const isWaiting = (records ?? end - offset) > 0 && !isBlocked;
  const known = before?.offset === offset ? (before.backlog?.firstOffset ?? offset) : offset;
  // Nothing is known about offsets that retention deleted before they were counted.
  const isContiguous = known >= (starts.get(`${topic}-${partition}`) ?? 0);
  const firstOffset = count !== undefined && isContiguous ? (count.firstRecordOffset ?? count.nextOffset) : known;
  const waitingSinceMs = isWaiting ? (before?.backlog?.waitingSinceMs ?? at) : null;
  return { ...position, backlog: { records: records ?? null, firstOffset, isBlocked, waitingSinceMs } };
}
