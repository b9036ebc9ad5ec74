/**
 * Finds the partitions whose owners leave the group without having moved them.
 *
 * A poison message that crashes its consumer causes one rebalance after another. No single assignment then lasts long
 * enough to show the stall, so this looks across all of them.
 */
import type { GroupDescription } from '@mqlab/core/client/admin/groups.ts';
import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import { hasMoved, isBehind, type Poll } from './sample.ts';

interface History {
  /** It stays while a rebalance hides the assignment. */
  owner: string | null;
  /** Since the committed offset last moved. */
  departures: number;
  movedAtSeconds: number | null;
}

export class Departures {
  readonly #histories: ReadonlyMap<string, History>;
  #last: Poll | null = null;

  /** @param keys Of the partitions, in the order of a poll. */
  constructor(keys: readonly string[]) {
    this.#histories = new Map(keys.map((key) => [key, { owner: null, departures: 0, movedAtSeconds: null }]));
  }

  observe({ members }: GroupDescription, poll: Poll): void {
    const present = new Set(members.map(({ memberId }) => memberId));
    for (const [at, history] of [...this.#histories.values()].entries()) {
      if (hasMoved(this.#last ?? poll, poll, at)) [history.departures, history.movedAtSeconds] = [0, poll.seconds];
      if (history.owner === null || present.has(history.owner)) continue;
      history.owner = null;
      if (isBehind(poll, poll, at)) history.departures++;
    }
    for (const { memberId, partitions } of members)
      for (const history of partitions.flatMap((each) => this.#histories.get(keyOf(each)) ?? []))
        history.owner = memberId;
    this.#last = poll;
  }

  /** The seconds for which each suspect has not moved. An owner that made progress may just have been shut down. */
  suspects(): Map<number, number> {
    const found = new Map<number, number>();
    for (const [at, { departures, movedAtSeconds }] of [...this.#histories.values()].entries())
      if (departures >= (movedAtSeconds === null ? 1 : 2)) found.set(at, this.#last!.seconds - (movedAtSeconds ?? 0));
    return found;
  }
}
