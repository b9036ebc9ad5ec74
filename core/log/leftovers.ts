/** Removes or completes what an interrupted deletion or compaction left in a partition directory. */
import type { Files } from '../ports/files.ts';
import { scanBatches } from './batch-scan.ts';
import {
  ABORTED_INDEX_SUFFIX,
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  joinPath,
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  offsetOfFileName,
  SWAP_SUFFIX,
  TIME_INDEX_SUFFIX,
} from './file-names.ts';

/** Deletes `.deleted` and `.cleaned` files, and completes the replacement of each `.swap` segment. */
export function removeLeftovers(files: Files, directory: string, names: readonly string[]): void {
  for (const name of names) {
    const path = joinPath(directory, name);
    if (name.endsWith(DELETED_SUFFIX) || name.endsWith(CLEANED_SUFFIX) || name.endsWith('.tmp')) files.remove(path);
  }
  for (const name of names) {
    if (!name.endsWith(`${LOG_SUFFIX}${SWAP_SUFFIX}`)) continue;
    swapIn(files, directory, name);
  }
  for (const name of names) {
    if (name.endsWith(SWAP_SUFFIX)) files.remove(joinPath(directory, name));
  }
}

/**
 * A `.log.swap` file is always complete. It replaces every segment whose offsets it covers, and its indexes are
 * rebuilt.
 */
function swapIn(files: Files, directory: string, name: string): void {
  const base = offsetOfFileName(name.slice(0, -SWAP_SUFFIX.length), LOG_SUFFIX);
  const path = joinPath(directory, name);
  if (base === null) return files.remove(path);
  const file = files.open(path, 'read');
  let endOffset = base;
  try {
    scanBatches(file, 0, base, (batch) => {
      endOffset = batch.nextOffset;
    });
  } finally {
    file.close();
  }
  for (const entry of files.list(directory)) {
    const replaced = offsetOfFileName(entry.name, LOG_SUFFIX);
    if (replaced !== null && replaced >= base && replaced < Math.max(endOffset, base + 1)) {
      removeSegmentFiles(files, directory, replaced);
    }
  }
  // The old log file may already be gone and have left indexes that do not match the new batches.
  removeSegmentFiles(files, directory, base);
  files.rename(path, joinPath(directory, offsetFileName(base, LOG_SUFFIX)));
}

export function removeSegmentFiles(files: Files, directory: string, base: number, nameSuffix = ''): void {
  for (const suffix of [LOG_SUFFIX, OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, ABORTED_INDEX_SUFFIX]) {
    files.remove(joinPath(directory, offsetFileName(base, suffix) + nameSuffix));
  }
}

export function removeOrphanIndexes(
  files: Files,
  directory: string,
  names: readonly string[],
  bases: ReadonlySet<number>,
): void {
  for (const name of names) {
    for (const suffix of [OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, ABORTED_INDEX_SUFFIX]) {
      const base = offsetOfFileName(name, suffix);
      if (base !== null && !bases.has(base)) files.remove(joinPath(directory, name));
    }
  }
}
