/** Generates record values that take as many bytes in the log as the plan assumes. */
import { randomFillSync } from 'node:crypto';
import { zstdCompressSync } from 'node:zlib';
import type { TestTopic } from '../generator.ts';

/** More than the window of gzip, snappy and lz4, and than a usual batch, so that no codec finds a repeated value. */
const POOL_BYTES = 4 * 2 ** 20;
const POOL_VALUES = { min: 2, max: 50_000 } as const;

/** On older Node versions, the client writes zstd frames without compressing them. */
export function compressesZstd(): boolean {
  const text = Buffer.alloc(4096, 'abc');
  return zstdCompressSync(text).length < text.length;
}

/** Whether the plan assumes compression that this client cannot do. The values then have their compressed size. */
export function isShrunk({ compression, diskRatio }: TestTopic): boolean {
  return diskRatio < 1 && (compression === 'none' || (compression === 'zstd' && !compressesZstd()));
}

/** Returns a function that gives the next value. A value is random bytes, followed by zeros that compress away. */
export function valueSource(topic: TestTopic, pools: Map<string, readonly Buffer[]>): () => Buffer {
  const randomBytes = Math.ceil(topic.recordBytes * Math.min(1, topic.diskRatio));
  const bytes = isShrunk(topic) ? randomBytes : topic.recordBytes;
  const key = `${bytes} ${randomBytes}`;
  // Topics of many different sizes share the memory of a few pools.
  const poolBytes = POOL_BYTES / Math.max(1, pools.size - 8);
  const values = pools.get(key) ?? poolOf(bytes, randomBytes, poolBytes);
  pools.set(key, values);
  return cycleOf(values);
}

/** Producers start at different values, so that they do not send the same data. */
export function cycleOf(values: readonly Buffer[]): () => Buffer {
  let next = Math.floor(Math.random() * values.length);
  return () => values[next++ % values.length]!;
}

function poolOf(bytes: number, randomBytes: number, poolBytes: number): Buffer[] {
  const count = Math.max(POOL_VALUES.min, Math.min(POOL_VALUES.max, Math.ceil(poolBytes / bytes)));
  const pool = Buffer.alloc(count * bytes);
  return Array.from({ length: count }, (_, i) =>
    randomFillSync(pool.subarray(i * bytes, (i + 1) * bytes), 0, randomBytes),
  );
}
