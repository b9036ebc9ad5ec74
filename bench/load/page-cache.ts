/**
 * What earlier windows wrote and nobody reads any more leaves memory: a window begins with its own writes to pay for and with memory at hand.
 *
 * Two things make later windows of a run slower than earlier ones, whatever system is measured: what the earlier ones wrote is written back meanwhile, or holds up the
 * writer (dirty pages above a share of memory); and the page cache grows into memory that a virtual machine has not had for some time, where a page costs its first touch
 * (`memory-reserve.ts`).
 *
 * Where there is no `sync` program, or no `posix_fadvise`, that part does not happen.
 */
import { spawn } from 'node:child_process';
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { posix } from '@mqlab/core/ports/real/posix.ts';

/** Of each file, at its end: the next append would else have to read its last page back from the device. */
const STAYING_BYTES = 64 * 1024;
const PAGE_BYTES = 4096;
const READ_BYTES = 256 * 1024;
/** Segments of Kafka's log. Other files stay: a journal that is written over again would have to be read back. */
const SEGMENT = /\.log$/;

/** Everything that was written lies on the device. */
export function writeBack(): Promise<void> {
  return new Promise((resolve) => {
    const child = spawn('sync', { stdio: 'ignore' });
    child.once('error', () => resolve());
    child.once('exit', () => resolve());
  });
}

/** `writeBack`, and the log segments in this folder (null: a server of another machine) are no longer in the page cache, but for their ends. */
export async function forgetSegments(dataDir: string | null): Promise<void> {
  await writeBack();
  const evict = posix()?.evict ?? null;
  if (evict === null || dataDir === null) return;
  eachSegment(dataDir, (fd) => {
    const bytes = Math.floor((fstatSync(fd).size - STAYING_BYTES) / PAGE_BYTES) * PAGE_BYTES;
    if (bytes > 0) evict(fd, 0, bytes);
  });
}

/**
 * The log segments in this folder lie in the page cache: some machines take back within seconds what was only written. They are read twice, since the second read moves a
 * page to the system's list of active ones, which a server would be charged for.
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
      continue; // The server has removed it.
    }
    try {
      use(fd);
    } finally {
      closeSync(fd);
    }
  }
}
