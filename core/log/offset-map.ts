import { hash } from 'node:crypto';

/**
 * The cleaner's map from a key to its latest offset, in bounded memory.
 *
 *     slot: digest 4 × u32 | offset + 1 as f64, 0 = free        24 bytes
 *
 * Keys can be long, so only the first 16 bytes of their SHA-256 are stored. A collision would merge two keys, but is
 * infeasible to find. The table uses open addressing with linear probing, and never touches the memory of unused slots.
 */
const SLOT_BYTES = 24;
const DIGEST_WORDS = 4;

export class OffsetMap {
  /** The capacity. At least 1. */
  readonly keysMax: number;
  private readonly slots: number;
  private readonly digests: Uint32Array;
  private readonly offsets: Float64Array;
  private count = 0;
  /** The offset up to which all records have been processed. Initially −1. */
  latestOffset = -1;

  /** Sizes the table for `keysExpected` keys at `loadFactor`, up to `bytesMax`. */
  constructor(keysExpected: number, bytesMax: number, loadFactor: number) {
    const slotsMax = Math.max(2, Math.floor(bytesMax / SLOT_BYTES));
    const fillMax = Math.max(1, Math.min(Math.floor(slotsMax * loadFactor), slotsMax - 1));
    this.keysMax = Math.max(1, Math.min(keysExpected, fillMax));
    this.slots = Math.min(slotsMax, Math.ceil(this.keysMax / loadFactor) + 1);
    this.digests = new Uint32Array(this.slots * DIGEST_WORDS);
    this.offsets = new Float64Array(this.slots);
  }

  get size(): number {
    return this.count;
  }

  /** Offsets must increase between calls. Returns false, and changes nothing, if the key is new and the map is full. */
  put(key: Uint8Array, offset: number): boolean {
    const digest = hash('sha256', key, 'buffer');
    const slot = this.slotOf(digest);
    if (this.offsets[slot] === 0) {
      if (this.count === this.keysMax) return false;
      this.count++;
      for (let word = 0; word < DIGEST_WORDS; word++) {
        this.digests[slot * DIGEST_WORDS + word] = digest.readUInt32LE(word * 4);
      }
    }
    this.offsets[slot] = offset + 1;
    this.latestOffset = offset;
    return true;
  }

  /** Returns −1 if the key is absent. */
  get(key: Uint8Array): number {
    return this.offsets[this.slotOf(hash('sha256', key, 'buffer'))]! - 1;
  }

  raiseLatestOffset(offset: number): void {
    this.latestOffset = Math.max(this.latestOffset, offset);
  }

  /** The slot that holds the digest, or the free slot where it belongs. */
  private slotOf(digest: Buffer): number {
    const first = digest.readUInt32LE(0);
    const second = digest.readUInt32LE(4);
    const third = digest.readUInt32LE(8);
    const fourth = digest.readUInt32LE(12);
    const { digests, offsets, slots } = this;
    for (let slot = first % slots; ; slot = slot + 1 === slots ? 0 : slot + 1) {
      if (offsets[slot] === 0) return slot;
      const at = slot * DIGEST_WORDS;
      if (
        digests[at] === first &&
        digests[at + 1] === second &&
        digests[at + 2] === third &&
        digests[at + 3] === fourth
      ) {
        return slot;
      }
    }
  }
}
