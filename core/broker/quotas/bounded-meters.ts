/**
 * One meter per quota entity, created on first use.
 *
 * Invariant: there are at most `METERS_MAX` meters, and each expires after an idle hour. A client that sends a new
 * client id in each request cannot exhaust memory. The least recently used meter is evicted first. Its client restarts
 * with an empty window, which never increases throttling.
 */
const METERS_MAX = 10_000;
const UNUSED_MS_MAX = 3_600_000;

export class BoundedMeters<Meter> {
  private readonly make: () => Meter;
  private readonly metersMax: number;
  /** Least recently used first. */
  private readonly meters = new Map<string, { readonly meter: Meter; usedMs: number }>();

  constructor(make: () => Meter, metersMax = METERS_MAX) {
    this.make = make;
    this.metersMax = metersMax;
  }

  get size(): number {
    return this.meters.size;
  }

  of(key: string, nowMs: number): Meter {
    let entry = this.meters.get(key);
    if (entry === undefined) {
      for (const [oldest, { usedMs }] of this.meters) {
        if (this.meters.size < this.metersMax && nowMs - usedMs < UNUSED_MS_MAX) break;
        this.meters.delete(oldest);
      }
      entry = { meter: this.make(), usedMs: nowMs };
    } else this.meters.delete(key);
    entry.usedMs = nowMs;
    this.meters.set(key, entry);
    return entry.meter;
  }
}
