import type { Segment } from './segment.ts';

/**
 * Caches the file positions at which recent reads ended. Sequential readers then skip the index lookup and the header
 * scan.
 *
 * Invariant: an entry means that the segment's first batch with a last offset of at least `offset` starts at
 * `position`, or will once it is appended. Truncating a segment must clear the cache.
 */
const ENTRIES_MAX = 8;

interface Entry {
  segment: Segment;
  offset: number;
  position: number;
}

export class PositionCache {
  private readonly entries: Entry[] = [];
  private oldest = 0;

  get(segment: Segment, offset: number): number | null {
    for (const entry of this.entries) {
      if (entry.offset === offset && entry.segment === segment) return entry.position;
    }
    return null;
  }

  set(segment: Segment, offset: number, position: number): void {
    if (this.get(segment, offset) !== null) return;
    if (this.entries.length < ENTRIES_MAX) {
      this.entries.push({ segment, offset, position });
      return;
    }
    const entry = this.entries[this.oldest]!;
    entry.segment = segment;
    entry.offset = offset;
    entry.position = position;
    this.oldest = (this.oldest + 1) % ENTRIES_MAX;
  }

  clear(): void {
    this.entries.length = 0;
    this.oldest = 0;
  }
}
