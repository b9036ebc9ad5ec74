/**
 * A window in which a server is to read from the page cache. Some machines take cached pages back at any moment; a server that must get them from the device takes twice
 * the processor time, and the window says nothing of a cached read. It is then run again. Only the bytes from the device decide that, never the result.
 */
const TRIES_MAX = 3;
/** Indexes and the program's own files make about a thousandth. */
const DEVICE_SHARE_MAX = 0.02;

export interface CachedSource {
  /** What a window reads. */
  readonly bytes: number;
  /** Brings it into the page cache. */
  cache(): void;
  /** What the server has read from the device so far; null where that cannot be seen. */
  deviceBytes(): number | null;
}

export interface CachedWindow<T> {
  readonly result: T;
  readonly deviceBytes: number | null;
  /** Windows before this one, which were thrown away. */
  readonly repeats: number;
}

/** The first window that the page cache served, or else the last: a machine may be too small to hold it all. */
export async function cachedWindow<T>(source: CachedSource, window: () => Promise<T>): Promise<CachedWindow<T>> {
  for (let tries = 1; ; tries++) {
    source.cache();
    const before = source.deviceBytes();
    const result = await window();
    const after = source.deviceBytes();
    const deviceBytes = before === null || after === null ? null : after - before;
    const wasCached = (deviceBytes ?? 0) <= source.bytes * DEVICE_SHARE_MAX;
    if (wasCached || tries === TRIES_MAX) return { result, deviceBytes, repeats: tries - 1 };
  }
}
