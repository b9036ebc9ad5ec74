/** Bounds a sample message. A small schema whose types each contain the next one twice describes billions of values. */

const OPTIONAL_VALUES_MAX = 2000;
const VALUES_MAX = 50_000;
const DEPTH_MAX = 100;

export class SampleSize {
  #values = 0;

  /** Whether optional records are still filled in. */
  get hasRoom(): boolean {
    return this.#values < OPTIONAL_VALUES_MAX;
  }

  /** @throws Error if the sample has become too large. */
  add(values: number, depth: number): void {
    this.#values += values;
    if (this.#values > VALUES_MAX) throw new Error(`a message would have more than ${VALUES_MAX} values`);
    if (depth > DEPTH_MAX) throw new Error(`a message would be nested more than ${DEPTH_MAX} levels deep`);
  }
}
