/**
 * A partitioner that pins each key to its first partition.
 *
 * Invariant: a key's partition count is stored before its first send and never changes. In production, the map would be
 * a compacted topic or a shared table.
 */
import { javaHash } from './hashes.ts';

// #excerpt keep-old-keys
export class KeyHomes {
  readonly #countOf = new Map<string, number>();

  partitionOf(key: string, partitions: number): number {
    const count = this.#countOf.get(key) ?? partitions;
    this.#countOf.set(key, count);
    return javaHash(key, count);
  }
}
// #end
