/**
 * Controls the page cache between measurements.
 *
 * Two effects slow down later measurements for every system. Dirty pages of earlier ones are written back, or throttle
 * the writer. The page cache also grows into memory that a virtual machine must fault in (`memory-reserve.ts`).
 *
 * A step is skipped if the `sync` program or `posix_fadvise` is not available.
 */
import { spawn } from 'node:child_process';
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { posix } from '@mqlab/core/ports/real/posix.ts';

/** The end of each file stays cached. Otherwise the next append would read the last page back from disk. */
const STAYING_BYTES = 64 * 1024;
const PAGE_BYTES = 4096;
const READ_BYTES = 256 * 1024;
/** Only log segments are evicted. A journal that is overwritten would have to be read back. */
const SEGMENT = /\.log$/;

/** Flushes all dirty pages to disk. */
export function writeBack(): Promise<void> {
  return new Promise((resolve) => {
    const child = spawn('sync', { stdio: 'ignore' });
    child.once('error', () => resolve());
    child.once('exit', () => resolve());
  });
}

/**
 * Flushes dirty pages, and evicts the log segments under `dataDir` except for their ends. `dataDir` is null for a
 * remote server.
 */
export async function evictSegments(dataDir: string | null): Promise<void> {
  await writeBack();
  const evict = posix()?.evict ?? null;
  if (evict === null || dataDir === null) return;
  eachSegment(dataDir, (fd) => {
    const bytes = Math.floor((fstatSync(fd).size - STAYING_BYTES) / PAGE_BYTES) * PAGE_BYTES;
    if (bytes > 0) evict(fd, 0, bytes);
  });
}

/**
 * Loads the log segments under `dataDir` into the page cache. Some machines evict pages within seconds if they were
 * only written. Each file is read twice, because the second read moves its pages to the active list, which would
 * otherwise be charged to the server.
 */
export function cacheSegments(dataDir: string): void {
  const buffer = Buffer.allocUnsafeSlow(READ_BYTES);
  eachSegment(dataDir, (fd) => {
    const { size } = fstatSync(fd);
    for (let pass = 0; pass < 2; pass++)
      for (let position = 0; position < size; position += READ_BYTES) readSync(fd, buffer, 0, READ_BYTES, position);
  });
}

function eachSegment(dataDir: string, use: (fd: number) => void): void {
  for (const entry of readdirSync(dataDir, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || !SEGMENT.test(entry.name)) continue;
    let fd: number;
    try {
      fd = openSync(join(entry.parentPath, entry.name), 'r');
    } catch {
      continue; // The server deleted the file.
    }
    try {
      use(fd);
    } finally {
      closeSync(fd);
    }
  }
}
