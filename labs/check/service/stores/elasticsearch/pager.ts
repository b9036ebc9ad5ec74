/** Finds how many documents fit into one response. That depends on their size, and on an index's `max_result_window`. */
import { TooLargeError } from '../http-client.ts';

const DOCUMENTS_MAX = 5000;
const PAGE_BYTES = 8 * 1024 * 1024;
/** Until a response has shown how large the documents are. */
const FIRST_DOCUMENTS = 32;
const GROWTH_MAX = 8;

export class Pager {
  #limit = DOCUMENTS_MAX;
  #size = FIRST_DOCUMENTS;

  /** Halves the size until `read` no longer throws a TooLargeError. */
  async fit<T>(read: (size: number) => Promise<T>, wanted = DOCUMENTS_MAX): Promise<T> {
    for (;;) {
      const size = Math.min(wanted, this.#limit);
      try {
        return await read(size);
      } catch (error) {
        if (!(error instanceof TooLargeError) || size === 1) throw error;
        this.#limit = Math.ceil(size / 2);
      }
    }
  }

  /** Reads whole documents, in order. */
  async map<Item, T>(items: readonly Item[], read: (page: readonly Item[]) => Promise<T[]>): Promise<T[]> {
    const all: T[] = [];
    let at = 0;
    const readNext = async (size: number): Promise<void> => {
      const found = await read(items.slice(at, at + size));
      all.push(...found);
      at += size;
      const fitting = Math.ceil((size * PAGE_BYTES) / JSON.stringify(found).length);
      this.#size = Math.min(fitting, Math.max(this.#size, GROWTH_MAX * size));
    };
    while (at < items.length) await this.fit(readNext, Math.min(this.#size, items.length - at));
    return all;
  }
}
