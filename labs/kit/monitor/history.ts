/**
 * Named time series in ring buffers, with `slots` samples for each of at most `seriesMax` names.
 *
 * A series without a value in the last `slots` samples is removed. A new series beyond the limit is dropped and counted
 * in `left`.
 */
export interface Series {
  readonly times: readonly number[];
  readonly values: readonly number[];
}

interface Kept {
  readonly values: Float64Array;
  lastMoment: number;
}

const EMPTY: Series = { times: [], values: [] };

export class History {
  readonly slots: number;
  readonly seriesMax: number;
  readonly #times: Float64Array;
  readonly #series = new Map<string, Kept>();
  /** The number of samples started so far. */
  #moments = 0;
  /** The number of series dropped from the current sample. */
  left = 0;

  constructor({ slots, seriesMax }: { readonly slots: number; readonly seriesMax: number }) {
    this.slots = slots;
    this.seriesMax = seriesMax;
    this.#times = new Float64Array(slots);
  }

  get size(): number {
    return this.#series.size;
  }

  /** Starts a sample and overwrites the oldest one. `at` is in ms and must increase. */
  begin(at: number): void {
    const slot = this.#moments % this.slots;
    this.#times[slot] = at;
    this.#moments++;
    this.left = 0;
    for (const [name, kept] of this.#series) {
      if (kept.lastMoment <= this.#moments - this.slots) this.#series.delete(name);
      else kept.values[slot] = Number.NaN;
    }
  }

  /** Sets a value in the current sample. */
  note(name: string, value: number): void {
    if (this.#moments === 0) throw new Error('begin() must be called before note()');
    let kept = this.#series.get(name);
    if (kept === undefined) {
      if (this.#series.size >= this.seriesMax) {
        this.left++;
        return;
      }
      kept = { values: new Float64Array(this.slots).fill(Number.NaN), lastMoment: 0 };
      this.#series.set(name, kept);
    }
    kept.lastMoment = this.#moments;
    kept.values[(this.#moments - 1) % this.slots] = value;
  }

  /** Removes the values of a series, because the next ones do not continue them. */
  forget(name: string): void {
    this.#series.delete(name);
  }

  /** The latest value. */
  last(name: string): number | undefined {
    const kept = this.#series.get(name);
    return kept?.values[(kept.lastMoment - 1) % this.slots];
  }

  /** Returns the values since the time `from`, oldest first. */
  read(name: string, from = 0): Series {
    const kept = this.#series.get(name);
    if (kept === undefined) return EMPTY;
    const times: number[] = [];
    const values: number[] = [];
    for (let moment = Math.max(0, this.#moments - this.slots); moment < this.#moments; moment++) {
      const slot = moment % this.slots;
      const value = kept.values[slot]!;
      if (this.#times[slot]! < from || Number.isNaN(value)) continue;
      times.push(this.#times[slot]!);
      values.push(value);
    }
    return { times, values };
  }
}
