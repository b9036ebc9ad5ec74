/**
 * Finds records that disappeared from a log dir after a clean shutdown: a deleted partition directory, or a deleted or
 * truncated segment. Such a broker registers as after an unclean shutdown, so that it is not an eligible leader
 * (KIP-966).
 */
import { type Files, FilesError } from '../ports/files.ts';
import { joinPath, LOG_SUFFIX, offsetFileName } from './file-names.ts';
import type { LogDirectory } from './log-directory.ts';

/** The first loss found, as a message; null if there is none. Call it before the logs are loaded. */
export function findMissingData(files: Files, directories: readonly LogDirectory[]): string | null {
  for (const directory of directories) {
    try {
      const missing = directory.wasClean ? missingIn(files, directory) : null;
      if (missing !== null) return missing;
    } catch (error) {
      if (!(error instanceof FilesError)) throw error;
      return error.message;
    }
  }
  return null;
}

function missingIn(files: Files, directory: LogDirectory): string | null {
  for (const [folder, { segments }] of directory.closedLogs) {
    for (const { baseOffset, bytes } of segments) {
      const path = joinPath(joinPath(directory.path, folder), offsetFileName(baseOffset, LOG_SUFFIX));
      const found = bytes === 0 ? 0 : files.sizeOf(path);
      if (found === null) return `${path} is missing`;
      if (found < bytes) return `${path} had ${bytes} bytes at shutdown and now has ${found}`;
    }
  }
  return null;
}
