/**
 * Files are removed and replaced without holding up the event loop. The system frees a file's pages and blocks in whichever call lets go of it last, which takes tenths of a second
 * for a segment, and may wait for the device however small the file is. So a descriptor is held while the name goes, and is closed in one of the runtime's threads.
 *
 * Invariants: at most `HELD_MAX` descriptors are held, and none is taken while they or disk space are scarce; what is not held is freed at once, as without this file. One is closed at a
 * time: flushes need the other threads.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { platformHas } from './platform.ts';
import { hasRoom, refillSpares, shortage } from './spare-handles.ts';

export const HELD_MAX = 32;
/** Smaller files leave half of the places to those of this size. */
export const LARGE_BYTES_MIN = 16 * 1024 * 1024;
/** With less, the next write may need the space of what is removed: a start on a full disk makes room so. */
const FREE_BYTES_MIN = 1024 * 1024 * 1024;

const held: number[] = [];
let isClosing = false;

shortage.join(() => {
  const given = held.splice(0);
  for (const fd of given) fs.closeSync(fd);
  return given.length > 0;
});

/** Runs `remove`, which takes away or replaces the file or the folder at `path`. */
export function withLateClose(path: string, remove: () => void): void {
  try {
    // On Windows a file that is open keeps its folder from going.
    if (platformHas('open-file-renames')) hold(path);
  } catch {
    // If it matters, `remove` meets it too.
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
