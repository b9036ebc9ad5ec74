/**
 * The offset in each partition below which one instance has no reason to read.
 *
 * Invariant: a commit counts only if the instance could know it. It made the commit, or afterwards asked for the
 * offset, or afterwards joined and chose a new position. A member that has lost a partition without noticing may still
 * fetch what the new owner has committed.
 */

import type { Placed } from '../../rig/ledger.ts';
import type { Offsets } from '../../rig/offsets.ts';
import { laneOf, type Place } from '../../rig/place.ts';

export class Floors {
  readonly #offsets: Offsets<Placed>;
  readonly #known = new Map<string, number>();
  /** What was committed when the instance started or last joined. */
  #atJoin = new Map<string, number>();
  readonly #fetched = new Map<string, number>();
  /** By group and partition, its own highest commit. */
  readonly #committed = new Map<string, number>();

  constructor(offsets: Offsets<Placed>) {
    this.#offsets = offsets;
    this.onJoin();
  }

  onJoin(): void {
    this.#atJoin = new Map(this.#offsets.ends.map((end) => [laneOf(end).lane, this.#offsets.finished(end)]));
  }

  onOffsetFetch(place: Pick<Place, 'topic' | 'partition'>): void {
    this.#raise(place, this.#offsets.finished(place));
  }

  /** Call it after the broker has stored the commit. */
  onCommit(group: string, place: Place): void {
    const key = `${group} ${laneOf(place).lane}`;
    const highest = Math.max(place.offset, this.#committed.get(key) ?? 0);
    this.#committed.set(key, highest);
    if (place.offset < highest) this.#offsets.onRewind({ ...place, offset: highest });
    this.#raise(place, Math.min(highest, this.#offsets.finished(place)));
  }

  /** Returns the floor if the fetch starts below it. */
  onFetch(place: Place): number | undefined {
    const { lane } = laneOf(place);
    if (place.offset < (this.#fetched.get(lane) ?? Infinity)) this.#raise(place, this.#atJoin.get(lane) ?? 0);
    this.#fetched.set(lane, place.offset);
    // The member of another instance may have moved the group's offset back.
    const floor = Math.min(this.#known.get(lane) ?? 0, this.#offsets.finished(place));
    return place.offset < floor ? floor : undefined;
  }

  #raise(place: Pick<Place, 'topic' | 'partition'>, offset: number): void {
    const { lane } = laneOf(place);
    this.#known.set(lane, Math.max(offset, this.#known.get(lane) ?? 0));
  }
}
