/**
 * Writes back a large dirty range in pieces before an fsync. An fsync alone queues a whole segment at once. That delays
 * other disk I/O by up to a second: the flushes of other logs, and reads on the event loop.
 *
 * Only the fsync guarantees durability. But the OS reports a failed write only once, so a failure here must fail that
 * flush.
 */
import { posix } from './posix.ts';

export const PIECE_BYTES = 8 * 1024 * 1024;

/**
 * Resolves to whether the writeback succeeded. Returns null if the range is small or the system lacks sync_file_range.
 */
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
