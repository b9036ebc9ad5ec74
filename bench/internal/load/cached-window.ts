/**
 * Repeats a measurement that should read from the page cache but read from disk. Some machines evict cached pages at
 * any time, and reading from disk doubles the server's CPU time. Only the bytes read from disk decide on a retry, never
 * the result.
 */
const TRIES_MAX = 3;
/** Indexes and program files account for about 0.1 %. */
const DEVICE_SHARE_MAX = 0.02;

interface CachedSource {
  /** The bytes that one measurement reads. */
  readonly bytes: number;
  /** Loads the data into the page cache. */
  cache(): void;
  /** Returns the bytes that the server has read from disk so far, or null if that is unknown. */
  deviceBytes(): number | null;
}

interface CachedWindow<T> {
  readonly result: T;
  readonly deviceBytes: number | null;
  /** The number of discarded attempts. */
  readonly repeats: number;
}

/** Returns the first attempt that was served from the page cache. If the data never fits, returns the last attempt. */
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
