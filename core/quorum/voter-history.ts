import type { VoterSet } from './voters.ts';

/** A VotersRecord in the log or in a snapshot. */
export interface VotersEntry {
  /** −1 for the initial voters, which the first leader copies into the log. */
  readonly offset: number;
  readonly voters: VoterSet;
  /** The voters that this record replaces, if they are known. */
  readonly previous: VoterSet | null;
}

/**
 * The voter sets in a log (KIP-853). The latest applies from the moment it is appended, committed or not. A truncation
 * brings back the one before.
 *
 * Invariant: it holds the latest committed entry and all later ones. It is empty in a static quorum.
 */
export class VoterHistory {
  private entries: VotersEntry[] = [];

  get latest(): VotersEntry | null {
    return this.entries.at(-1) ?? null;
  }

  /** The voters of a snapshot that ends at `offset`, which must not be below the high watermark. */
  before(offset: number): VoterSet | null {
    return this.entries.findLast((entry) => entry.offset < offset)?.voters ?? null;
  }

  /** Starts again from a snapshot that ends at `offset`. */
  reset(offset: number, voters: VoterSet | null): void {
    this.entries = voters === null ? [] : [{ offset: offset - 1, voters, previous: null }];
  }

  append(offset: number, voters: VoterSet): void {
    this.entries.push({ offset, voters, previous: this.latest?.voters ?? null });
  }

  truncateTo(offset: number): void {
    this.entries = this.entries.filter((entry) => entry.offset < offset);
  }

  /** Forgets the entries that no truncation can bring back. */
  committed(highWatermark: number): void {
    while (this.entries.length > 1 && this.entries[1]!.offset < highWatermark) this.entries.shift();
  }
}
