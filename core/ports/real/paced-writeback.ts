/**
 * Before the flush of much, it goes to the device piece by piece. A flush alone queues a whole segment at once, and whatever else needs the device then waits a second behind it:
 * other logs' flushes, and the event loop itself where the file system has to read.
 *
 * This promises nothing: the flush that follows does. But the system tells of a failed write only once, so a failure here is that flush's.
 */
import { posix } from './posix.ts';

export const PIECE_BYTES = 8 * 1024 * 1024;

/** Resolves with whether all of it was written. null: it is little, or the system has no such call. */
export function writeBackInPieces(fd: number, from: number, to: number): Promise<boolean> | null {
  if (to - from <= 2 * PIECE_BYTES) return null;
  const writeBack = posix()?.writeBackOf?.(fd) ?? null;
  return writeBack === null ? null : eachPiece(writeBack, from, to);
}

async function eachPiece(
  write: (position: number, bytes: number) => Promise<boolean>,
  from: number,
  to: number,
): Promise<boolean> {
  for (let position = from; position < to; position += PIECE_BYTES)
    if (!(await write(position, Math.min(PIECE_BYTES, to - position)))) return false;
  return true;
}
