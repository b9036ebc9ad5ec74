/**
 * Removes and replaces files without blocking the event loop. The OS frees a file's pages and blocks in the call that
 * drops its last reference. That takes hundreds of milliseconds for a segment, and can wait for the disk even for a
 * small file. This module holds a descriptor during the unlink, then closes it in Node's thread pool.
 *
 * Invariants: at most `HELD_MAX` descriptors are held, and none while descriptors or disk space are scarce. Other files
 * are freed synchronously. Only one close runs at a time, because flushes need the other threads.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { platformHas } from './platform.ts';
import { hasRoom, refillSpares, shortage } from './spare-handles.ts';

export const HELD_MAX = 32;
/** Half of the slots are reserved for files of at least this size. */
export const LARGE_BYTES_MIN = 16 * 1024 * 1024;
/** Below this, the next write may need the space immediately, as when a broker starts on a full disk. */
const FREE_BYTES_MIN = 1024 * 1024 * 1024;

const held: number[] = [];
let isClosing = false;

shortage.join(() => {
  const given = held.splice(0);
  for (const fd of given) fs.closeSync(fd);
  return given.length > 0;
});

/** Runs `remove`, which deletes or replaces the file or directory at `path`. */
export function withLateClose(path: string, remove: () => void): void {
  try {
    // On Windows, an open file prevents the deletion of its directory.
    if (platformHas('open-file-renames')) hold(path);
  } catch {
    // If the error matters, `remove` will throw it too.
  }
  try {
    remove();
  } finally {
    closeNext();
  }
}

function hold(path: string): void {
  if (held.length >= HELD_MAX || !hasRoom()) return;
  const stat = fs.lstatSync(path, { throwIfNoEntry: false });
  if (stat?.isDirectory()) for (const name of fs.readdirSync(path)) hold(join(path, name));
  else if (stat?.isFile() && stat.size >= (held.length < HELD_MAX / 2 ? 1 : LARGE_BYTES_MIN) && hasSpace(path))
    held.push(fs.openSync(path, 'r'));
}

function hasSpace(path: string): boolean {
  const { bavail, bsize } = fs.statfsSync(path);
  return bavail * bsize >= FREE_BYTES_MIN;
}

function closeNext(): void {
  if (isClosing || held.length === 0) return;
  isClosing = true;
  fs.close(held.shift()!, () => {
    isClosing = false;
    refillSpares();
    closeNext();
  });
}
