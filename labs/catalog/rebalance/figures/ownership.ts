/**
 * Records partition ownership and deliveries while a group changes.
 *
 * Invariant: ownership starts and ends when the member's application is notified. Silence is the time between two
 * deliveries from a partition, to any member.
 */
import type { TopicPartition } from '../../../kit/history/history.ts';

export const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

interface Owned {
  readonly partition: string;
  readonly member: string;
  readonly fromMs: number;
  untilMs: number | null;
}

/** Owner by partition. */
export type Assignment = ReadonlyMap<string, string>;

export class OwnershipLog {
  readonly owned: Owned[] = [];
  readonly deliveries = new Map<string, number[]>();
  readonly #now: () => number;
  readonly #open = new Map<string, Owned>();
  changedAtMs = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Records the member's complete new assignment. */
  owns(member: string, partitions: readonly TopicPartition[]): void {
    const names = new Set(partitions.map(nameOf));
    for (const [key, open] of this.#open) {
      if (open.member === member && !names.has(open.partition)) this.#end(key, open);
    }
    for (const partition of names) {
      const key = `${member} ${partition}`;
      if (this.#open.has(key)) continue;
      const begun: Owned = { partition, member, fromMs: this.#now(), untilMs: null };
      this.owned.push(begun);
      this.#open.set(key, begun);
      this.changedAtMs = this.#now();
    }
  }

  #end(key: string, open: Owned): void {
    open.untilMs = this.#now();
    this.#open.delete(key);
    this.changedAtMs = this.#now();
  }

  delivered(at: TopicPartition): void {
    const name = nameOf(at);
    const times = this.deliveries.get(name);
    if (times === undefined) this.deliveries.set(name, [this.#now()]);
    else if (times.at(-1) !== this.#now()) times.push(this.#now());
  }

  get assignment(): Assignment {
    return new Map([...this.#open.values()].map(({ partition, member }) => [partition, member]));
  }

  get owners(): number {
    return this.#open.size;
  }
}

export interface Change {
  readonly before: Assignment;
  readonly after: Assignment;
  /** Partitions whose owner changed. */
  readonly moved: number;
  /** The minimum number of moves: the partitions of the member that left or joined. */
  readonly needed: number;
  /** The longest silence of any partition around the change, and of those that kept their owner. */
  readonly silenceMs: number;
  readonly keptSilenceMs: number;
  /** Partitions that were revoked and then returned to the same owner. */
  readonly interrupted: number;
}

/** Compares two assignments, using the events between `fromMs` and `untilMs`. `member` left or joined. */
export function changeOf(
  log: OwnershipLog,
  before: Assignment,
  after: Assignment,
  member: string,
  fromMs: number,
  untilMs: number,
): Change {
  const moved = [...after].filter(([partition, owner]) => before.get(partition) !== owner);
  const needed = [...after].filter(([partition, owner]) => owner === member || before.get(partition) === member);
  const kept = [...after]
    .filter(([partition, owner]) => before.get(partition) === owner)
    .map(([partition]) => partition);
  const silence = (partitions: Iterable<string>): number =>
    Math.max(
      0,
      ...[...partitions].map((partition) => longestGap(log.deliveries.get(partition) ?? [], fromMs, untilMs)),
    );
  const interrupted = kept.filter((partition) =>
    log.owned.some((owned) => owned.partition === partition && owned.fromMs > fromMs && owned.fromMs <= untilMs),
  ).length;
  return {
    before,
    after,
    moved: moved.length,
    needed: needed.length,
    silenceMs: silence(after.keys()),
    keptSilenceMs: silence(kept),
    interrupted,
  };
}

/** The longest time between two deliveries that overlaps the span. */
export function longestGap(times: readonly number[], fromMs: number, untilMs: number): number {
  let longest = 0;
  for (let at = 1; at < times.length; at++) {
    const [begin, end] = [times[at - 1]!, times[at]!];
    if (end > fromMs && begin < untilMs) longest = Math.max(longest, end - begin);
  }
  return longest;
}
