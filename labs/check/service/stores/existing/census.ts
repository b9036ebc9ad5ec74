/**
 * The numbers that occur anywhere in the user's stores before a check. An id or an offset that is not among them cannot
 * be part of the name of an existing entry, however the service spells that name around it.
 */
import type { Random } from '@mqlab/core/ports/random.ts';
import type { Entry } from '../collection.ts';

/** On a store with data, mqlab gives no shorter number. */
const NUMBER = /\d{6,}/g;
const EXACT_DIGITS = 15;
const NUMBERS_MAX = 1_000_000;
/** These fit a 32-bit column. They are above the numbers of ids, and below the current time in seconds. */
export const FIRST_OFFSETS = { min: 1_000_000_000, max: 1_500_000_000, step: 10_000 };
/** More records than a check writes to one partition. */
export const OFFSETS_PER_CHECK = 200_000;

export class Census {
  /** Whether it has seen all that the stores contain. */
  isComplete = true;
  #hasData = false;
  readonly #numbers = new Set<number>();

  /** True only if that is certain. */
  get isEmpty(): boolean {
    return this.isComplete && !this.#hasData;
  }

  add(text: string): void {
    this.#hasData = true;
    if (this.#numbers.size >= NUMBERS_MAX) this.isComplete = false;
    else for (const number of numbersIn(text)) this.#numbers.add(number);
  }

  addEntries(entries: readonly Entry[]): void {
    for (const { cells, arrays } of entries) {
      this.add(Array.from(cells, ([name, { text }]) => `${name} ${text}`).join(' '));
      for (const elements of arrays.values()) this.addEntries(elements);
    }
  }

  mayContain(id: string): boolean {
    const numbers = numbersIn(id);
    return numbers.length > 0 && numbers.every((each) => this.#numbers.has(each));
  }

  /**
   * The start of a range of offsets without any of the numbers. It is random and far from 0, because a name can also be
   * a hash of an offset, and because the census may be incomplete.
   *
   * @param above The highest offset that the service has stored. It may skip every record up to there.
   */
  freeOffset(random: Random, above: number): number {
    const { min, max, step } = FIRST_OFFSETS;
    const after = (offset: number): number => step * (Math.floor(offset / step) + 1);
    let first = Math.max(min + step * random.integer((max - min) / step), after(above));
    for (const number of Float64Array.from(this.#numbers).sort())
      if (number >= first && number < first + OFFSETS_PER_CHECK) first = after(number);
    return first;
  }
}

export function numbersIn(text: string): number[] {
  return (text.match(NUMBER) ?? []).map((digits) => Number(digits.slice(-EXACT_DIGITS)));
}
