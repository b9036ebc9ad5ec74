/** Reads what a report directory already holds. This workspace cannot import core's reader of users' files. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';

const MIB = 1024 * 1024;
/** Parsed JSON can take more than twenty times the size of its text. */
const HEAP_PER_BYTE = 64;

/** The size up to which a file is read whole. */
export function wholeMibMax(): number {
  return Math.min(256, Math.ceil(getHeapStatistics().heap_size_limit / HEAP_PER_BYTE / MIB));
}

/** Of a larger file, the bytes are only the start and the end, which show whether mqlab has written it. */
export function readExisting(path: string): { readonly bytes: Buffer; readonly isWhole: boolean } {
  const fd = openSync(path, 'r');
  const read = (position: number, bytes: number): Buffer => {
    const buffer = Buffer.allocUnsafe(bytes);
    return buffer.subarray(0, readSync(fd, buffer, 0, bytes, position));
  };
  try {
    const { size } = fstatSync(fd);
    const isWhole = size <= wholeMibMax() * MIB;
    return { bytes: isWhole ? read(0, size) : Buffer.concat([read(0, MIB), read(size - MIB, MIB)]), isWhole };
  } finally {
    closeSync(fd);
  }
}
