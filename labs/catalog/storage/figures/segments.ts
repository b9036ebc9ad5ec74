/** Reads the names and first offsets of the segments in a partition directory. */
import { closeSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import type { Segment } from '../verdicts.ts';

export function readSegments(directory: string): Segment[] {
  const files = readdirSync(directory).sort();
  return files
    .filter((file) => file.endsWith('.log'))
    .map((file) => {
      const name = file.slice(0, -'.log'.length);
      const hasIndexes = files.includes(`${name}.index`) && files.includes(`${name}.timeindex`);
      return { name, hasIndexes, firstOffset: firstOffsetOf(join(directory, file)) };
    });
}

/** A segment starts with the base offset of its first batch. */
function firstOffsetOf(path: string): number | null {
  const bytes = Buffer.alloc(8);
  const fd = openSync(path, 'r');
  try {
    return readSync(fd, bytes) === bytes.length ? Number(bytes.readBigInt64BE()) : null;
  } finally {
    closeSync(fd);
  }
}
