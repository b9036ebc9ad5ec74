import type { Clock } from '../ports/clock.ts';
import type { File, Files } from '../ports/files.ts';

/**
 * Limits the number of open segment files, because a broker can have more segments than file descriptors. An idle
 * segment gives up its handle when another needs one, and reopens the file on its next use.
 *
 * Invariant: at most `max` segments hold a handle, and at most half of the process limit, which leaves the rest for
 * connections and other files. An evicted handle is closed after a grace period, so that pending responses can still
 * send slices of it. A send in progress keeps the descriptor open (`File.close`). After a shortage the limit is
 * lowered, and then grows back gradually.
 */
export interface HandleHolder {
  /** The reference bit of the second-chance eviction. */
  isRecentlyUsed: boolean;
  giveUpHandle(): File | null;
}

const SEGMENT_HANDLES_MAX = 8_192;
/** The delay between eviction and close. It is far longer than a response takes from read to send. */
const GRACE_MS = 1_000;
/** The fraction of handles that is evicted during a shortage. */
const SHARE_GIVEN_BACK = 0.25;
/** The interval and step with which the limit grows back after a shortage. */
const GROW_MS = 10_000;
const GROWTH = 1.25;

/** The limit for all segments of a broker. */
export function segmentHandlesMax(files: Files): number {
  const handlesMax = files.handlesMax?.() ?? null;
  return handlesMax === null ? SEGMENT_HANDLES_MAX : Math.min(SEGMENT_HANDLES_MAX, Math.floor(handlesMax / 2));
}

export class SegmentHandles {
  private readonly clock: Clock;
  private readonly maxWanted: number;
  private max: number;
  private shortAtMs = Number.NEGATIVE_INFINITY;
  /** In eviction order. */
  private readonly holders = new Set<HandleHolder>();
  private closing: File[] = [];

  constructor(clock: Clock, max = SEGMENT_HANDLES_MAX) {
    this.clock = clock;
    this.maxWanted = max;
    this.max = max;
  }

  get count(): number {
    return this.holders.size;
  }

  /** Opens a segment's file, and evicts other handles if the limit is exceeded. */
  open(holder: HandleHolder, open: () => File): File {
    const file = open();
    this.holders.add(holder);
    if (this.holders.size > this.max) this.grow();
    while (this.holders.size > this.max) this.giveUpOne(holder);
    return file;
  }

  /** Called when the holder has closed its file. */
  forget(holder: HandleHolder): void {
    this.holders.delete(holder);
  }

  /**
   * Evicts a quarter of the handles during a shortage, immediately if urgent and otherwise after the grace period.
   * Returns false if there are none.
   */
  giveBack = (isUrgent: boolean): boolean => {
    const nowMs = this.clock.monotonic();
    // The handles that are already closing suffice, unless one is needed now.
    if (this.closing.length > 0 && !isUrgent) return true;
    if (this.holders.size === 0 && this.closing.length === 0) return false;
    this.shortAtMs = nowMs;
    if (this.closing.length === 0) {
      this.max = Math.max(1, Math.floor(this.holders.size * (1 - SHARE_GIVEN_BACK)));
      const kept = Math.min(this.max, this.holders.size - 1);
      while (this.holders.size > kept) this.giveUpOne(null);
    }
    if (isUrgent) this.closeNow();
    return true;
  };

  private grow(): void {
    if (this.max >= this.maxWanted || this.clock.monotonic() - this.shortAtMs < GROW_MS) return;
    this.shortAtMs = this.clock.monotonic();
    this.max = Math.min(this.maxWanted, Math.ceil(this.max * GROWTH));
  }

  /** Second-chance eviction: a recently used holder moves to the end of the queue. */
  private giveUpOne(opening: HandleHolder | null): void {
    for (const holder of this.holders) {
      this.holders.delete(holder);
      if (holder.isRecentlyUsed || holder === opening) {
        holder.isRecentlyUsed = false;
        this.holders.add(holder);
        continue;
      }
      const file = holder.giveUpHandle();
      if (file === null) return;
      if (this.closing.length === 0) this.clock.setTimer(GRACE_MS, () => this.closeNow());
      this.closing.push(file);
      return;
    }
  }

  private closeNow(): void {
    for (const file of this.closing.splice(0)) file.close();
  }
}
