/**
 * The external store of the simulated workers.
 *
 * `PlainStore` accepts every write. `FencedStore` atomically rejects a record that is not newer than its key's state,
 * and a writer from an older generation than the partition's owner.
 */
import type { Job } from './worker.ts';

/** `repeat`: the record was already applied. `not-owner`: the writer was fenced, and the record's state is unknown. */
export type StoreAnswer = 'made' | 'repeat' | 'not-owner';

export interface Store {
  /** A new owner calls this before its first write. */
  fence(partition: number, generation: number): void;
  apply(job: Job): StoreAnswer;
}

export class PlainStore implements Store {
  fence(): void {}

  apply(): 'made' {
    return 'made';
  }
}

// #excerpt fenced-store
export class FencedStore implements Store {
  readonly #generations = new Map<number, number>();
  readonly #versions = new Map<string, number>();

  fence(partition: number, generation: number): void {
    this.#generations.set(partition, Math.max(generation, this.#generations.get(partition) ?? -1));
  }

  apply({ partition, offset, key, generation }: Job): StoreAnswer {
    if (generation < (this.#generations.get(partition) ?? -1)) return 'not-owner';
    const row = `${partition}/${key}`;
    if (offset <= (this.#versions.get(row) ?? -1)) return 'repeat'; // a duplicate, or older than the stored state
    this.#versions.set(row, offset);
    return 'made';
  }
}
// #end
