/**
 * The offset in each partition below which one instance has no reason to read.
 *
 * Invariant: a commit counts only if the instance could know it. It made the commit, or afterwards asked for the
 * offset, or afterwards joined and chose a new position. A member that has lost a partition without noticing may still
 * fetch what the new owner has committed. A retried commit can arrive after a newer one, and then lowers the floor.
 */

import type { Placed } from '../../rig/consumption.ts';
import type { Offsets } from '../../rig/offsets.ts';
import { laneOf, type Place } from '../../rig/place.ts';

export class Floors {
  readonly #offsets: Offsets<Placed>;
  readonly #known = new Map<string, number>();
  /** What was committed when the instance started or last joined. */
  #atJoin = new Map<string, number>();
  readonly #fetched = new Map<string, number>();
  /** The offset that it has asked for, until it fetches from there. */
  readonly #told = new Map<string, number>();
  /** Its own latest commit. */
  readonly #latest = new Map<string, number>();

  constructor(offsets: Offsets<Placed>) {
    this.#offsets = offsets;
    this.onJoin();
  }

  onJoin(): void {
    this.#atJoin = new Map(this.#offsets.ends.map((end) => [laneOf(end).lane, this.#offsets.finished(end)]));
  }

  onOffsetFetch(group: string, place: Pick<Place, 'topic' | 'partition'>): void {
    this.#offsets.onReader(group, place.topic);
    this.#told.set(laneOf(place).lane, this.#offsets.finished(place));
    this.#raise(place, this.#offsets.finished(place));
  }

  /**
   * Call it after the broker has stored the commit. Its response may be lost, so only the commit before it counts.
   *
   * @param previous The group's offset until then.
   * @param mayBeRetry A recent request has failed, so the client may have delayed or repeated this commit.
   */
  onCommit(place: Place, previous: number, mayBeRetry: boolean): void {
    const { lane } = laneOf(place);
    const own = this.#latest.get(lane) ?? 0;
    if (place.offset === own) return;
    this.#latest.set(lane, place.offset);
    if (place.offset < own && own === previous && !mayBeRetry) this.#offsets.onRewind({ ...place, offset: own });
    this.#raise(place, Math.min(own, this.#offsets.finished(place)));
  }

  /** Returns the committed offset if the fetch starts below the floor. */
  onFetch(place: Place): number | undefined {
    const { lane } = laneOf(place);
    // After a rebalance, a client may finish and commit its old records before it moves to the offset that it got.
    if (this.#told.get(lane) === place.offset) {
      this.#told.delete(lane);
      for (const each of [this.#known, this.#latest]) each.set(lane, place.offset);
    } else if (place.offset < (this.#fetched.get(lane) ?? Infinity)) this.#raise(place, this.#atJoin.get(lane) ?? 0);
    this.#fetched.set(lane, place.offset);
    // Another member may have moved the group's offset back.
    const finished = this.#offsets.finished(place);
    const floor = Math.min(this.#known.get(lane) ?? 0, finished);
    this.#known.set(lane, floor);
    // A lost response explains a return to the last batch, but not to one before it.
    return place.offset < floor ? Math.max(floor, Math.min(this.#latest.get(lane) ?? 0, finished)) : undefined;
  }

  #raise(place: Pick<Place, 'topic' | 'partition'>, offset: number): void {
    const { lane } = laneOf(place);
    this.#known.set(lane, Math.max(offset, this.#known.get(lane) ?? 0));
  }
}
