/**
 * Identifies a write or COMMIT without an id, even if a poll comes before it.
 *
 * The point `DB#1+2` counts every request since the last one with the message's id, so a poll in between shifts it. The
 * ordinal `DB#1 commit 1` counts only the requests with the same role. A poll that commits, or that returns an id, can
 * still shift it.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { isPositional, writesOrCommits } from '../faults/writes.ts';
import type { Call } from '../rig/conversation.ts';
import type { Message } from '../rig/messages.ts';

/** A call, as the point of one message. */
export interface Seen {
  readonly call: Call;
  readonly message: Message;
  readonly point: string;
  /** Set if each message of the batch had its own request with this ordinal. */
  readonly ordinal?: string;
  /** It only has this point because it came before the write to which the point belongs. */
  readonly isInterleaved?: true;
}

export class WriteOrder {
  readonly #counts = new Map<string, number>();

  /** Counts the next call of a run. Returns an ordinal for each role of its statements, that of the whole call first. */
  next(call: Call, message: Message): string[] {
    const point = call.points.get(message) ?? '';
    if (!/\+\d+$/.test(point) || isPositional(point) || !writesOrCommits(call)) return [];
    return [...new Set([call.role, ...(call.roles ?? [])])].map((role) => {
      const series = `${point.slice(0, point.lastIndexOf('+'))} ${role}`;
      const key = `${call.instance.service} ${message.id} ${series}`;
      const count = (this.#counts.get(key) ?? 0) + 1;
      this.#counts.set(key, count);
      return `${series} ${count}`;
    });
  }
}

/** Gives each write that every message causes its ordinal, and the median of the points that it had. */
export function alignWrites(all: readonly Seen[], batchSize: number): Seen[] {
  const order = new WriteOrder();
  const writes = all.flatMap((seen) => {
    const [ordinal] = order.next(seen.call, seen.message);
    return ordinal === undefined ? [] : { seen, ordinal };
  });
  const aligned = new Map<Seen, Seen>();
  for (const same of groupBy(writes, ({ seen, ordinal }) => `${seen.call.instance.service} ${ordinal}`).values()) {
    if (new Set(same.map(({ seen }) => seen.call)).size < batchSize) continue;
    // Medians keep the order of the writes, so no two get the same point.
    const points = same.map(({ seen }) => seen.point).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
    const point = points[Math.floor((points.length - 1) / 2)]!;
    for (const { seen, ordinal } of same) aligned.set(seen, { ...seen, ordinal, point });
  }
  const keyOf = ({ call, message, point }: Seen): string => `${call.instance.service} ${message.id} ${point}`;
  const taken = new Set([...aligned.values()].map(keyOf));
  return all.map((each) => aligned.get(each) ?? (taken.has(keyOf(each)) ? { ...each, isInterleaved: true } : each));
}
