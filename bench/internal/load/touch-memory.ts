/**
 * Touches free memory once. On a virtual machine, the first touch of a page is expensive and would be charged to the
 * first system measured. It runs in a child process, so that the memory is free again afterwards. The argument is the
 * number of bytes.
 */
import { spawnSync } from 'node:child_process';
import { freemem } from 'node:os';
import { fileURLToPath } from 'node:url';

const CHUNK_BYTES = 256 * 1024 * 1024;
const PAGE_BYTES = 4096;
const BYTES_MAX = 8 * 1024 * 1024 * 1024;

/** Touches at most half of the free memory, and returns the number of bytes. */
export function touchFreeMemory(): number {
  const bytes = Math.min(BYTES_MAX, Math.floor(freemem() / 2));
  spawnSync(process.execPath, [fileURLToPath(import.meta.url), String(bytes)], { stdio: 'ignore' });
  return bytes;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const chunks: Buffer[] = [];
  for (let left = Number(process.argv[2]); left > 0; left -= CHUNK_BYTES) {
    const chunk = Buffer.allocUnsafeSlow(Math.min(left, CHUNK_BYTES));
    for (let at = 0; at < chunk.length; at += PAGE_BYTES) chunk[at] = 1;
    chunks.push(chunk);
  }
}
